/**
 * Roles, rate limits, auditing and the OpenAPI description, and the tables of routes and roles that
 * drive them. The role policy and the replicated state are in {@code cluster.access}.
 *
 * <p>Start with {@link org.pdtoolkit.pdapi.access.ApiRoute} or {@link
 * org.pdtoolkit.pdapi.access.Authorizer}.
 */
package org.pdtoolkit.pdapi.access;
