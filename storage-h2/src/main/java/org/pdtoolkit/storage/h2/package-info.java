/**
 * The {@code h2} storage backend. It runs H2's MVStore on a custom file layer that survives power
 * loss and detects corruption. H2's SQL engine is not used.
 *
 * <p>Start with {@link org.pdtoolkit.storage.h2.H2StorageProvider}, then read from the disk
 * upwards: {@code Journal} (makes a group of blocks durable atomically), {@code BlockFile}
 * (checksummed blocks), {@code BlockStore} (the adapter to MVStore), {@code VersionedStore} (an
 * MVStore with durable saves), and the SPI implementations {@code H2LogStore}, {@code
 * H2OrderedStore} and {@code H2SnapshotStore}. This package may import only the JDK, {@code
 * org.h2.mvstore}, {@code org.pdtoolkit.storage} and {@code org.pdtoolkit.bytes}.
 *
 * <p>The design is explained in {@code pd-node/docs/adr/0004-h2-storage.md}.
 *
 * <p>Memory use is the page cache ({@code cache-bytes}) plus the current append or batch. In
 * addition, each of the three files holds up to four times {@code journal-bytes} of blocks that
 * await a checkpoint, half of {@code journal-bytes} of unsaved changes, and about 300 bytes per
 * MVStore chunk.
 */
package org.pdtoolkit.storage.h2;
