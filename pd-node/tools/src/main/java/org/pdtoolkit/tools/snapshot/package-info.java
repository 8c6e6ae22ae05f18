/**
 * Implements {@code pd-node snapshot}, which inspects a file saved by {@code pdctl snapshot save}
 * and restores the members of a new cluster from it.
 *
 * <p>Start with {@link org.pdtoolkit.tools.snapshot.SnapshotRestoreCommand}. Snapshot data is
 * streamed in the same way as storage data; see {@link org.pdtoolkit.tools.storage}.
 */
package org.pdtoolkit.tools.snapshot;
