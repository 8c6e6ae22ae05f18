package org.pdtoolkit.cluster.operator;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.Predicate;
import org.pdtoolkit.placement.PdScheduling;
import org.pdtoolkit.placement.PlacementError;
import org.pdtoolkit.placement.PlacementException;
import org.pdtoolkit.schedule.Scheduling;
import org.pdtoolkit.wire.ApiException;
import org.pdtoolkit.wire.ErrorCatalogue;

/**
 * Runs requests that need several scheduling steps, such as splits and scatters. Runs one step of
 * each request every 100 ms, until it completes or times out, or this member loses leadership.
 *
 * <p>Thread-safe; no method blocks.
 */
public final class MultiStepRunner {
    /**
     * The maximum total number of keys and regions in all running requests. A single request above
     * this limit is admitted only if no other request is running.
     */
    static final int ITEMS_MAX = 262_144;

    /**
     * The minimum size that a request counts towards {@link #ITEMS_MAX}. This minimum limits the
     * number of concurrent requests to 4,096.
     */
    static final int ITEMS_MIN = 64;

    /** After this timeout a request completes with its partial result. */
    static final long TIMEOUT_MILLIS = 600_000;

    private static final int STEP_INTERVAL_MILLIS = 100;

    private final PdScheduling cluster;
    private final ScheduledExecutorService timer;
    private final AtomicLong items = new AtomicLong();

    public MultiStepRunner(PdScheduling cluster, ScheduledExecutorService timer) {
        this.cluster = cluster;
        this.timer = timer;
    }

    /**
     * Runs a request. The future fails with an {@link ApiException} if too many requests are
     * running.
     *
     * @param size the number of keys or regions in the request
     * @param begin creates the request; runs on the "regions" thread
     * @param work performs one step on the same thread; returns true when the request is done
     */
    public <R> CompletableFuture<R> run(
            int size, Function<Scheduling, R> begin, Predicate<R> work) {
        long weight = Math.max(ITEMS_MIN, size);
        long before = items.getAndAdd(weight);
        Run<R> run = new Run<>(begin, work);
        if (before > 0 && before + weight > ITEMS_MAX) {
            run.result.completeExceptionally(new ApiException(ErrorCatalogue.RATE_LIMIT));
        } else {
            run.step();
        }
        return run.result.whenComplete((request, failure) -> items.addAndGet(-weight));
    }

    private final class Run<R> {
        private final CompletableFuture<R> result = new CompletableFuture<>();
        private final Function<Scheduling, R> begin;
        private final Predicate<R> work;
        private Scheduling term;
        private R request;
        private long deadline;

        Run(Function<Scheduling, R> begin, Predicate<R> work) {
            this.begin = begin;
            this.work = work;
        }

        void step() {
            var unused = cluster.query(this::isDoneAfterStep).whenComplete(this::afterStep);
        }

        private boolean isDoneAfterStep(Scheduling state) {
            if (term == null) {
                term = state;
                deadline = state.cluster().now() + TIMEOUT_MILLIS;
                request = begin.apply(state);
            } else if (state != term) {
                throw new PlacementException(
                        PlacementError.NOT_LEADER_ANYMORE,
                        "the PD leader changed while the request was running");
            }
            return work.test(request) || state.cluster().now() >= deadline;
        }

        private void afterStep(Boolean done, Throwable failure) {
            if (failure != null) {
                result.completeExceptionally(failure);
            } else if (done) {
                result.complete(request);
            } else {
                try {
                    var unused =
                            timer.schedule(this::step, STEP_INTERVAL_MILLIS, TimeUnit.MILLISECONDS);
                } catch (RejectedExecutionException stopping) {
                    result.completeExceptionally(
                            new PlacementException(
                                    PlacementError.NOT_LEADER_ANYMORE,
                                    "the node is shutting down"));
                }
            }
        }
    }
}
