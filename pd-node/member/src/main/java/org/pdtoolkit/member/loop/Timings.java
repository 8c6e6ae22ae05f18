package org.pdtoolkit.member.loop;

import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongConsumer;

/**
 * Disk and read latencies. The member reports them to listeners and keeps no histograms itself.
 *
 * @param logWrites duration of Raft log appends, including the fsync
 * @param commits duration of commits to the key-value store, which are not synced
 * @param snapshots duration of syncing the store, which then serves as the Raft snapshot
 * @param slowReadIndexes counts read-index requests that got no response in time and were repeated
 * @param failedReads counts linearizable reads that timed out without a read index
 */
public record Timings(
        Timing logWrites,
        Timing commits,
        Timing snapshots,
        LongAdder slowReadIndexes,
        LongAdder failedReads) {
    public Timings() {
        this(new Timing(), new Timing(), new Timing(), new LongAdder(), new LongAdder());
    }

    /** Reports the durations of one kind of operation. Thread-safe. */
    public static final class Timing {
        private volatile LongConsumer listener = nanos -> {};

        /** Sets the listener for each duration in nanoseconds. The listener must not block. */
        public void reportTo(LongConsumer receiver) {
            listener = receiver;
        }

        public void record(long nanos) {
            listener.accept(nanos);
        }
    }
}
