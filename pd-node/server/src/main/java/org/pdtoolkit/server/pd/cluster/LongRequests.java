package org.pdtoolkit.server.pd.cluster;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Predicate;
import org.pdtoolkit.placement.PdScheduling;
import org.pdtoolkit.placement.PlacementError;
import org.pdtoolkit.placement.PlacementException;
import org.pdtoolkit.schedule.Scheduling;

/**
 * Requests that take scheduling more than one look: it goes on with each of them every tenth of a
 * second until it is done, or until this member leads no more.
 *
 * <p>Thread: any; never blocks.
 */
public final class LongRequests {
    private static final int PAUSE_MILLIS = 100;

    private final PdScheduling cluster;
    private final ScheduledExecutorService timer;

    public LongRequests(PdScheduling cluster, ScheduledExecutorService timer) {
        this.cluster = cluster;
        this.timer = timer;
    }

    /** What goes on with whom. */
    private record Work<R>(Scheduling in, R request, boolean done) {}

    /**
     * @param begin makes the request, on "regions"
     * @param work goes on with it there; true when it is done
     * @return the request when it is done
     */
    public <R> CompletableFuture<R> run(Function<Scheduling, R> begin, Predicate<R> work) {
        return cluster.ask(
                        state -> {
                            R request = begin.apply(state);
                            return new Work<>(state, request, work.test(request));
                        })
                .thenCompose(first -> next(first, work));
    }

    private <R> CompletableFuture<R> next(Work<R> last, Predicate<R> work) {
        if (last.done()) {
            return CompletableFuture.completedFuture(last.request());
        }
        return pause().thenCompose(
                        paused ->
                                cluster.ask(
                                        state -> {
                                            if (state != last.in()) {
                                                throw new PlacementException(
                                                        PlacementError.NOT_LEADER_ANYMORE,
                                                        "another term has begun");
                                            }
                                            return new Work<>(
                                                    state,
                                                    last.request(),
                                                    work.test(last.request()));
                                        }))
                .thenCompose(then -> next(then, work));
    }

    private CompletableFuture<Void> pause() {
        CompletableFuture<Void> over = new CompletableFuture<>();
        try {
            timer.schedule(() -> over.complete(null), PAUSE_MILLIS, TimeUnit.MILLISECONDS);
        } catch (RejectedExecutionException stopping) {
            over.completeExceptionally(
                    new PlacementException(PlacementError.NOT_LEADER_ANYMORE, "the node stops"));
        }
        return over;
    }
}
