/**
 * The flat-file storage backend. It defines its own disk format and uses no third-party library.
 *
 * <p>Start with {@link org.pdtoolkit.storage.file.FileStorageProvider}, then read {@link
 * org.pdtoolkit.storage.file.Frame} (the checksummed, chained unit of the log and the state file),
 * {@code FileLogStore}, {@code FileOrderedStore} and {@code FileSnapshotStore}. All disk access
 * goes through {@code FileSystemOps}, so that the compatibility kit can simulate a power loss at
 * every call. This package may import only the JDK, {@code org.pdtoolkit.storage} and {@code
 * org.pdtoolkit.bytes}.
 *
 * <p>The ordered store keeps all live keys and values in memory, with about 100 bytes of overhead
 * per pair. The log keeps about 32 bytes per entry and a bounded cache of recent entries. Each file
 * being written has one buffer as large as its largest write, which shrinks again if it exceeds 4
 * MiB.
 */
package org.pdtoolkit.storage.file;
