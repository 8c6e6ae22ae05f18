package org.pdtoolkit.member.loop;

import java.util.function.LongConsumer;

/**
 * How long the disk and the other members take. A member keeps no figures: it tells its listeners.
 *
 * @param logWrites of the log, each with its fsync
 * @param commits of the ordered store, which are not forced
 * @param roundTrips from a heartbeat to its answer
 */
public record Timings(Timing logWrites, Timing commits, Timing roundTrips) {
    public Timings() {
        this(new Timing(), new Timing(), new Timing());
    }

    /** The durations of one kind of work. Thread: any. */
    public static final class Timing {
        private volatile LongConsumer listener = nanos -> {};

        /** Sets the receiver of each duration, in nanoseconds. It must not block. */
        public void reportTo(LongConsumer receiver) {
            listener = receiver;
        }

        public void record(long nanos) {
            listener.accept(nanos);
        }
    }
}
