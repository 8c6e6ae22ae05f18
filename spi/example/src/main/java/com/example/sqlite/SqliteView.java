package com.example.sqlite;

import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.function.Consumer;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.storage.AppliedState;
import org.pdtoolkit.storage.OrderedStore;
import org.pdtoolkit.storage.OrderedStore.Pair;
import org.pdtoolkit.storage.Space;

/** A read transaction, which sees the database as of its first query (ORD-01). Thread-safe. */
final class SqliteView implements OrderedStore.View {
    private static final int PAGE_PAIRS = 128;
    private static final long PAGE_BYTES = 1 << 20;

    private final Database reader;
    private final Consumer<Database> release;
    private final AppliedState applied;
    private boolean closed;

    SqliteView(Database reader, Consumer<Database> release) {
        this.reader = reader;
        this.release = release;
        reader.execute("BEGIN");
        applied = readApplied(reader);
    }

    static AppliedState readApplied(Database database) {
        List<AppliedState> rows =
                database.query(
                        row ->
                                new AppliedState(
                                        row.getLong(1), row.getLong(2), Database.bytes(row, 3)),
                        "SELECT idx, term, conf_state FROM applied");
        return rows.isEmpty() ? AppliedState.NONE : rows.get(0);
    }

    private synchronized List<Pair> select(String condition, Object... parameters) {
        if (closed) {
            throw new IllegalStateException("view is closed");
        }
        return reader.queryUpTo(
                PAGE_BYTES,
                pair -> pair.value().size(),
                row -> new Pair(Database.bytes(row, 1), Database.bytes(row, 2)),
                "SELECT key, value FROM pairs WHERE space = ? AND " + condition,
                parameters);
    }

    @Override
    public AppliedState applied() {
        return applied;
    }

    @Override
    public Bytes get(Space space, Bytes key) {
        List<Pair> rows = select("key = ?", space.id(), key);
        return rows.isEmpty() ? null : rows.get(0).value();
    }

    @Override
    public Iterator<Pair> scan(Space space, Bytes from, Bytes until) {
        return new Scan(space, from, until, true);
    }

    @Override
    public Iterator<Pair> scanBackward(Space space, Bytes from, Bytes until) {
        return new Scan(space, from, until, false);
    }

    @Override
    public synchronized void close() {
        if (!closed) {
            closed = true;
            release.accept(reader);
        }
    }

    /** Reads a range in pages, so that memory is bounded and no cursor stays open. */
    private final class Scan implements Iterator<Pair> {
        private final Space space;
        private final boolean forward;
        private Bytes from;
        private Bytes until;
        private Iterator<Pair> page = List.<Pair>of().iterator();

        Scan(Space space, Bytes from, Bytes until, boolean forward) {
            this.space = space;
            this.from = from == null ? Bytes.EMPTY : from;
            this.until = until;
            this.forward = forward;
        }

        @Override
        public boolean hasNext() {
            if (!page.hasNext()) {
                String order =
                        " ORDER BY key " + (forward ? "ASC" : "DESC") + " LIMIT " + PAGE_PAIRS;
                List<Pair> pairs =
                        until == null
                                ? select("key >= ?" + order, space.id(), from)
                                : select("key >= ? AND key < ?" + order, space.id(), from, until);
                page = pairs.iterator();
            }
            return page.hasNext();
        }

        @Override
        public Pair next() {
            if (!hasNext()) {
                throw new NoSuchElementException();
            }
            Pair pair = page.next();
            // Shrink the range to the keys that have not been returned.
            if (forward) {
                from = pair.key().concat(Bytes.wrap(new byte[1]));
            } else {
                until = pair.key();
            }
            return pair;
        }
    }
}
