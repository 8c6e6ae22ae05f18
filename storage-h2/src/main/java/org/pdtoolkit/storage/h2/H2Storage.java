package org.pdtoolkit.storage.h2;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.pdtoolkit.storage.LogStore;
import org.pdtoolkit.storage.OrderedStore;
import org.pdtoolkit.storage.RegionStore;
import org.pdtoolkit.storage.SnapshotStore;
import org.pdtoolkit.storage.Storage;
import org.pdtoolkit.storage.StorageException;
import org.pdtoolkit.storage.support.DataDirectory;
import org.pdtoolkit.storage.support.Fuse;
import org.pdtoolkit.storage.support.RegionFiles;
import org.pdtoolkit.storage.support.WatchedFiles;

/**
 * An open data directory of the H2 backend.
 *
 * <pre>
 * LOCK, FORMAT     see {@link DataDirectory}
 * log.h2           Raft log and hard state, see {@link H2LogStore}
 * state.h2         applied state, see {@link H2OrderedStore}
 * snapshots.h2     snapshots, see {@link H2SnapshotStore}
 * *.h2.journal     see {@link BlockFile}
 * regions/         region metadata, see {@link RegionFiles}; created by the first write
 * </pre>
 *
 * <p>Each store has its own files, because different threads own the stores.
 */
final class H2Storage implements Storage {
    static final String LOG = "log.h2";
    static final String STATE = "state.h2";
    static final String SNAPSHOTS = "snapshots.h2";

    /** Version 1 is the only format, so there are no migrations. */
    private static final DataDirectory.Formats FORMATS =
            new DataDirectory.Formats(
                    H2StorageProvider.NAME, List.of(), H2Storage::unmarkedVersion);

    /**
     * Maximum cache size for the log. Entries and snapshots are mostly read sequentially, so small
     * caches suffice.
     */
    private static final long SMALL_CACHE_MAX = 4 << 20;

    private static final long CACHE_UNIT = 1 << 20;

    private final DataDirectory directory;
    private final Fuse fuse = new Fuse();
    private final WatchedFiles watched = new WatchedFiles();
    private final StoreContext context;
    private final RegionFiles regions;
    private H2OrderedStore ordered;
    private H2SnapshotStore snapshots;

    /** Is {@code null} if the log is corrupt. */
    private H2LogStore log;

    private StorageException.Corrupt logDamage;
    private boolean finished;
    private boolean closed;

    private H2Storage(
            DataDirectory directory,
            H2Options options,
            Function<WatchedFiles, BlockFile.Opener> opener) {
        this.directory = directory;
        context = new StoreContext(options, opener.apply(watched), fuse);
        regions = new RegionFiles(path("regions"), options.compactBytes());
        regions.repairOnLoad(false);
    }

    private Path path(String name) {
        return directory.path().resolve(name);
    }

    private static int unmarkedVersion(Path path) {
        return Files.exists(path.resolve(LOG)) ? 1 : 0;
    }

    /** Reads the directory, and changes no file. */
    static H2Storage open(
            Path path, H2Options options, Function<WatchedFiles, BlockFile.Opener> opener) {
        H2Storage storage =
                new H2Storage(DataDirectory.openUnchanged(path, FORMATS), options, opener);
        boolean ready = false;
        try {
            storage.load();
            ready = true;
            return storage;
        } finally {
            if (!ready) {
                storage.close();
            }
        }
    }

    private void load() {
        long smallCache =
                Math.max(CACHE_UNIT, Math.min(SMALL_CACHE_MAX, context.options().cacheBytes() / 4));
        try {
            log = H2LogStore.open(path(LOG), context, smallCache);
        } catch (StorageException.Corrupt e) {
            logDamage = e;
        }
        ordered = H2OrderedStore.open(path(STATE), context);
        snapshots = H2SnapshotStore.open(path(SNAPSHOTS), context, CACHE_UNIT);
    }

    @Override
    public void finishOpening() {
        if (log == null) {
            throw logDamage;
        }
        if (!finished) {
            directory.migrate(FORMATS);
            context.createMissingFiles();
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
        return List.of(path(LOG), BlockFile.journalOf(path(LOG)));
    }

    @Override
    public Optional<LogStore> logBeforeDamage() {
        try {
            return Optional.of(H2LogStore.open(path(LOG), context.forSalvage(), CACHE_UNIT));
        } catch (StorageException.Corrupt e) {
            return Optional.empty();
        }
    }

    @Override
    public List<Path> filesOfState() {
        return List.of(path(STATE), BlockFile.journalOf(path(STATE)));
    }

    @Override
    public LogStore log() {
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
        RuntimeException failure = null;
        try {
            if (finished && !fuse.blown()) {
                ordered.flush();
            }
        } catch (StorageException.Full e) {
            throw e; // The storage stays open, so close can be retried.
        } catch (RuntimeException e) {
            failure = e;
        }
        closed = true;
        fuse.close();
        List<Runnable> parts =
                finished
                        ? List.of(
                                log::close,
                                ordered::close,
                                snapshots::close,
                                regions::close,
                                directory::close)
                        : List.of(context::closeFiles, regions::close, directory::close);
        for (Runnable part : parts) {
            try {
                part.run();
            } catch (RuntimeException e) {
                if (failure == null) {
                    failure = e;
                } else {
                    failure.addSuppressed(e);
                }
            }
        }
        if (failure != null) {
            throw failure;
        }
    }
}
