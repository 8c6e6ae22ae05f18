package org.pdtoolkit.storage.file;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.pdtoolkit.storage.Capability;
import org.pdtoolkit.storage.Storage;
import org.pdtoolkit.storage.StorageOption;
import org.pdtoolkit.storage.StorageProvider;
import org.pdtoolkit.storage.support.DataDirectory;
import org.pdtoolkit.storage.support.WatchedFiles;

/**
 * The {@code file} backend, which stores a node's data in checksummed flat files in one directory.
 *
 * <p>Thread-safe.
 */
public final class FileStorageProvider implements StorageProvider {
    static final String NAME = "file";

    private final Function<WatchedFiles, FileSystemOps> fs;

    /** Creates a provider on the real file system. Called by {@link java.util.ServiceLoader}. */
    public FileStorageProvider() {
        this(DiskFileSystem::new);
    }

    FileStorageProvider(Function<WatchedFiles, FileSystemOps> fs) {
        this.fs = fs;
    }

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public int apiVersion() {
        return API_VERSION;
    }

    @Override
    public Set<Capability> capabilities() {
        return Set.of(Capability.DURABLE, Capability.REGIONS);
    }

    @Override
    public List<StorageOption> options() {
        return FileOptions.ALL;
    }

    @Override
    public Storage open(Path directory, Map<String, String> options) {
        return DataDirectory.finishOpening(openUnchanged(directory, options));
    }

    @Override
    public Storage openUnchanged(Path directory, Map<String, String> options) {
        return FileStorage.open(fs, directory, FileOptions.parse(options));
    }
}
