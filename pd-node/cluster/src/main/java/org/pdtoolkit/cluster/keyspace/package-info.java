/**
 * Keyspaces: named key ranges with their own state and config, and their meta-service groups.
 *
 * <p>Start with {@link org.pdtoolkit.cluster.keyspace.Keyspaces} for changes and {@link
 * org.pdtoolkit.cluster.keyspace.KeyspaceDirectory} for lookups.
 */
package org.pdtoolkit.cluster.keyspace;
