package org.pdtoolkit.placement.cluster;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.pdtoolkit.schedule.region.Region;

/**
 * Region reports on their way from the network to the owner of the cluster, in order. A caller that
 * brings them asks for room before the next one, which bounds them without losing any: all stores
 * report at once to a new leader, and a region lost then would be unknown for a minute.
 *
 * <p>When the owner has not caught up for a long time, waiting is no answer: stores would fall ever
 * further behind, and splits and new leaders with them. Room is then made by shedding the oldest
 * routine reports, which tell only size and load of a region.
 *
 * <p>Thread: any; the monitor is held for microseconds, while shedding for a millisecond.
 */
final class ReportQueue {
    /**
     * Some ten milliseconds of work. Those who wait go on all at once and bring the rest of it, on
     * network loops that timestamps pass too: so it must not be much more.
     */
    static final int FULL = 4_096;

    static final int TAKEN_AT_ONCE_MAX = 512;

    /** Longer than a million reports take, and short beside the minute between two of a region. */
    static final long OVERLOAD_NANOS = 10_000_000_000L;

    private final LongSupplier nanos;
    private final Predicate<Region> routine;
    private final ArrayDeque<Region> waiting = new ArrayDeque<>();

    /** Whether somebody is about to take. */
    private boolean announced;

    /** When the owner had caught up last. */
    private long announcedNanos;

    private long shed;

    /** Who waits for room. */
    private List<Runnable> held = new ArrayList<>();

    /**
     * @param nanos a monotonic clock
     * @param routine whether a report may be shed; asked under overload only
     */
    ReportQueue(LongSupplier nanos, Predicate<Region> routine) {
        this.nanos = nanos;
        this.routine = routine;
    }

    /**
     * @return true when the caller has to see to it that somebody takes
     */
    synchronized boolean add(Region region) {
        waiting.add(region);
        if (announced) {
            return false;
        }
        announced = true;
        announcedNanos = nanos.getAsLong();
        return true;
    }

    /** Runs {@code next} when there is room for another report: as a rule at once. */
    void whenRoom(Runnable next) {
        synchronized (this) {
            if (waiting.size() >= FULL && nanos.getAsLong() - announcedNanos >= OVERLOAD_NANOS) {
                shedOldest();
            }
            if (waiting.size() >= FULL) {
                held.add(next);
                return;
            }
        }
        next.run();
    }

    /** Drops the routine ones of the older half. */
    private void shedOldest() {
        ArrayDeque<Region> kept = new ArrayDeque<>();
        for (int i = 0; i < FULL / 2; i++) {
            Region oldest = waiting.remove();
            if (routine.test(oldest)) {
                shed++;
            } else {
                kept.push(oldest);
            }
        }
        kept.forEach(waiting::push);
    }

    synchronized List<Region> take() {
        int count = Math.min(waiting.size(), TAKEN_AT_ONCE_MAX);
        List<Region> some = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            some.add(waiting.remove());
        }
        return some;
    }

    /** To be called when what was taken is dealt with; true when there is more to take. */
    synchronized boolean taken() {
        announced = !waiting.isEmpty();
        return announced;
    }

    synchronized int waiting() {
        return waiting.size();
    }

    synchronized long shed() {
        return shed;
    }

    /** Lets those go on who wait for room, if there is enough for many reports. */
    void release() {
        List<Runnable> released;
        synchronized (this) {
            if (held.isEmpty() || waiting.size() > FULL / 2) {
                return;
            }
            released = held;
            held = new ArrayList<>();
        }
        released.forEach(Runnable::run);
    }
}
