package com.example.sqlite;

import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import org.pdtoolkit.storage.LogStore;
import org.pdtoolkit.storage.OrderedStore;
import org.pdtoolkit.storage.RegionStore;
import org.pdtoolkit.storage.SnapshotStore;
import org.pdtoolkit.storage.Storage;
import org.pdtoolkit.storage.StorageException;
import org.pdtoolkit.storage.support.DataDirectory;
import org.pdtoolkit.storage.support.Fuse;
import org.pdtoolkit.storage.support.RegionFiles;

/**
 * An open data directory. SQLite allows one writer per file and the node writes to the stores from
 * different threads, so each store has its own file.
 *
 * <pre>
 * LOCK, FORMAT   see DataDirectory
 * log.db         Raft log and hard state
 * state.db       applied state
 * snapshots.db   snapshots
 * regions/       region metadata, see RegionFiles
 * </pre>
 */
final class SqliteStorage implements Storage {
    /** Format version 1. To change the format, add a migration to the list. */
    private static final DataDirectory.Formats FORMATS =
            new DataDirectory.Formats(SqliteProvider.NAME, List.of(), directory -> 0);

    private final Fuse fuse = new Fuse();

    /** The actions that close the open resources, latest first. */
    private final Deque<Runnable> closers = new ArrayDeque<>();

    private final SqliteLog log;
    private final SqliteState state;
    private final SqliteSnapshots snapshots;
    private final RegionFiles regions;

    SqliteStorage(Path directory, Database.Settings settings) {
        // Locks the directory, and rejects that of another backend (PRV-03, PRV-05).
        closers.push(DataDirectory.open(directory, FORMATS)::close);
        boolean opened = false;
        try {
            log = new SqliteLog(connect(directory.resolve("log.db")), settings, fuse);
            snapshots =
                    new SqliteSnapshots(connect(directory.resolve("snapshots.db")), settings, fuse);
            Path stateFile = directory.resolve("state.db");
            state = new SqliteState(connect(stateFile), stateFile, settings, fuse);
            closers.push(state::closeReaders);
            long garbageBytes = Math.max(1024, settings.pageBytes() * settings.walPages());
            regions = new RegionFiles(directory.resolve("regions"), garbageBytes);
            closers.push(regions::close);
            opened = true;
        } finally {
            if (!opened) {
                release();
            }
        }
    }

    private Database connect(Path file) {
        Database database = new Database(file, fuse);
        closers.push(database::close);
        return database;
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
        return regions;
    }

    @Override
    public void close() {
        try {
            if (!closers.isEmpty() && !fuse.blown()) {
                state.sync(); // If the disk is full, the storage stays open.
            }
        } catch (StorageException.Failed | StorageException.Corrupt e) {
            release();
            throw e;
        }
        release();
    }

    /** Closes every resource, even if one of them throws. */
    private void release() {
        fuse.close();
        if (!closers.isEmpty()) {
            try {
                closers.pop().run();
            } finally {
                release();
            }
        }
    }
}
