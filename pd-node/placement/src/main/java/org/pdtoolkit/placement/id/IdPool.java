package org.pdtoolkit.placement.id;

import java.util.OptionalLong;
import org.pdtoolkit.schedule.cluster.PeerIds;

/**
 * The ids that this member may allocate: those above every id it has allocated or seen in use, up
 * to the last id that {@link IdAllocator} has reserved durably. All ids are unsigned.
 *
 * <p>Thread-safe. Observing an id that is not a new maximum costs one volatile read.
 */
public final class IdPool implements PeerIds {
    /**
     * The highest id that is accepted from heartbeats and other outside sources. The limit leaves
     * 2^60 ids free, so that one corrupt heartbeat cannot exhaust the id space.
     */
    static final long OBSERVED_MAX = 0xf000_0000_0000_0000L;

    /**
     * The highest id allocated or seen in use. Never decreases, even across leader changes. Written
     * only while holding this object's lock.
     */
    private volatile long highest;

    /** The last reserved id. This field and the next two are guarded by this object's lock. */
    private long reserved;

    private boolean open;

    /** Whether {@link #next} has been called since this member became leader. */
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

    /**
     * Takes {@code count} consecutive ids and returns the last one; empty if too few reserved ids
     * are left.
     */
    synchronized OptionalLong take(long count) {
        if (!open || shortfall(count) != 0) {
            return OptionalLong.empty();
        }
        highest += count;
        return OptionalLong.of(highest);
    }

    /** Returns how many more ids must be reserved before {@code count} ids can be allocated. */
    synchronized long shortfall(long count) {
        if (windowExceeded()) {
            return highest - reserved + count;
        }
        long left = reserved - highest;
        return Long.compareUnsigned(left, count) >= 0 ? 0 : count - left;
    }

    /** Returns whether an id above the last reserved id is in use. */
    synchronized boolean windowExceeded() {
        return Long.compareUnsigned(highest, reserved) > 0;
    }

    /**
     * Returns whether more ids should be reserved in advance, even though no request is waiting.
     */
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

    /**
     * Opens the pool for a new leader, with no ids reserved yet beyond {@code lastOfEarlierTerms}.
     */
    synchronized void open(long lastOfEarlierTerms) {
        highest = max(highest, lastOfEarlierTerms);
        reserved = lastOfEarlierTerms;
        open = true;
    }

    /** Extends the reserved range to {@code last}, which must already be persisted. */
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
