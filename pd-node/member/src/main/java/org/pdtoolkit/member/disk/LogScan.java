package org.pdtoolkit.member.disk;

import java.util.Collections;
import java.util.Iterator;
import java.util.NoSuchElementException;
import org.pdtoolkit.raft.Entry;
import org.pdtoolkit.raft.EntryType;
import org.pdtoolkit.storage.LogRecord;
import org.pdtoolkit.storage.LogStore;

/** Reads the tail of a log in pages. Call only on the thread that owns the log. */
public final class LogScan {
    private static final long READ_BYTES_MAX = 4 << 20;
    private static final EntryType[] TYPES = EntryType.values();

    private LogScan() {}

    /**
     * Returns the entries after an index, without those that are compacted. The iterator throws
     * {@link IllegalArgumentException} at an entry of an unknown type.
     */
    public static Iterable<Entry> after(LogStore log, long index) {
        return () ->
                new Iterator<>() {
                    private long next = Math.max(index + 1, log.firstIndex());
                    private Iterator<LogRecord> page = Collections.emptyIterator();

                    @Override
                    public boolean hasNext() {
                        return next <= log.lastIndex();
                    }

                    @Override
                    public Entry next() {
                        if (!hasNext()) {
                            throw new NoSuchElementException();
                        }
                        if (!page.hasNext()) {
                            page = log.read(next, log.lastIndex() + 1, READ_BYTES_MAX).iterator();
                        }
                        next++;
                        return entry(page.next());
                    }
                };
    }

    /**
     * Converts a stored record.
     *
     * @throws IllegalArgumentException if its type is unknown
     */
    public static Entry entry(LogRecord record) {
        if (record.kind() >= TYPES.length) {
            throw new IllegalArgumentException("unknown entry type " + record.kind());
        }
        return new Entry(
                record.term(), record.index(), TYPES[record.kind()], record.data().toArray());
    }
}
