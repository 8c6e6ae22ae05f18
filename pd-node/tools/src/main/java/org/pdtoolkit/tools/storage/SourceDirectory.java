package org.pdtoolkit.tools.storage;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Function;
import org.pdtoolkit.member.StorageCheck;
import org.pdtoolkit.member.disk.StorageChoice;
import org.pdtoolkit.member.start.CommitMark;
import org.pdtoolkit.member.start.EtcdLayout;
import org.pdtoolkit.storage.Storage;
import org.pdtoolkit.storage.StorageException;
import org.pdtoolkit.storage.encryption.Encryption;
import org.pdtoolkit.storage.support.FileAccess;
import org.pdtoolkit.storage.support.StorageFormat;

/**
 * The opened data directory of a stopped node. Opening locks the directory and changes no file.
 *
 * @param format the contents of the {@code FORMAT} file; empty for an old directory that has none
 */
record SourceDirectory(
        Path path,
        String backend,
        Optional<StorageFormat> format,
        Encryption encryption,
        Storage storage)
        implements AutoCloseable {
    /** Any backend can report that an emptied directory has lost its log. */
    private static final String DEFAULT_BACKEND = "file";

    /**
     * Opens an existing data directory, if a node could start on it.
     *
     * @throws OfflineException if the path is not a data directory; nothing is created in that case
     * @throws StorageException.Corrupt if {@link StorageCheck} refuses the directory
     */
    static SourceDirectory open(Path path, SourceKey key) throws IOException {
        SourceDirectory source = openUnchecked(path, key::of);
        try {
            source.check().requireIntact();
            return source;
        } catch (RuntimeException e) {
            source.close();
            throw e;
        }
    }

    /** Like {@link #open}, for a caller that runs the {@link #check} itself or can do without. */
    static SourceDirectory openUnchecked(Path path, Function<Path, Encryption> key)
            throws IOException {
        String backend = backendOf(path);
        Optional<StorageFormat> format = StorageFormat.of(path);
        Encryption encryption = key.apply(path);
        return new SourceDirectory(
                path,
                backend,
                format,
                encryption,
                StorageChoice.of(backend).with(encryption).openUnchanged(path));
    }

    StorageCheck check() {
        return StorageCheck.of(path, storage);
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
        return StorageCheck.backendOf(path)
                .or(() -> CommitMark.read(path).map(emptied -> DEFAULT_BACKEND))
                .orElseThrow(() -> none(path, "not a pd-node data directory"));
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
