package com.example.sqlite;

import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.storage.HardState;
import org.pdtoolkit.storage.LogRecord;
import org.pdtoolkit.storage.LogStore;
import org.pdtoolkit.storage.support.Contract;
import org.pdtoolkit.storage.support.Fuse;

/** The Raft log. Each change is one durable transaction. Not thread-safe. */
final class SqliteLog implements LogStore {
    /** The row of the table {@code header}. The base is the entry before the first. */
    private record Header(Bytes metadata, HardState hard, long base, long baseTerm, long last) {}

    private final Database database;
    private final Fuse fuse;

    /** The term of each entry whose term may differ from the one before, by index. */
    private final TreeMap<Long, Long> terms = new TreeMap<>();

    private Header header = new Header(null, HardState.EMPTY, 0, 0, 0);

    SqliteLog(Database database, Database.Settings settings, Fuse fuse) {
        this.database = database;
        this.fuse = fuse;
        database.prepareWriter(
                settings,
                false,
                "header (id INTEGER PRIMARY KEY, metadata, term, vote, committed, base, base_term,"
                        + " last_index)",
                "entries (idx INTEGER PRIMARY KEY, term, kind, data)");
        database.query(
                        row ->
                                new Header(
                                        Database.bytes(row, 2),
                                        new HardState(
                                                row.getLong(3), row.getLong(4), row.getLong(5)),
                                        row.getLong(6),
                                        row.getLong(7),
                                        row.getLong(8)),
                        "SELECT * FROM header")
                .forEach(stored -> header = stored);
        terms.put(header.base(), header.baseTerm());
        database.query(
                        row -> new long[] {row.getLong(1), row.getLong(2)},
                        "SELECT idx, term FROM (SELECT idx, term, lag(term) OVER (ORDER BY idx) AS"
                                + " previous FROM entries) WHERE term IS NOT previous")
                .forEach(change -> terms.put(change[0], change[1]));
    }

    /** Atomically changes the entries and the header. Memory changes only after the commit. */
    private void write(Header next, Runnable changeEntries) {
        database.transaction(
                true,
                () -> {
                    changeEntries.run();
                    database.execute(
                            "REPLACE INTO header VALUES (1, ?, ?, ?, ?, ?, ?, ?)",
                            next.metadata(),
                            next.hard().term(),
                            next.hard().vote(),
                            next.hard().commit(),
                            next.base(),
                            next.baseTerm(),
                            next.last());
                });
        header = next;
    }

    private void requireInitialized() {
        if (metadata().isEmpty()) {
            throw new IllegalStateException("log is not initialized; call initialize first");
        }
    }

    @Override
    public Optional<Bytes> metadata() {
        fuse.check();
        return Optional.ofNullable(header.metadata());
    }

    @Override
    public void initialize(Bytes metadata) {
        if (metadata().isPresent()) {
            throw new IllegalStateException("log is already initialized");
        }
        write(new Header(metadata, HardState.EMPTY, 0, 0, 0), () -> {});
    }

    @Override
    public HardState hardState() {
        fuse.check();
        return header.hard();
    }

    @Override
    public long firstIndex() {
        fuse.check();
        return header.base() + 1;
    }

    @Override
    public long lastIndex() {
        fuse.check();
        return header.last();
    }

    @Override
    public long term(long index) {
        Contract.requireIndex(index, header.base(), lastIndex());
        return terms.floorEntry(index).getValue();
    }

    @Override
    public List<LogRecord> read(long from, long until, long bytesMax) {
        Contract.requireRange(from, until, firstIndex(), lastIndex());
        return database.queryUpTo(
                bytesMax,
                entry -> entry.data().size(),
                row ->
                        new LogRecord(
                                row.getLong(1),
                                row.getLong(2),
                                row.getInt(3),
                                Database.bytes(row, 4)),
                "SELECT term, idx, kind, data FROM entries WHERE idx >= ? AND idx < ? ORDER BY idx",
                from,
                until);
    }

    @Override
    public void append(HardState state, List<LogRecord> entries) {
        requireInitialized();
        Contract.requireConsecutive(entries, firstIndex(), lastIndex());
        long first = entries.isEmpty() ? lastIndex() + 1 : entries.get(0).index();
        long last = first + entries.size() - 1;
        write(
                new Header(header.metadata(), state, header.base(), header.baseTerm(), last),
                () -> {
                    database.execute("DELETE FROM entries WHERE idx >= ?", first);
                    for (LogRecord entry : entries) {
                        database.execute(
                                "INSERT INTO entries VALUES (?, ?, ?, ?)",
                                entry.index(),
                                entry.term(),
                                entry.kind(),
                                entry.data());
                    }
                });
        terms.tailMap(first).clear();
        for (LogRecord entry : entries) {
            if (terms.lastEntry().getValue() != entry.term()) {
                terms.put(entry.index(), entry.term());
            }
        }
    }

    @Override
    public void compact(long index) {
        requireInitialized();
        long term = term(index);
        write(
                new Header(header.metadata(), header.hard(), index, term, header.last()),
                () -> database.execute("DELETE FROM entries WHERE idx <= ?", index));
        terms.headMap(index).clear();
        terms.put(index, term);
    }

    @Override
    public void reset(long index, long term, HardState state) {
        requireInitialized();
        write(
                new Header(header.metadata(), state, index, term, index),
                () -> database.execute("DELETE FROM entries"));
        terms.clear();
        terms.put(index, term);
    }

    @Override
    public boolean reclaim(long bytes) {
        database.vacuum();
        return false;
    }
}
