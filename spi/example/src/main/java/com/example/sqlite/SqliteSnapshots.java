package com.example.sqlite;

import java.io.BufferedOutputStream;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.SequenceInputStream;
import java.util.Enumeration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.storage.SnapshotStore;
import org.pdtoolkit.storage.StorageException;
import org.pdtoolkit.storage.support.Fuse;

/**
 * The snapshots. The content is written in parts under a serial number, and becomes visible when a
 * row of the table {@code published} refers to that number. Thread-safe.
 */
final class SqliteSnapshots implements SnapshotStore {
    private static final int PART_BYTES = 64 << 10;

    private final Database database;
    private final Fuse fuse;
    private final AtomicBoolean writing = new AtomicBoolean();

    /** The highest serial number in use. Only the thread that has set {@link #writing} uses it. */
    private long lastSerial;

    SqliteSnapshots(Database database, Database.Settings settings, Fuse fuse) {
        this.database = database;
        this.fuse = fuse;
        database.prepareWriter(
                settings,
                false,
                "published (idx INTEGER PRIMARY KEY, term, bytes, serial)",
                "parts (serial, position, data, PRIMARY KEY (serial, position))");
        lastSerial =
                database.query(row -> row.getLong(1), "SELECT max(serial) FROM published").get(0);
    }

    @Override
    public Optional<SnapshotId> latest() {
        return database
                .query(
                        row -> new SnapshotId(row.getLong(1), row.getLong(2), row.getLong(3)),
                        "SELECT idx, term, bytes FROM published ORDER BY idx DESC LIMIT 1")
                .stream()
                .findFirst();
    }

    @Override
    public Writer create(long index, long term) {
        fuse.check();
        if (!writing.compareAndSet(false, true)) {
            throw new IllegalStateException("another snapshot is being written");
        }
        try {
            // Remove the parts of discarded and replaced snapshots.
            database.transaction(
                    false,
                    () ->
                            database.execute(
                                    "DELETE FROM parts WHERE serial NOT IN"
                                            + " (SELECT serial FROM published)"));
        } catch (RuntimeException e) {
            writing.set(false);
            throw e;
        }
        return new PartWriter(index, term, ++lastSerial);
    }

    @Override
    public InputStream read(SnapshotId id) {
        List<Long> serials =
                database.query(
                        row -> row.getLong(1),
                        "SELECT serial FROM published WHERE idx = ? AND term = ?",
                        id.index(),
                        id.term());
        if (serials.isEmpty()) {
            throw new IllegalArgumentException("no such snapshot: " + id);
        }
        return new SequenceInputStream(
                new Enumeration<InputStream>() {
                    private long position;

                    @Override
                    public boolean hasMoreElements() {
                        return position < id.bytes();
                    }

                    @Override
                    public InputStream nextElement() {
                        byte[] part = readPart(id, serials.get(0), position);
                        position += part.length;
                        return new ByteArrayInputStream(part);
                    }
                }) {
            @Override
            public void close() {
                // Nothing is open. The inherited method would read all remaining parts.
            }
        };
    }

    private byte[] readPart(SnapshotId id, long serial, long position) {
        List<byte[]> rows =
                database.query(
                        row -> row.getBytes(1),
                        "SELECT data FROM parts WHERE serial = ? AND position = ?",
                        serial,
                        position);
        if (rows.isEmpty()) {
            throw new StorageException.Corrupt(
                    "snapshots.db: " + id + " has no content at offset " + position);
        }
        return rows.get(0);
    }

    @Override
    public void retain(int count) {
        String old = "(SELECT serial FROM published ORDER BY idx DESC LIMIT -1 OFFSET ?)";
        database.transaction(
                true,
                () -> {
                    database.execute("DELETE FROM parts WHERE serial IN " + old, count);
                    database.execute("DELETE FROM published WHERE serial IN " + old, count);
                    if (!writing.get()) {
                        database.execute(
                                "DELETE FROM parts WHERE serial NOT IN (SELECT serial FROM published)");
                    }
                });
        database.vacuum();
    }

    private final class PartWriter extends Writer {
        private final long index;
        private final long term;
        private final long serial;
        private final OutputStream stream = new BufferedOutputStream(new Parts(), PART_BYTES);
        private long bytes;
        private boolean finished;

        PartWriter(long index, long term, long serial) {
            this.index = index;
            this.term = term;
            this.serial = serial;
        }

        @Override
        public OutputStream stream() {
            return stream;
        }

        @Override
        public SnapshotId publish() {
            if (finished) {
                throw new IllegalStateException("the snapshot is already published or closed");
            }
            try {
                stream.flush();
            } catch (IOException e) {
                throw (StorageException) e.getCause();
            }
            String insert = "REPLACE INTO published VALUES (?, ?, ?, ?)";
            database.transaction(true, () -> database.execute(insert, index, term, bytes, serial));
            close();
            return new SnapshotId(index, term, bytes);
        }

        @Override
        public void close() {
            if (!finished) {
                finished = true;
                writing.set(false);
            }
        }

        /** Stores the bytes of each call as one or more parts. */
        private final class Parts extends OutputStream {
            @Override
            public void write(int value) throws IOException {
                write(new byte[] {(byte) value}, 0, 1);
            }

            @Override
            public void write(byte[] source, int offset, int length) throws IOException {
                String insert = "INSERT INTO parts VALUES (?, ?, ?)";
                int end = offset + length;
                for (int from = offset; from < end; from += PART_BYTES) {
                    Bytes part = Bytes.copyOf(source, from, Math.min(end, from + PART_BYTES));
                    try {
                        database.transaction(
                                false, () -> database.execute(insert, serial, bytes, part));
                    } catch (StorageException e) {
                        throw new IOException(e.getMessage(), e);
                    }
                    bytes += part.size();
                }
            }
        }
    }
}
