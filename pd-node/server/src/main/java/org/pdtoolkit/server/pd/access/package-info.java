/**
 * Which requests are noted in the log, and how many of a kind are let in.
 *
 * <p>Start with {@link org.pdtoolkit.server.pd.access.RequestGuard}. HTTP pages and gRPC calls ask
 * it before they answer; it knows neither.
 */
package org.pdtoolkit.server.pd.access;
