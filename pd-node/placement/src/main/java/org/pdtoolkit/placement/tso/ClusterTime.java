package org.pdtoolkit.placement.tso;

import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.kv.WatchListener;
import org.pdtoolkit.placement.TimeSource;
import org.pdtoolkit.placement.election.KeyWatch;
import org.pdtoolkit.placement.election.OwnerThreadKv;

/**
 * Estimates the cluster time, which is the PD leader's TSO clock. Each timestamp upper bound that
 * the leader persists gives one sample, which is then advanced with the local monotonic clock. A
 * new leader whose wall clock is far ahead of this estimate continues from the estimate, so
 * timestamps do not jump.
 *
 * <p>Not thread-safe; use only on the "cluster" thread.
 */
public final class ClusterTime {

    /**
     * Number of clock samples kept. A delayed watch event underestimates the leader's clock, so the
     * largest sample is used.
     */
    private static final int SAMPLES_KEPT = 16;

    private final TimeSource time;
    private final KeyWatch watch;
    private final long saveIntervalNanos;

    /** Recent samples of the cluster time minus the local monotonic clock. */
    private final long[] offsetsNanos = new long[SAMPLES_KEPT];

    private long sampleCount;

    public ClusterTime(
            OwnerThreadKv kv, TimeSource time, Bytes timestampKey, long saveIntervalNanos) {
        this.time = time;
        this.watch = new KeyWatch(kv, timestampKey, this::changed, revision -> start());
        this.saveIntervalNanos = saveIntervalNanos;
    }

    public void start() {
        watch.open(0);
    }

    public void stop() {
        watch.close();
    }

    private void changed(WatchListener.Event change) {
        Bytes end = change.pair().value();
        if (change.type() == WatchListener.EventType.PUT && end.size() == Long.BYTES) {
            // Derive the leader's clock by subtracting one save interval, because the leader
            // persists the timestamp upper bound that far ahead of its clock.
            long clockNanos = end.toLong() - saveIntervalNanos;
            offsetsNanos[(int) (sampleCount++ % SAMPLES_KEPT)] = clockNanos - time.monotonicNanos();
        }
    }

    /**
     * Returns whether an estimate is available, which requires having seen the leader persist a
     * timestamp upper bound.
     */
    boolean known() {
        return sampleCount > 0;
    }

    /** Returns the estimated cluster time in Unix nanoseconds. Requires {@link #known}. */
    long estimateNanos(long monotonicNanos) {
        long best = Long.MIN_VALUE;
        for (int i = 0; i < Math.min(sampleCount, SAMPLES_KEPT); i++) {
            best = Math.max(best, offsetsNanos[i]);
        }
        return monotonicNanos + best;
    }
}
