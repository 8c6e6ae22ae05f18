package org.pdtoolkit.tools.storage;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.OptionalInt;
import org.pdtoolkit.member.disk.StorageChoice;
import org.pdtoolkit.member.start.EtcdLayout;
import org.pdtoolkit.member.start.RequiredFeature;
import org.pdtoolkit.storage.Storage;
import org.pdtoolkit.storage.support.FileAccess;
import org.pdtoolkit.storage.support.StorageFormat;

/**
 * The opened data directory of a stopped node. Opening locks the directory and, like a node start,
 * may run crash recovery and upgrade an older disk format. Nothing else is written.
 *
 * @param format the contents of the {@code FORMAT} file; empty for an old directory that has none
 */
record SourceDirectory(Path path, String backend, Optional<StorageFormat> format, Storage storage)
        implements AutoCloseable {
    /**
     * The backend assumed for a directory without a {@code FORMAT} file. Only the file backend has
     * ever created directories without that file.
     */
    private static final String UNMARKED_BACKEND = "file";

    /**
     * Opens an existing data directory.
     *
     * @throws OfflineException if the path is not a data directory; nothing is created in that case
     */
    static SourceDirectory open(Path path) throws IOException {
        String backend = backendOf(path);
        Storage storage = StorageChoice.of(backend).open(path);
        return new SourceDirectory(path, backend, StorageFormat.of(path), storage);
    }

    /**
     * Returns the name of the backend that created the directory, without locking or changing it.
     */
    static String backendOf(Path path) throws IOException {
        if (!FileAccess.exists(path)) {
            throw none(path, "no such directory");
        }
        if (!Files.isDirectory(path)) {
            throw none(path, "not a directory");
        }
        if (Files.exists(path.resolve(EtcdLayout.IMPORTING))) {
            throw new OfflineException(
                    ExitCode.USAGE,
                    path
                            + ": a restore, import or conversion into it has not finished. Run that"
                            + " command again");
        }
        Optional<StorageFormat> format = StorageFormat.of(path);
        if (format.isPresent()) {
            RequiredFeature.requireKnown(path);
            return format.get().backend();
        }
        if (Files.isDirectory(path.resolve("log")) && Files.isDirectory(path.resolve("state"))) {
            return UNMARKED_BACKEND;
        }
        throw none(path, "not a pd-node data directory");
    }

    private static OfflineException none(Path path, String problem) {
        return new OfflineException(
                ExitCode.USAGE,
                path + ": " + problem + ". Give the path that the node uses as --data-dir");
    }

    OptionalInt version() {
        return format.isPresent() ? OptionalInt.of(format.get().version()) : OptionalInt.empty();
    }

    @Override
    public void close() {
        storage.close();
    }
}
