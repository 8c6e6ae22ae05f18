package org.pdtoolkit.member.loop;

import java.util.ArrayDeque;
import java.util.Deque;

/**
 * The size of the applied entries of the Raft log, in spans of consecutive entries.
 *
 * <p>Not thread-safe.
 */
final class LogSizes {
    /** Approximates what a backend stores with each entry. */
    static final int ENTRY_OVERHEAD_BYTES = 32;

    /** The maximum size of a span of more than one entry. */
    static final int SPAN_BYTES = 64 << 10;

    private record Span(long lastIndex, long bytes) {}

    /** The spans from the oldest to the newest, which may still be open. */
    private final Deque<Span> spans = new ArrayDeque<>();

    private long bytes;

    /** Counts the next entry. */
    void add(long index, int dataBytes) {
        long size = (long) dataBytes + ENTRY_OVERHEAD_BYTES;
        bytes += size;
        if (!spans.isEmpty() && spans.peekLast().bytes() + size <= SPAN_BYTES) {
            size += spans.removeLast().bytes();
        }
        spans.add(new Span(index, size));
    }

    /** Returns the size of the entries, and of up to one span of compacted entries. */
    long bytes() {
        return bytes;
    }

    /** Returns the index up to which to compact so that at most {@code kept} bytes stay, or 0. */
    long indexLeaving(long kept) {
        long left = bytes;
        long index = 0;
        for (Span span : spans) {
            if (left <= kept) {
                break;
            }
            left -= span.bytes();
            index = span.lastIndex();
        }
        return index;
    }

    /** Stops counting the entries up to {@code index}. */
    void removeThrough(long index) {
        while (!spans.isEmpty() && spans.peek().lastIndex() <= index) {
            bytes -= spans.remove().bytes();
        }
    }
}
