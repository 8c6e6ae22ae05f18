package org.pdtoolkit.placement.sim;

import java.util.PriorityQueue;
import java.util.SplittableRandom;

/** The simulation's virtual clock, event queue and random generator. */
public final class World {
    public static final long MILLI = 1_000_000L;
    public static final long SECOND = 1_000 * MILLI;

    private record Event(long atNanos, long order, Runnable task) implements Comparable<Event> {
        @Override
        public int compareTo(Event other) {
            return atNanos == other.atNanos
                    ? Long.compare(order, other.order)
                    : Long.compare(atNanos, other.atNanos);
        }
    }

    public final SplittableRandom random;
    private final PriorityQueue<Event> queue = new PriorityQueue<>();
    private long nowNanos;
    private long order;
    private int depth;
    private Runnable afterEach = () -> {};

    public World(long seed) {
        random = new SplittableRandom(seed);
    }

    /** Returns the true time, from which the members' clocks may deviate. */
    public long now() {
        return nowNanos;
    }

    /**
     * Returns how many {@link #runFor} calls are nested, which equals the number of simulated
     * threads that are stalled in a call.
     */
    public int depth() {
        return depth;
    }

    /** Runs {@code check} after every event. */
    public void afterEach(Runnable check) {
        afterEach = check;
    }

    public void at(long delayNanos, Runnable task) {
        queue.add(new Event(nowNanos + delayNanos, order++, task));
    }

    /** Returns a random duration from {@code least} up to {@code bound}, in nanoseconds. */
    public long between(long least, long bound) {
        return random.nextLong(least, bound);
    }

    public boolean chance(double probability) {
        return probability > 0 && random.nextDouble() < probability;
    }

    /** Runs the events due in the next {@code nanos}. May be called from within an event. */
    public void runFor(long nanos) {
        long until = nowNanos + nanos;
        depth++;
        while (!queue.isEmpty() && queue.peek().atNanos() <= until) {
            Event next = queue.poll();
            nowNanos = Math.max(nowNanos, next.atNanos());
            next.task().run();
            afterEach.run();
        }
        nowNanos = Math.max(nowNanos, until);
        depth--;
    }
}
