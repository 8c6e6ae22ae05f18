package org.pdtoolkit.storage.file;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.pdtoolkit.storage.LogStore;
import org.pdtoolkit.storage.OrderedStore;
import org.pdtoolkit.storage.RegionStore;
import org.pdtoolkit.storage.SnapshotStore;
import org.pdtoolkit.storage.Storage;
import org.pdtoolkit.storage.StorageException;
import org.pdtoolkit.storage.support.DataDirectory;
import org.pdtoolkit.storage.support.FileAccess;
import org.pdtoolkit.storage.support.Fuse;
import org.pdtoolkit.storage.support.RegionFiles;
import org.pdtoolkit.storage.support.WatchedFiles;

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
    private static final String STATE = "state";
    private static final String SNAPSHOTS = "snap";

    /** Version 1 differs from version 2 only in having no {@code FORMAT} file. */
    private static final DataDirectory.Formats FORMATS =
            new DataDirectory.Formats(
                    FileStorageProvider.NAME, List.of(directory -> {}), FileStorage::detectVersion);

    private final DataDirectory directory;
    private final Fuse fuse = new Fuse();
    private final WatchedFiles watched = new WatchedFiles();
    private final FileSystemOps fs;
    private final FileOptions options;
    private final FileSnapshotStore snapshots;
    private final RegionFiles regions;
    private FileOrderedStore ordered;

    /** Is {@code null} if the log is corrupt. */
    private FileLogStore log;

    private StorageException.Corrupt logDamage;

    private boolean finished;
    private boolean closed;

    private FileStorage(
            DataDirectory directory,
            Function<WatchedFiles, FileSystemOps> fileSystem,
            FileOptions options) {
        this.directory = directory;
        this.options = options;
        fs = fileSystem.apply(watched);
        // The loss of a received snapshot is harmless, so nothing verifies these files.
        snapshots =
                new FileSnapshotStore(fileSystem.apply(new WatchedFiles()), path(SNAPSHOTS), fuse);
        regions = new RegionFiles(path("regions"), options.rewriteBytes());
        regions.repairOnLoad(false);
    }

    private Path path(String name) {
        return directory.path().resolve(name);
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

    /** Reads the directory, and changes no file. */
    static FileStorage open(
            Function<WatchedFiles, FileSystemOps> fs, Path path, FileOptions options) {
        FileStorage storage =
                new FileStorage(DataDirectory.openUnchanged(path, FORMATS), fs, options);
        boolean ready = false;
        try {
            storage.whileOpening(storage::load);
            ready = true;
            return storage;
        } finally {
            if (!ready) {
                storage.close();
            }
        }
    }

    private void load() throws IOException {
        // The first new file in a directory may be created long after the start.
        for (String name : List.of(LOG, STATE, SNAPSHOTS)) {
            if (!FileAccess.isReadOnlyMount(path(name).getParent())) {
                FileAccess.requireWritableDirectory(path(name));
            }
        }
        try {
            log = FileLogStore.open(fs, path(LOG), options, fuse);
        } catch (StorageException.Corrupt e) {
            logDamage = e;
        }
        ordered = FileOrderedStore.open(fs, path(STATE), options, fuse);
    }

    private void whileOpening(Step step) {
        try {
            step.run();
        } catch (FileSystemOps.NoSpaceException e) {
            throw Fuse.full(directory.path(), e);
        } catch (IOException e) {
            throw fuse.fail("opening", directory.path(), e);
        }
    }

    @Override
    public void finishOpening() {
        FileLogStore intact = log();
        if (!finished) {
            directory.migrate(FORMATS);
            for (Step step : new Step[] {intact::recover, ordered::recover, snapshots::recover}) {
                whileOpening(step);
            }
            regions.repairOnLoad(true);
            finished = true;
        }
    }

    @Override
    public void verifyFilesInPlace() {
        watched.verify();
    }

    @Override
    public List<Path> filesOfLog() {
        return files(LOG, LogSegments.SUFFIX);
    }

    @Override
    public Optional<LogStore> logBeforeDamage() {
        try {
            LogSegments segments = new LogSegments(fs, path(LOG), options);
            return Optional.of(
                    FileLogStore.openUntilDamage(segments, ordered.applied().index(), fuse));
        } catch (IOException e) {
            throw fuse.fail("read", path(LOG), e);
        }
    }

    @Override
    public List<Path> filesOfState() {
        return files(STATE, FileOrderedStore.SUFFIX);
    }

    private List<Path> files(String name, String suffix) {
        try {
            return FileNames.filesOrDirectory(fs, path(name), suffix);
        } catch (IOException e) {
            throw fuse.fail("listing", path(name), e);
        }
    }

    @Override
    public FileLogStore log() {
        if (log == null) {
            throw logDamage;
        }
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
        List<Step> parts = new ArrayList<>();
        if (log != null) {
            parts.add(log::close);
        }
        if (ordered != null) {
            parts.add(ordered::close);
        }
        parts.add(snapshots::close);
        for (Step part : parts) {
            try {
                part.run();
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

    private interface Step {
        void run() throws IOException;
    }
}
