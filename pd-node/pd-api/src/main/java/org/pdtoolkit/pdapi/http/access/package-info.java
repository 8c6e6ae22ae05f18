/**
 * The HTTP endpoints for the audit log and the rate limits, and the filter that applies both to
 * every route. Start with {@link org.pdtoolkit.pdapi.http.access.ServiceMiddlewareEndpoints}.
 */
package org.pdtoolkit.pdapi.http.access;
