package org.pdtoolkit.storage.tck.bench;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** Records the durations of repeated runs of an operation, in nanoseconds. */
final class Timing {
    /** The operation to time. */
    interface Work {
        void run() throws IOException;
    }

    /** Returns the seconds elapsed since the given {@link System#nanoTime} value. */
    static double seconds(long startedNanos) {
        return (System.nanoTime() - startedNanos) / 1e9;
    }

    private final List<long[]> rounds = new ArrayList<>();
    private long[] sorted;

    /** Runs the operation repeatedly for about {@code nanos} nanoseconds, timing each run. */
    void round(Work work, long nanos) throws IOException {
        long[] times = new long[1 << 10];
        int count = 0;
        long end = System.nanoTime() + nanos;
        for (long now = System.nanoTime(); now < end; ) {
            work.run();
            long then = System.nanoTime();
            if (count == times.length) {
                times = Arrays.copyOf(times, count * 2);
            }
            times[count++] = then - now;
            now = then;
        }
        rounds.add(Arrays.copyOf(times, count));
        sorted = null;
    }

    /** Runs and times the operation once. */
    void once(Work work) throws IOException {
        long started = System.nanoTime();
        work.run();
        rounds.add(new long[] {System.nanoTime() - started});
        sorted = null;
    }

    private long[] sorted() {
        if (sorted == null) {
            sorted = rounds.stream().flatMapToLong(Arrays::stream).sorted().toArray();
        }
        return sorted;
    }

    double meanMicros() {
        return Arrays.stream(sorted()).average().orElse(0) / 1e3;
    }

    /** Returns the given percentile of the durations, in microseconds. */
    double micros(int percent) {
        long[] all = sorted();
        return all[(int) ((all.length - 1L) * percent / 100)] / 1e3;
    }
}
