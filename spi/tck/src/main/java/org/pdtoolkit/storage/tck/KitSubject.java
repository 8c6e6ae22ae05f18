package org.pdtoolkit.storage.tck;

import java.nio.file.Path;
import java.util.Map;
import org.pdtoolkit.storage.Storage;
import org.pdtoolkit.storage.StorageProvider;

/** Describes the backend under test to the compatibility kit. */
public interface KitSubject {
    /**
     * Returns the provider under test, which must be the same instance throughout a test. A {@link
     * org.pdtoolkit.storage.Capability#DURABLE} provider is also opened on a {@link
     * org.pdtoolkit.storage.tck.disk.SimulatedDisk}, so it must do all file operations through
     * {@code java.nio} and the file system of the given path.
     */
    StorageProvider provider();

    /** Returns a data directory that does not exist yet and differs for each test. */
    Path directory();

    /**
     * Returns options that make the backend roll and rewrite files after a few kilobytes, so that
     * short tests cover every code path.
     */
    Map<String, String> smallOptions();

    /**
     * Returns how many times a corruption test may open the storage, except in tests tagged {@code
     * long}. The default allows one bit flip in every byte of small files. Lower it for a backend
     * that opens slowly.
     */
    default int opensOfADamageRule() {
        return 20_000;
    }

    /** Opens the storage in {@link #directory} with {@link #smallOptions}. */
    default Storage open() {
        return provider().open(directory(), smallOptions());
    }
}
