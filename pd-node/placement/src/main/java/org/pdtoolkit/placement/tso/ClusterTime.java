package org.pdtoolkit.placement.tso;

import java.util.ArrayDeque;
import java.util.Deque;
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
 * <p>A sample is only a lower bound: it may arrive after a stall, or be replayed from the log hours
 * after it was written. The estimate therefore counts only while some sample is known to be timely.
 *
 * <p>Not thread-safe; use only on the "cluster" thread.
 */
public final class ClusterTime {

    /**
     * Number of clock samples kept. A delayed watch event underestimates the leader's clock, so the
     * largest sample is used.
     */
    private static final int SAMPLES_KEPT = 16;

    /** Two samples are timely if they arrive as far apart as they were written, within 10%. */
    private static final int PACE_DIVISOR = 10;

    private final TimeSource time;
    private final KeyWatch watch;
    private final long saveIntervalNanos;

    /** When this member, which had caught up, began to watch. Every sample was written later. */
    private final long startNanos;

    private final Deque<Sample> samples = new ArrayDeque<>();

    /**
     * One reading of the leader's clock.
     *
     * @param offsetNanos the reading minus the local monotonic clock at its arrival
     * @param timely whether it agreed with the local wall clock, kept pace with an earlier sample,
     *     or came too soon after the start to be late
     */
    private record Sample(long clockNanos, long offsetNanos, boolean timely) {}

    public ClusterTime(
            OwnerThreadKv kv, TimeSource time, Bytes timestampKey, long saveIntervalNanos) {
        this.time = time;
        this.watch = new KeyWatch(kv, timestampKey, this::changed, revision -> start());
        this.saveIntervalNanos = saveIntervalNanos;
        this.startNanos = time.monotonicNanos();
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
            add(clockNanos, clockNanos - time.monotonicNanos());
        }
    }

    private void add(long clockNanos, long offsetNanos) {
        long wallNanos = SlewedClock.wallNanos(time.wallMillis());
        boolean timely = wallNanos - clockNanos <= SlewedClock.TRUSTED_AHEAD_NANOS;
        // A member that has just restarted may have to lead before it has a second sample.
        timely |= time.monotonicNanos() - startNanos <= 2 * saveIntervalNanos;
        for (Sample earlier : samples) {
            long tolerance = (clockNanos - earlier.clockNanos()) / PACE_DIVISOR;
            timely |= Math.abs(offsetNanos - earlier.offsetNanos()) < tolerance;
        }
        if (samples.size() == SAMPLES_KEPT) {
            samples.removeFirst();
        }
        samples.addLast(new Sample(clockNanos, offsetNanos, timely));
    }

    /** Returns whether the estimate is good enough to overrule the local wall clock. */
    boolean known() {
        return samples.stream().anyMatch(Sample::timely);
    }

    /** Returns the estimated cluster time in Unix nanoseconds. Requires {@link #known}. */
    long estimateNanos(long monotonicNanos) {
        return monotonicNanos + samples.stream().mapToLong(Sample::offsetNanos).max().orElseThrow();
    }
}
