/**
 * HTTP endpoints for keyspaces and meta-service groups.
 *
 * <p>Start with {@link org.pdtoolkit.pdapi.http.keyspace.KeyspaceEndpoints}.
 */
package org.pdtoolkit.pdapi.http.keyspace;
