package org.pdtoolkit.member.loop;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.pdtoolkit.kv.KvError;
import org.pdtoolkit.kv.KvException;

/** Times out pending requests. Thread-safe. */
final class Deadlines {
    private final NodeContext context;

    /**
     * Keyed by a sequence number, so that a simulation expires requests in a reproducible order.
     */
    private final ConcurrentMap<Long, Deadline> deadlines = new ConcurrentHashMap<>();

    private final AtomicLong nextDeadline = new AtomicLong();
    private volatile boolean stopped;

    private record Deadline(long nanos, CompletableFuture<?> future, Supplier<KvError> reason) {}

    Deadlines(NodeContext context) {
        this.context = context;
    }

    /**
     * Fails {@code future} if it is not done within the request timeout.
     *
     * @param reason supplies the error at the time of the timeout
     */
    void watch(CompletableFuture<?> future, Supplier<KvError> reason) {
        long timeout = TimeUnit.MILLISECONDS.toNanos(context.options().requestTimeoutMillis());
        watch(future, timeout, reason);
    }

    /** Fails {@code future} only if the member stops before it is done. */
    void watchForStop(CompletableFuture<?> future) {
        watch(future, Long.MAX_VALUE / 2, () -> KvError.TIMEOUT);
    }

    private void watch(CompletableFuture<?> future, long timeout, Supplier<KvError> reason) {
        long number = nextDeadline.incrementAndGet();
        deadlines.put(number, new Deadline(context.now() + timeout, future, reason));
        future.whenComplete((result, failure) -> deadlines.remove(number));
        if (stopped) {
            future.completeExceptionally(new KvException(KvError.STOPPED));
        }
    }

    /** Fails the requests whose deadline has passed. Called on the timer thread. */
    void expire() {
        long now = context.now();
        for (Deadline deadline : deadlines.values()) {
            if (now - deadline.nanos() >= 0) {
                deadline.future().completeExceptionally(new KvException(deadline.reason().get()));
            }
        }
    }

    /** Fails all pending and future requests with STOPPED. */
    void stop() {
        stopped = true;
        KvException reason = new KvException(KvError.STOPPED);
        deadlines.values().forEach(d -> d.future().completeExceptionally(reason));
    }
}
