/**
 * Keyspaces: parts of the key space with a name, a state and settings of their own.
 *
 * <p>Start with {@link org.pdtoolkit.server.pd.keyspace.KeyspaceDirectory}. The nouns of gRPC and
 * HTTP use it; it knows none of them.
 */
package org.pdtoolkit.cluster.keyspace;
