package org.pdtoolkit.placement.cluster;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import org.pdtoolkit.schedule.region.Region;

/**
 * Region reports on their way from the network to the owner of the cluster, in order. A caller that
 * brings them asks for room before the next one, which bounds them without losing any: all stores
 * report at once to a new leader, and a region lost then would be unknown for a minute.
 *
 * <p>Thread: any; the monitor is held for a few instructions.
 */
final class ReportQueue {
    /**
     * Some ten milliseconds of work. Those who wait go on all at once and bring the rest of it, on
     * network loops that timestamps pass too: so it must not be much more.
     */
    static final int FULL = 4_096;

    static final int TAKEN_AT_ONCE_MAX = 512;

    private final ArrayDeque<Region> waiting = new ArrayDeque<>();

    /** Whether somebody is about to take. */
    private boolean announced;

    /** Who waits for room. */
    private List<Runnable> held = new ArrayList<>();

    /** True when the caller has to see to it that somebody takes. */
    synchronized boolean add(Region region) {
        waiting.add(region);
        boolean first = !announced;
        announced = true;
        return first;
    }

    synchronized boolean hasRoom() {
        return waiting.size() < FULL;
    }

    /** Runs {@code next} when there is room for another report: as a rule at once. */
    void whenRoom(Runnable next) {
        synchronized (this) {
            if (!hasRoom()) {
                held.add(next);
                return;
            }
        }
        next.run();
    }

    synchronized List<Region> take() {
        int count = Math.min(waiting.size(), TAKEN_AT_ONCE_MAX);
        List<Region> some = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            some.add(waiting.poll());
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
