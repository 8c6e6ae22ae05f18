package org.pdtoolkit.placement.id;

import java.util.OptionalLong;
import org.pdtoolkit.schedule.cluster.PeerIds;

/**
 * The ids that this member may allocate: those above every id it has allocated or seen in use, up
 * to the end of the window that {@link IdAllocator} has reserved durably. All ids are unsigned.
 *
 * <p>Thread: any. Observing an id that is not a new maximum costs one volatile read.
 */
public final class IdPool implements PeerIds {
    /**
     * The highest externally observed id that is accepted. One corrupt heartbeat must not exhaust
     * the id space, so 2^60 ids always remain.
     */
    static final long OBSERVED_MAX = 0xf000_0000_0000_0000L;

    /**
     * The highest id allocated or observed. Outlives terms and never decreases. Writes hold the
     * monitor.
     */
    private volatile long highest;

    /** The last id of the reserved window. Guarded by this, as are the next two. */
    private long reserved;

    private boolean open;

    /** Whether {@link #next} was called in this term. */
    private boolean nextUsed;

    @Override
    public boolean observe(long id) {
        return Long.compareUnsigned(id, highest) <= 0 || raise(id);
    }

    private synchronized boolean raise(long id) {
        if (Long.compareUnsigned(id, OBSERVED_MAX) > 0) {
            return false;
        }
        highest = max(highest, id);
        return true;
    }

    @Override
    public synchronized long next() {
        nextUsed = true;
        return take(1).orElse(NONE);
    }

    /** Returns the last of {@code count} consecutive ids; empty if the window is too short. */
    synchronized OptionalLong take(long count) {
        if (!open || shortfall(count) != 0) {
            return OptionalLong.empty();
        }
        highest += count;
        return OptionalLong.of(highest);
    }

    /** Returns by how much the window must grow to hold {@code count} more ids. */
    synchronized long shortfall(long count) {
        if (windowExceeded()) {
            return highest - reserved + count;
        }
        long left = reserved - highest;
        return Long.compareUnsigned(left, count) >= 0 ? 0 : count - left;
    }

    /** Returns whether an id beyond the reserved window is in use. */
    synchronized boolean windowExceeded() {
        return Long.compareUnsigned(highest, reserved) > 0;
    }

    /** Returns whether the window should grow although no request waits. */
    synchronized boolean needsHeadroom() {
        return open && (nextUsed || windowExceeded());
    }

    /** Returns the highest id that was allocated or observed. */
    public long highest() {
        return highest;
    }

    synchronized long reserved() {
        return reserved;
    }

    /** Starts a term with an empty window after {@code lastOfEarlierTerms}. */
    synchronized void open(long lastOfEarlierTerms) {
        highest = max(highest, lastOfEarlierTerms);
        reserved = lastOfEarlierTerms;
        open = true;
    }

    /** Extends the window, whose new end must be durable. */
    synchronized void extend(long last) {
        reserved = last;
    }

    synchronized void close() {
        open = false;
        nextUsed = false;
    }

    private static long max(long a, long b) {
        return Long.compareUnsigned(a, b) >= 0 ? a : b;
    }
}
