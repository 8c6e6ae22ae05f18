/**
 * The HTTP route table and the features built on it: rate limiting, auditing and the OpenAPI
 * description. Their replicated state is stored by {@code cluster.access}.
 *
 * <p>Start with {@link org.pdtoolkit.pdapi.access.ApiRoute}.
 */
package org.pdtoolkit.pdapi.access;
