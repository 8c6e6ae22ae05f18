package org.pdtoolkit.storage.tck.plain;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.pdtoolkit.storage.LogStore;
import org.pdtoolkit.storage.OrderedStore;
import org.pdtoolkit.storage.RegionStore;
import org.pdtoolkit.storage.SnapshotStore;
import org.pdtoolkit.storage.Storage;
import org.pdtoolkit.storage.StorageException;
import org.pdtoolkit.storage.support.DataDirectory;
import org.pdtoolkit.storage.support.Fuse;

/**
 * An open data directory of the example backend.
 *
 * <pre>
 * LOCK, FORMAT   see {@link DataDirectory}
 * log            the whole Raft log and the hard state
 * state          the whole applied state
 * N.snap         the snapshot at index N, 16 hex digits
 * regions/       region metadata
 * </pre>
 */
final class PlainStorage implements Storage {
    private static final DataDirectory.Formats FORMATS =
            new DataDirectory.Formats("plain", List.of(), path -> 0);

    private final AutoCloseable lock;
    private final PlainFiles files;
    private final Fuse fuse;
    private final PlainLog log;
    private final PlainState state;
    private final PlainSnapshots snapshots;
    private final PlainRegions regions;
    private final Flaw flaw;
    private boolean finished;
    private boolean closed;

    private PlainStorage(
            AutoCloseable lock, PlainFiles files, Fuse fuse, PlainRegions regions, Flaw flaw) {
        this.lock = lock;
        this.fuse = fuse;
        this.files = files;
        this.log = new PlainLog(files, fuse);
        this.state = new PlainState(files, fuse);
        this.snapshots = new PlainSnapshots(files, fuse);
        this.regions = regions;
        this.flaw = flaw;
    }

    static PlainStorage open(PlainStorageProvider provider, Path directory) {
        Fuse fuse = new Fuse();
        AutoCloseable lock = lock(provider, directory);
        PlainStorage storage = null;
        try {
            Flaw flaw = provider.flaw();
            PlainFiles files = new PlainFiles(directory, fuse, flaw);
            PlainRegions regions = new PlainRegions(directory.resolve("regions"), fuse, flaw);
            storage = new PlainStorage(lock, files, fuse, regions, flaw);
            return storage;
        } finally {
            if (storage == null) {
                release(lock);
            }
        }
    }

    private static AutoCloseable lock(PlainStorageProvider provider, Path directory) {
        Flaw flaw = provider.flaw();
        return switch (flaw) {
            case NO_LOCK,
                    LOCK_WITHIN_THE_PROCESS_ONLY,
                    REFUSED_OPEN_RELEASES_THE_LOCK,
                    FOREIGN_DIRECTORY_TAKEN_OVER,
                    READ_ONLY_DISK_TAKEN_FOR_EMPTY,
                    DIRECTORY_MADE_WITHOUT_PARENT_SYNC ->
                    poorLock(provider, directory);
            default -> DataDirectory.openUnchanged(directory, FORMATS);
        };
    }

    private static AutoCloseable poorLock(PlainStorageProvider provider, Path directory) {
        Flaw flaw = provider.flaw();
        try {
            Files.createDirectories(directory);
        } catch (IOException e) {
            if (flaw != Flaw.READ_ONLY_DISK_TAKEN_FOR_EMPTY) {
                throw new Fuse().fail("creating", directory, e);
            }
        }
        if (!provider.held.add(directory) && flaw != Flaw.NO_LOCK) {
            if (flaw == Flaw.REFUSED_OPEN_RELEASES_THE_LOCK) {
                provider.held.remove(directory);
            }
            throw new StorageException.Locked(directory + ": in use");
        }
        return () -> provider.held.remove(directory);
    }

    private static void release(AutoCloseable lock) {
        try {
            lock.close();
        } catch (RuntimeException e) {
            throw e;
        } catch (Exception e) {
            throw new IllegalStateException("unexpected error while locking", e);
        }
    }

    @Override
    public void finishOpening() {
        if (lock instanceof DataDirectory directory) {
            directory.migrate(FORMATS);
        }
        files.recover();
        finished = true;
    }

    @Override
    public void verifyFilesInPlace() {
        filesOfLog().forEach(files::verifyInPlace);
        filesOfState().forEach(files::verifyInPlace);
    }

    @Override
    public List<Path> filesOfLog() {
        return List.of(files.path("log"));
    }

    @Override
    public List<Path> filesOfState() {
        return List.of(files.path("state"));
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
        return state;
    }

    @Override
    public RegionStore regions() {
        return flaw == Flaw.REGIONS_PROMISED_AND_NOT_KEPT ? RegionStore.NONE : regions;
    }

    /**
     * Syncs and closes the storage. If the disk is full, throws {@code StorageException.Full} and
     * stays open.
     */
    @Override
    public void close() {
        if (closed) {
            return;
        }
        try {
            if (finished && !fuse.blown()) {
                state.sync();
            }
        } catch (StorageException.Failed e) {
            closeNow();
            throw e;
        }
        closeNow();
    }

    private void closeNow() {
        closed = true;
        fuse.close();
        try {
            regions.close();
        } finally {
            release(lock);
        }
    }
}
