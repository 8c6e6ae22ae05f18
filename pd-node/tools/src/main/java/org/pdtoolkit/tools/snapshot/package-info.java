/**
 * Implements {@code pd-node snapshot}, which inspects a snapshot of pd-node, pd-server or etcd,
 * restores the members of a new cluster from it, and converts pd-node's format to etcd's.
 *
 * <p>Start with {@link org.pdtoolkit.tools.snapshot.SnapshotRestoreCommand}. pd-node's snapshots
 * are streamed in the same way as storage data; see {@link org.pdtoolkit.tools.storage}. Between
 * the two formats, data passes through a {@link org.pdtoolkit.tools.snapshot.KvSink}.
 */
package org.pdtoolkit.tools.snapshot;
