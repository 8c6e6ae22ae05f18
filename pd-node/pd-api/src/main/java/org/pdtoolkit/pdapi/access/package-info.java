/**
 * The table of HTTP routes and what rests on it: request limits, the audit log and the OpenAPI
 * description. Start with {@link org.pdtoolkit.server.pd.access.ApiRoute}.
 */
package org.pdtoolkit.pdapi.access;
