/**
 * HTTP endpoints for the configuration and the log level. Start with {@link
 * org.pdtoolkit.pdapi.http.settings.ConfigEndpoints}.
 */
package org.pdtoolkit.pdapi.http.settings;
