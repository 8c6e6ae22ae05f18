package org.pdtoolkit.member.loop;

import java.util.function.LongConsumer;

/**
 * Disk and peer latencies. The member only reports them to listeners and keeps no metrics itself.
 *
 * @param logWrites duration of Raft log appends, including the fsync
 * @param commits duration of commits to the key-value store, which are not synced
 * @param roundTrips the time from a heartbeat to its response
 */
public record Timings(Timing logWrites, Timing commits, Timing roundTrips) {
    public Timings() {
        this(new Timing(), new Timing(), new Timing());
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
