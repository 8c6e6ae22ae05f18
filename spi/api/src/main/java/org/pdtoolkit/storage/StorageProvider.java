package org.pdtoolkit.storage;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * A storage backend. Its jar names the class in {@code
 * META-INF/services/org.pdtoolkit.storage.StorageProvider}, as for {@link java.util.ServiceLoader}.
 *
 * <p>PRV-01: {@link #name()} is unique and in lower-case ASCII.
 *
 * <p>PRV-02: the node rejects a provider at startup if its {@link #apiVersion()} differs from
 * {@link #API_VERSION}.
 *
 * <p>PRV-03: a directory has at most one open storage, across all processes.
 *
 * <p>PRV-04: unknown options are rejected.
 *
 * <p>PRV-05: a directory written by another backend or in a newer disk format is rejected and left
 * unchanged. A directory in an older format is migrated, and the migration is crash-safe.
 *
 * <p>PRV-06: an open that reports corruption changes no file.
 *
 * <p>PRV-07: if a backend overrides {@link #openUnchanged}, opening a directory in that way,
 * reading it and closing it changes no file, whatever a crash has left there.
 */
public interface StorageProvider {
    /** The version of this SPI. The package documentation says when it is incremented. */
    int API_VERSION = 1;

    /**
     * Returns the value of {@code --storage} that selects this backend, for example {@code file}.
     */
    String name();

    /** Returns the value of {@link #API_VERSION} that the backend was compiled against. */
    int apiVersion();

    /** Returns the optional features that this backend supports. */
    Set<Capability> capabilities();

    /** Returns the options that {@link #open} accepts. */
    List<StorageOption> options();

    /**
     * Opens and locks the storage in {@code directory}, creating it if necessary. Blocks; any
     * thread may call this. See rules PRV-03, PRV-04 and PRV-05.
     *
     * @throws StorageException.Locked if another process or storage has locked the directory
     * @throws StorageException.Corrupt if the data is corrupt
     * @throws StorageException.Incompatible if an option is invalid, or another backend or a newer
     *     version wrote the directory
     * @throws StorageException.Full if the disk is full
     * @throws StorageException.Failed on an I/O error
     */
    Storage open(Path directory, Map<String, String> options);

    /**
     * Like {@link #open}, but writes nothing to an existing directory until {@link
     * Storage#finishOpening}, so that the caller can check the data first. See rule PRV-07.
     *
     * <p>If only the log is corrupt, the backend may succeed and throw from {@link Storage#log}
     * instead. The applied state can then be saved.
     */
    default Storage openUnchanged(Path directory, Map<String, String> options) {
        return open(directory, options);
    }
}
