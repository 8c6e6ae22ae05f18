package org.pdtoolkit.placement.tso;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import org.pdtoolkit.placement.PlacementError;
import org.pdtoolkit.placement.PlacementException;

/**
 * Allocates timestamps from memory during one period of leadership.
 *
 * <p>A single long holds the last allocated timestamp. Every update is a compare-and-set to a
 * larger value, so timestamps are unique and increase in real-time order. The physical part stays
 * below the persisted upper bound, which makes this leader's timestamps smaller than the next
 * leader's.
 *
 * <p>Thread-safe and lock-free, with no clock reads or disk I/O.
 */
public final class TimestampOracle {
    private static final VarHandle LAST;

    static {
        try {
            LAST = MethodHandles.lookup().findVarHandle(TimestampOracle.class, "last", long.class);
        } catch (ReflectiveOperationException impossible) {
            throw new ExceptionInInitializerError(impossible);
        }
    }

    /** Mask of the suffix bits, or 0 if there is no suffix. */
    private final long suffixMask;

    private final long suffix;

    /** Maximum batch size: the number of timestamps that fit in one millisecond. */
    private final long countMax;

    /** Upper bound of all allocated timestamps. Only increases. */
    private volatile long last;

    /** Exclusive upper bound of the physical part. Written only by the "cluster" thread. */
    private volatile long limitMillis;

    /**
     * @param firstMillis the physical part of the first timestamp, whose logical part is 0
     * @param limitMillis the exclusive upper bound of the physical part; see {@link #extend}
     */
    public TimestampOracle(long firstMillis, long limitMillis) {
        this(firstMillis, limitMillis, Suffix.NONE);
    }

    /**
     * @param suffix the low bits of all allocated timestamps
     */
    public TimestampOracle(long firstMillis, long limitMillis, Suffix suffix) {
        this.last = Timestamps.of(firstMillis, 0) - 1;
        this.limitMillis = limitMillis;
        this.suffix = suffix.value();
        this.suffixMask = suffix.step() - 1;
        this.countMax = Timestamps.LOGICAL_MAX / suffix.step();
    }

    /**
     * Allocates {@code count} timestamps within one physical millisecond, {@link Suffix#step}
     * apart. A batch that does not fit in the current millisecond uses the next one, which advances
     * the physical part under load.
     *
     * @param count the number of timestamps, from 1 to 2^18 divided by the step
     * @return the largest allocated timestamp
     * @throws PlacementException TSO_COUNT_INVALID, or TSO_EXHAUSTED if the physical part has
     *     reached its upper bound
     */
    public long allocate(long count) {
        if (count < 1 || count > countMax) {
            throw new PlacementException(
                    PlacementError.TSO_COUNT_INVALID,
                    "invalid timestamp count "
                            + Long.toUnsignedString(count)
                            + ": expected 1 to "
                            + countMax);
        }
        long span = (count - 1) * (suffixMask + 1);
        while (true) {
            long before = last;
            long first = next(before);
            if (Timestamps.logical(first) + span >= Timestamps.LOGICAL_MAX) {
                first = Timestamps.of(Timestamps.physicalMillis(first) + 1, suffix);
            }
            if (Timestamps.physicalMillis(first) >= limitMillis) {
                throw new PlacementException(
                        PlacementError.TSO_EXHAUSTED,
                        "cannot allocate timestamps until a higher TSO upper bound is persisted");
            }
            long after = first + span;
            if (LAST.compareAndSet(this, before, after)) {
                return after;
            }
        }
    }

    /**
     * Returns the smallest timestamp above {@code before} whose low bits are this allocator's
     * suffix.
     */
    private long next(long before) {
        long near = (before & ~suffixMask) | suffix;
        return near > before ? near : near + suffixMask + 1;
    }

    /**
     * Lowers the exclusive upper bound of the physical part.
     *
     * @return a bound that also covers an allocation which has read the old one
     */
    long shrink(long newLimitMillis) {
        limitMillis = Math.min(limitMillis, newLimitMillis);
        // Such an allocation has read the present value of "last", and takes at most the next
        // millisecond.
        return Math.max(limitMillis, nextMillis() + 2);
    }

    /** Raises the exclusive upper bound of the physical part. */
    void extend(long newLimitMillis) {
        if (newLimitMillis > limitMillis) {
            limitMillis = newLimitMillis;
        }
    }

    /**
     * Advances the physical part of the next timestamp to at least {@code millis}, without
     * exceeding the persisted upper bound.
     */
    void moveTo(long millis) {
        long target = Timestamps.of(Math.min(millis, limitMillis - 1), 0) - 1;
        while (true) {
            long before = last;
            if (before >= target || LAST.compareAndSet(this, before, target)) {
                return;
            }
        }
    }

    /**
     * Makes all future timestamps larger than {@code timestamp}, which must be below the persisted
     * upper bound.
     *
     * @return an upper bound of the timestamps allocated before this call
     */
    long advancePast(long timestamp) {
        while (true) {
            long before = last;
            if (before >= timestamp || LAST.compareAndSet(this, before, timestamp)) {
                return before;
            }
        }
    }

    /** Returns an upper bound of all allocated timestamps. */
    public long last() {
        return last;
    }

    /** Returns whether {@code timestamp} or a larger one may have been allocated. */
    boolean hasReached(long timestamp) {
        return last >= timestamp;
    }

    /** Returns whether {@link #allocate} fails until the upper bound is raised. */
    public boolean isExhausted() {
        return nextMillis() >= limitMillis;
    }

    /** Returns the physical part of the next timestamp. */
    long nextMillis() {
        return Timestamps.physicalMillis(last + 1);
    }

    long limitMillis() {
        return limitMillis;
    }
}
