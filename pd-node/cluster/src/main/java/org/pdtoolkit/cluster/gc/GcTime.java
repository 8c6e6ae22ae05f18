package org.pdtoolkit.cluster.gc;

import org.pdtoolkit.placement.tso.Timestamps;

/**
 * A reading of the two clocks by which a {@link Barrier} expires. Either can jump ahead alone: the
 * wall clock by a fault, and the timestamps in a restore.
 *
 * @param wallMillis the leader's Unix time
 * @param timestamp an upper bound of the global timestamps that have been allocated
 */
public record GcTime(long wallMillis, long timestamp) {
    /** Returns the reading of two clocks that agree. */
    public static GcTime at(long unixMillis) {
        return new GcTime(unixMillis, Timestamps.of(unixMillis, 0));
    }

    long timestampMillis() {
        return Timestamps.physicalMillis(timestamp);
    }
}
