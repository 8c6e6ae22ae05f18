package org.pdtoolkit.storage.file;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.pdtoolkit.storage.LogStore;
import org.pdtoolkit.storage.OrderedStore;
import org.pdtoolkit.storage.RegionStore;
import org.pdtoolkit.storage.SnapshotStore;
import org.pdtoolkit.storage.Storage;
import org.pdtoolkit.storage.support.DataDirectory;
import org.pdtoolkit.storage.support.FileAccess;
import org.pdtoolkit.storage.support.Fuse;
import org.pdtoolkit.storage.support.RegionFiles;

/**
 * An open data directory of the file backend.
 *
 * <pre>
 * LOCK, FORMAT    see {@link DataDirectory}
 * log/*.log       Raft log and hard state, see {@link FileLogStore}
 * state/*.state   applied state, see {@link FileOrderedStore}
 * snap/*.snap     snapshots, see {@link FileSnapshotStore}
 * regions/        region metadata, see {@link RegionFiles}; created by the first write
 * </pre>
 *
 * <p>Directories have mode 0700 and files 0600. Incomplete {@code *.tmp} files left by a crash are
 * deleted at the next start.
 */
final class FileStorage implements Storage {
    private static final String LOG = "log";

    /** Version 1 differs from version 2 only in having no {@code FORMAT} file. */
    private static final DataDirectory.Formats FORMATS =
            new DataDirectory.Formats(
                    FileStorageProvider.NAME, List.of(directory -> {}), FileStorage::detectVersion);

    private final DataDirectory directory;
    private final Fuse fuse;
    private final FileLogStore log;
    private final FileSnapshotStore snapshots;
    private final FileOrderedStore ordered;
    private final RegionFiles regions;
    private boolean closed;

    private FileStorage(
            DataDirectory directory,
            Fuse fuse,
            FileLogStore log,
            FileSnapshotStore snapshots,
            FileOrderedStore ordered,
            RegionFiles regions) {
        this.directory = directory;
        this.fuse = fuse;
        this.log = log;
        this.snapshots = snapshots;
        this.ordered = ordered;
        this.regions = regions;
    }

    private static int detectVersion(Path directory) throws IOException {
        Path log = directory.resolve(LOG);
        if (!Files.isDirectory(log)) {
            return 0;
        }
        try (Stream<Path> files = Files.list(log)) {
            boolean written = files.anyMatch(file -> file.toString().endsWith(LogSegments.SUFFIX));
            return written ? 1 : 0;
        }
    }

    static FileStorage open(FileSystemOps fs, Path path, FileOptions options) {
        DataDirectory directory = DataDirectory.open(path, FORMATS);
        FileStorage storage = null;
        try {
            storage = openLocked(fs, directory, options);
            return storage;
        } catch (FileSystemOps.NoSpaceException e) {
            throw Fuse.full(path, e);
        } catch (IOException e) {
            throw new Fuse().fail("opening", path, e);
        } finally {
            if (storage == null) {
                directory.close();
            }
        }
    }

    private static FileStorage openLocked(
            FileSystemOps fs, DataDirectory directory, FileOptions options) throws IOException {
        Fuse fuse = new Fuse();
        Path path = directory.path();
        // The first new file in a directory may be created long after the start.
        for (String name : List.of(LOG, "state", "snap")) {
            FileAccess.requireWritableDirectory(path.resolve(name));
        }
        FileLogStore log = FileLogStore.open(fs, path.resolve(LOG), options, fuse);
        FileOrderedStore ordered = null;
        FileStorage storage = null;
        try {
            ordered = FileOrderedStore.open(fs, path.resolve("state"), options, fuse);
            FileSnapshotStore snapshots = FileSnapshotStore.open(fs, path.resolve("snap"), fuse);
            RegionFiles regions = new RegionFiles(path.resolve("regions"), options.rewriteBytes());
            storage = new FileStorage(directory, fuse, log, snapshots, ordered, regions);
            return storage;
        } finally {
            if (storage == null) {
                log.close();
                if (ordered != null) {
                    ordered.close();
                }
            }
        }
    }

    @Override
    public LogStore log() {
        return log;
    }

    @Override
    public SnapshotStore snapshots() {
        return snapshots;
    }

    @Override
    public OrderedStore ordered() {
        return ordered;
    }

    @Override
    public RegionStore regions() {
        return regions;
    }

    @Override
    public void close() {
        if (closed) {
            return;
        }
        closed = true;
        fuse.close();
        try (directory;
                regions) {
            closeParts();
        }
    }

    private void closeParts() {
        IOException failure = null;
        for (Closing part : new Closing[] {log::close, ordered::close, snapshots::close}) {
            try {
                part.close();
            } catch (IOException e) {
                if (failure == null) {
                    failure = e;
                } else {
                    failure.addSuppressed(e);
                }
            }
        }
        if (failure != null) {
            throw fuse.fail("closing", directory.path(), failure);
        }
    }

    private interface Closing {
        void close() throws IOException;
    }
}
