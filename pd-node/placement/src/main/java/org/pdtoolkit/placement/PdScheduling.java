package org.pdtoolkit.placement;

import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.pdtoolkit.schedule.Scheduling;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.region.RegionReads;

/**
 * The cluster of stores as it runs on the PD leader: what is stored of it, what stores report, and
 * what is scheduled.
 *
 * <p>Its state belongs to one thread, "regions", to which functions are handed. They must be short
 * and must not wait. What they throw fails the caller's future and nothing else, so they check
 * first and change afterwards. Thread: any; never blocks. Futures complete on "regions".
 */
public interface PdScheduling {
    /**
     * Answers from the state of the cluster, or changes what is not stored. Fails with NOT_LEADER
     * or NOT_BOOTSTRAPPED.
     */
    <T> CompletableFuture<T> ask(Function<Scheduling, T> question);

    /**
     * Changes what is stored. {@code decision} looks at the state and says what to write; the state
     * follows when that is durable, and then the caller has its answer. One change at a time: what
     * a decision has seen still holds when its writes come true.
     *
     * <p>Fails as {@link #ask} does, with NOT_LEADER_ANYMORE if another member has taken over, and
     * with STORE when the outcome is unknown.
     */
    <T> CompletableFuture<T> change(Function<Scheduling, Change<T>> decision);

    /** What is stored of the cluster; nothing while it does not run here. */
    Records records();

    /** The regions as they are known now, on followers too. */
    RegionReads regions();

    /** Hands in what a store reports of a region; see {@link #whenRoom}. */
    void report(Region region);

    /**
     * Runs {@code next} when another report may come: at once, or later on another thread if more
     * came than could be dealt with.
     */
    void whenRoom(Runnable next);
}
