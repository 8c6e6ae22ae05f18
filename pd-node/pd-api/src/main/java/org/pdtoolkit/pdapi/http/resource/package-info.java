/**
 * HTTP endpoints of the resource manager.
 *
 * <p>Start with {@link org.pdtoolkit.pdapi.http.resource.ResourceEndpoints}.
 */
package org.pdtoolkit.pdapi.http.resource;
