/**
 * Roles, rate limits, auditing and the OpenAPI description, and the table of endpoints that drives
 * them. The role policy and the replicated state are in {@code cluster.access}.
 *
 * <p>Start with {@link org.pdtoolkit.pdapi.access.EndpointTable} or {@link
 * org.pdtoolkit.pdapi.access.Authorizer}.
 */
package org.pdtoolkit.pdapi.access;
