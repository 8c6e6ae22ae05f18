package org.pdtoolkit.tests.sim;

import java.util.List;
import java.util.PriorityQueue;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * The simulation's virtual clock, random source and event queue.
 *
 * <p>A task blocks by calling {@link #runFor}, which runs the other events in the meantime.
 */
final class World {
    static final long MICRO = 1_000;
    static final long MILLI = 1_000_000;
    static final long SECOND = 1_000_000_000;
    private static final long WALL_START_MILLIS = 1_700_000_000_000L;
    private static final int DEPTH_MAX = 6;

    private record Event(long time, long number, String what, Runnable task)
            implements Comparable<Event> {
        @Override
        public int compareTo(Event other) {
            return time != other.time
                    ? Long.compare(time, other.time)
                    : Long.compare(number, other.number);
        }
    }

    final SplittableRandom random;
    private final PriorityQueue<Event> queue = new PriorityQueue<>();
    private final TreeMap<String, Long> counts = new TreeMap<>();
    private Runnable afterEvent = () -> {};
    private long now;
    private long number;
    private long events;
    private long trace;
    private int depth;
    private AssertionError violation;

    World(long seed) {
        random = new SplittableRandom(seed);
    }

    long now() {
        return now;
    }

    /** Returns the true Unix time, from which the members' clocks deviate. */
    long wallMillis() {
        return WALL_START_MILLIS + now / MILLI;
    }

    <T> T any(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    long events() {
        return events;
    }

    /** Returns a hash of all events so far, in order. */
    long trace() {
        return trace;
    }

    /**
     * Mixes a value into the hash of this run. Two runs with the same seed must produce the same
     * hash.
     */
    void trace(long value) {
        trace = (trace ^ value) * 0x9E3779B97F4A7C15L;
        trace ^= trace >>> 29;
    }

    void count(String what) {
        count(what, 1);
    }

    void count(String what, long times) {
        counts.merge(what, times, Long::sum);
    }

    TreeMap<String, Long> counts() {
        return counts;
    }

    void afterEvent(Runnable check) {
        afterEvent = check;
    }

    boolean chance(double probability) {
        return random.nextDouble() < probability;
    }

    long between(long from, long until) {
        return random.nextLong(from, until);
    }

    /** Returns a log-uniformly distributed duration in {@code [from, until)}. */
    long logUniform(long from, long until) {
        return (long) (from * Math.pow((double) until / from, random.nextDouble()));
    }

    /** Schedules {@code task} to run after {@code delay} nanoseconds. */
    void at(long delay, String what, Runnable task) {
        queue.add(new Event(now + Math.max(0, delay), number++, what, task));
    }

    /** Returns a timer in virtual time. It supports only one-time tasks without a result. */
    ScheduledExecutorService timer(Executor thread) {
        return new ScheduledThreadPoolExecutor(0) {
            @Override
            public ScheduledFuture<?> schedule(Runnable task, long delay, TimeUnit unit) {
                at(unit.toNanos(delay), "server timer", () -> thread.execute(task));
                return null;
            }
        };
    }

    /** Records an invariant violation. The run fails even if the returned error is swallowed. */
    AssertionError violation(String what) {
        AssertionError error = new AssertionError(what + ", at " + now / MICRO + " us");
        if (violation == null) {
            violation = error;
        }
        return violation;
    }

    void check(boolean holds, String what) {
        if (!holds) {
            throw violation(what);
        }
    }

    /** Like {@link #check(boolean, String)}, but builds the message only on failure. */
    void check(boolean holds, Supplier<String> what) {
        if (!holds) {
            throw violation(what.get());
        }
    }

    void throwViolation() {
        if (violation != null) {
            throw violation;
        }
    }

    boolean mayBlock() {
        return depth < DEPTH_MAX;
    }

    /** Runs the events of the next {@code nanos} nanoseconds. */
    void runFor(long nanos) {
        long end = now + nanos;
        depth++;
        try {
            while (!queue.isEmpty() && queue.peek().time <= end) {
                step();
            }
            now = Math.max(now, end);
        } finally {
            depth--;
        }
    }

    private void step() {
        Event event = queue.poll();
        now = Math.max(now, event.time);
        events++;
        trace(now ^ event.what.hashCode());
        event.task.run();
        afterEvent.run();
        throwViolation();
    }
}
