package org.pdtoolkit.pdapi.grpc.diagnostics;

import java.io.ByteArrayInputStream;
import java.io.SequenceInputStream;
import java.nio.channels.Channels;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Collections;
import java.util.Deque;
import java.util.List;

/**
 * The newest log entries, kept in memory so that a member without a log file has a log to search.
 *
 * <p>Thread-safe.
 */
public final class RecentLog {
    /** The size above which the oldest entries are dropped. */
    public static final int BYTES_MAX = 4 << 20;

    private final Deque<byte[]> entries = new ArrayDeque<>();
    private long bytes;

    /** Adds a formatted entry that ends with a newline. Long entries are truncated. */
    public synchronized void add(byte[] entry) {
        byte[] kept = entry;
        if (entry.length > LogFile.LINE_BYTES_MAX) {
            kept = Arrays.copyOf(entry, LogFile.LINE_BYTES_MAX);
            kept[kept.length - 1] = '\n';
        }
        entries.addLast(kept);
        bytes += kept.length;
        while (bytes > BYTES_MAX) {
            bytes -= entries.removeFirst().length;
        }
    }

    /** Returns a reader of the entries that are kept now. */
    LogReader open() {
        List<byte[]> all;
        long size;
        synchronized (this) {
            all = List.copyOf(entries);
            size = bytes;
        }
        List<ByteArrayInputStream> streams = all.stream().map(ByteArrayInputStream::new).toList();
        SequenceInputStream joined = new SequenceInputStream(Collections.enumeration(streams));
        return LogReader.of(new LogFile(Channels.newChannel(joined), size));
    }
}
