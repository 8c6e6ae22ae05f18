package org.pdtoolkit.member;

import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;

/**
 * Decides when to compact ahead of {@link AutoCompactor}'s schedule, so that history alone does not
 * fill the quota. Every member decides for itself, because heaps and backends may differ.
 *
 * <p>A compaction is due when half of the space that the last one left free is used. It keeps the
 * newer half of that growth. With little live data, usage then moves between 20% and 60%; a store
 * with much live data is not compacted over and over for nothing.
 *
 * <p>Not thread-safe; use only on the timer thread.
 */
final class EarlyCompactor {
    /** A full store is compacted at this interval if that helps, and keeps one interval. */
    private static final long FULL_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(5);

    private long lastCompacted;

    /** The lowest usage since the last compaction. */
    private double floor;

    /** The last revision at which less than a quarter of the space above the floor was used. */
    private long mark;

    private long sampleNanos;
    private long sampleRevision;

    EarlyCompactor(long nowNanos, long compacted) {
        sampleNanos = nowNanos;
        lastCompacted = compacted;
    }

    /**
     * Returns the revision to compact to, if a compaction is due.
     *
     * @param compacted the store's compact revision
     * @param usage the used share of the quota; at least 1 while writes are refused
     * @param compactable whether the history is large enough for a compaction to help a full store
     */
    OptionalLong due(
            long nowNanos, long revision, long compacted, double usage, boolean compactable) {
        floor = compacted == lastCompacted ? Math.min(floor, usage) : usage;
        lastCompacted = compacted;
        long target = 0;
        if (nowNanos - sampleNanos >= FULL_INTERVAL_NANOS) {
            target = usage >= 1 && compactable ? sampleRevision : 0;
            sampleNanos = nowNanos;
            sampleRevision = revision;
        }
        double growth = floor < 1 ? (usage - floor) / (1 - floor) : 0;
        if (growth < 0.25) {
            mark = revision;
        } else if (growth >= 0.5) {
            target =
                    Math.max(
                            target,
                            mark > Math.max(0, compacted)
                                    ? mark
                                    : compacted + (revision - compacted) / 2);
        }
        return target > Math.max(0, compacted) ? OptionalLong.of(target) : OptionalLong.empty();
    }
}
