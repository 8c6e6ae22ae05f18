/**
 * Tools for HTTP pages: the router, JSON as Go reads and writes it, queries, bodies and replies. It
 * has no page of its own. Start with {@link org.pdtoolkit.server.rest.HttpApi}.
 */
package org.pdtoolkit.net.rest;
