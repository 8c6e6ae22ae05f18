package com.example.sqlite;

import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.Iterator;
import java.util.Set;
import org.pdtoolkit.storage.AppliedState;
import org.pdtoolkit.storage.Batch;
import org.pdtoolkit.storage.OrderedStore;
import org.pdtoolkit.storage.Space;
import org.pdtoolkit.storage.support.Contract;
import org.pdtoolkit.storage.support.Fuse;

/**
 * The applied state. A commit is a transaction without fsync. Each view has its own connection, and
 * in WAL mode it never waits for the writer.
 */
final class SqliteState implements OrderedStore {
    private static final int IDLE_READERS_MAX = 8;

    private final Database database;
    private final Path file;
    private final Fuse fuse;
    private final long pageBytes;
    private final Set<Database> readers = new HashSet<>();
    private final Deque<Database> idleReaders = new ArrayDeque<>();
    private volatile AppliedState applied;
    private volatile long durableIndex;
    private volatile Usage usage;

    /** Whether a replacement, also one of an earlier process, may have extended the WAL. */
    private boolean walMayBeLarge = true;

    SqliteState(Database database, Path file, Database.Settings settings, Fuse fuse) {
        this.database = database;
        this.file = file;
        this.fuse = fuse;
        // SQLite orders BLOBs as unsigned bytes, as rule ORD-02 requires.
        database.prepareWriter(
                settings,
                true,
                "applied (id INTEGER PRIMARY KEY, idx, term, conf_state)",
                "pairs (space, key, value, PRIMARY KEY (space, key)) WITHOUT ROWID");
        pageBytes = pragma("page_size");
        applied = SqliteView.readApplied(database);
        durableIndex = applied.index();
        measure();
    }

    private long pragma(String name) {
        return database.query(row -> row.getLong(1), "PRAGMA " + name).get(0);
    }

    private void measure() {
        long pages = pragma("page_count");
        usage = new Usage((pages - pragma("freelist_count")) * pageBytes, pages * pageBytes);
    }

    @Override
    public View view() {
        return new SqliteView(takeReader(), this::returnReader);
    }

    private synchronized Database takeReader() {
        fuse.check();
        Database reader = idleReaders.isEmpty() ? new Database(file, fuse) : idleReaders.pop();
        readers.add(reader);
        return reader;
    }

    private synchronized void returnReader(Database reader) {
        if (!readers.contains(reader)) {
            return; // The storage is closed.
        }
        if (fuse.blown() || idleReaders.size() >= IDLE_READERS_MAX) {
            readers.remove(reader);
            reader.close();
        } else {
            reader.execute("ROLLBACK");
            idleReaders.push(reader);
        }
    }

    synchronized void closeReaders() {
        readers.forEach(Database::close);
        readers.clear();
    }

    @Override
    public AppliedState applied() {
        fuse.check();
        return applied;
    }

    @Override
    public void commit(Batch batch, AppliedState next) {
        write(false, next, () -> batch.writes().forEach(this::apply));
    }

    @Override
    public void sync() {
        database.transaction(true, () -> {});
        durableIndex = applied.index();
        if (walMayBeLarge) {
            database.truncateFiles();
            walMayBeLarge = false;
        }
    }

    @Override
    public long durableIndex() {
        return durableIndex;
    }

    @Override
    public void replace(Iterator<Batch.Write> writes, AppliedState next) {
        walMayBeLarge = true;
        write(
                true,
                next,
                () -> {
                    database.execute("DELETE FROM pairs WHERE space != ?", Space.REGIONS.id());
                    while (writes.hasNext()) {
                        Batch.Write write = writes.next();
                        Contract.requireReplacement(write);
                        apply(write);
                    }
                });
        durableIndex = next.index();
    }

    @Override
    public boolean reclaim(long bytes) {
        database.vacuum();
        measure();
        return false;
    }

    /** Changes the pairs and the applied state in one transaction (ORD-04). */
    private void write(boolean durable, AppliedState next, Runnable changePairs) {
        Contract.requireForward(applied(), next);
        database.transaction(
                durable,
                () -> {
                    changePairs.run();
                    database.execute(
                            "REPLACE INTO applied VALUES (1, ?, ?, ?)",
                            next.index(),
                            next.term(),
                            next.confState());
                });
        applied = next;
        measure();
    }

    private void apply(Batch.Write write) {
        int space = write.space().id();
        if (write.value() == null) {
            database.execute("DELETE FROM pairs WHERE space = ? AND key = ?", space, write.key());
        } else {
            database.execute(
                    "REPLACE INTO pairs VALUES (?, ?, ?)", space, write.key(), write.value());
        }
    }

    @Override
    public Usage usage() {
        return usage;
    }
}
