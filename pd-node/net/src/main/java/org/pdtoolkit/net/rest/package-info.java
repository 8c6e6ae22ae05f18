/**
 * Support for HTTP endpoints: routing, Go-compatible JSON, request parsing and response formats.
 * The package defines no endpoints itself. Start with {@link org.pdtoolkit.net.rest.HttpApi}.
 */
package org.pdtoolkit.net.rest;
