/**
 * HTTP endpoints for GC safe points.
 *
 * <p>Start with {@link org.pdtoolkit.pdapi.http.gc.GcEndpoints}.
 */
package org.pdtoolkit.pdapi.http.gc;
