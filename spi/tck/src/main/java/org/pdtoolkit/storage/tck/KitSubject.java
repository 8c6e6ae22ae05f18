package org.pdtoolkit.storage.tck;

import java.nio.file.Path;
import java.util.Map;
import org.pdtoolkit.storage.Storage;
import org.pdtoolkit.storage.StorageProvider;

/** Describes the backend under test to the compatibility kit. */
public interface KitSubject {
    /** Returns the provider under test, which must be the same instance throughout a test. */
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

    /**
     * Returns whether the backend does all file operations through {@code java.nio} and the file
     * system of the given path, so that it can run on a {@link
     * org.pdtoolkit.storage.tck.disk.SimulatedDisk}.
     *
     * <p>Return {@code false} if it uses native code, JDBC, {@code java.io.File} or memory mapping.
     * The kit then kills real processes instead, and its summary lists the guarantees that it could
     * not check.
     */
    default boolean runsOnSimulatedDisk() {
        return true;
    }

    /** Opens the storage in {@link #directory} with {@link #smallOptions}. */
    default Storage open() {
        return provider().open(directory(), smallOptions());
    }
}
