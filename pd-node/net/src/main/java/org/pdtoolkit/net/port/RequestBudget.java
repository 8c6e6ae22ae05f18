package org.pdtoolkit.net.port;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.pdtoolkit.net.work.BackgroundPool;

/**
 * Bounds the memory that large requests use, individually and in total, and keeps them off the
 * event loops. LIMITS.md states the limits for users.
 *
 * <p>A request uses memory in two stages. While it arrives and waits, its bytes are buffered off
 * the heap, and it is rejected if the buffers are full. Then its JSON or protobuf values are
 * counted, without building objects, to estimate its parsed size. The request is admitted once that
 * estimate fits into the heap budget. A request that fits overtakes larger waiting ones.
 *
 * <p>Thread-safe and non-blocking.
 */
final class RequestBudget {
    /**
     * A request with at most this many bytes and {@link #SMALL_VALUES} values is parsed on its
     * event loop and not charged to the budget.
     */
    static final int SMALL_BYTES = PortLimits.SMALL_REQUEST_BYTES;

    static final int SMALL_VALUES = 512;

    /**
     * Requests up to this size are known to be small without counting their values, because each
     * encoded value takes at least two bytes.
     */
    static final int UNCOUNTED_BYTES = 2 * SMALL_VALUES;

    /**
     * Estimated heap bytes per byte of a request, for its copy, the parser's buffers and the parsed
     * strings.
     */
    static final int BYTE_COST = 5;

    /** Estimated heap bytes per parsed value: an object and its slot in a list or map. */
    private static final int VALUE_COST = 80;

    private static final int THREADS = 2;
    private static final int MIB = 1 << 20;

    /** The single budget that all ports of this process use, because they share one heap. */
    static final RequestBudget PROCESS =
            new RequestBudget(
                    Runtime.getRuntime().maxMemory(),
                    Duration.ofSeconds(20),
                    // The queue needs no limit: the connection and stream limits already bound it.
                    new BackgroundPool("large-request", THREADS, Integer.MAX_VALUE).executor());

    private final long bufferedMax;
    private final long requestCostMax;
    private final Duration waitMax;
    private final Executor workers;
    private final AtomicLong buffered = new AtomicLong();

    /**
     * The requests that are waiting for memory. Guarded by {@code this}, as is {@link #available}.
     */
    private final Set<Permit> waiting = new LinkedHashSet<>();

    private long available;

    RequestBudget(long heapBytes, Duration waitMax, Executor workers) {
        this.bufferedMax = heapBytes / 4;
        this.requestCostMax = heapBytes / 3;
        // Let all requests together use 3/8 of the heap. That is more than the 1/3 allowed for a
        // single request, so store heartbeats still fit while the largest request is processed.
        this.available = heapBytes / 8 * 3;
        this.waitMax = waitMax;
        this.workers = workers;
    }

    /** Returns whether a request is parsed on its event loop, without being charged. */
    static boolean isSmall(int bytes, LongSupplier values) {
        return bytes <= UNCOUNTED_BYTES
                || bytes <= SMALL_BYTES && values.getAsLong() <= SMALL_VALUES;
    }

    /** Returns the size of the largest request that can be admitted. */
    long requestBytesMax() {
        return requestCostMax / BYTE_COST;
    }

    Executor workers() {
        return workers;
    }

    /** Returns an empty reservation for the bytes of one request. */
    Buffer buffer() {
        return new Buffer();
    }

    /** Accounts for the buffered bytes of one request. Not thread-safe. */
    final class Buffer {
        private long reserved;

        /**
         * Changes the reservation to {@code size} bytes. If there is no room, releases the
         * reservation and returns false.
         */
        boolean resize(long size) {
            long growth = Math.max(0, size - SMALL_BYTES) - reserved;
            if (growth == 0) {
                return true;
            }
            reserved += growth;
            if (buffered.addAndGet(growth) > bufferedMax && growth > 0) {
                release();
                return false;
            }
            return true;
        }

        void release() {
            resize(0);
        }
    }

    /**
     * Reserves heap for parsing a request, waiting asynchronously until there is room.
     *
     * @param values counts the request's JSON or protobuf values; runs on a worker
     * @return completes on a worker, or fails with a {@link RequestRefusedException} as its cause
     */
    CompletableFuture<Permit> admit(long bytes, LongSupplier values) {
        return CompletableFuture.supplyAsync(() -> cost(bytes, values.getAsLong()), workers)
                .thenCompose(this::acquire)
                .whenCompleteAsync((permit, failure) -> {}, workers);
    }

    private long cost(long bytes, long values) {
        long cost = bytes * BYTE_COST + values * VALUE_COST;
        if (cost > requestCostMax) {
            throw RequestRefusedException.tooLarge(
                    ("parsing the request (%d bytes, %d values) would need about %d MiB"
                                    + " of memory; the limit is %d MiB, a third of the heap."
                                    + " Split the"
                                    + " request or raise -Xmx")
                            .formatted(bytes, values, cost / MIB + 1, requestCostMax / MIB));
        }
        return cost;
    }

    private CompletableFuture<Permit> acquire(long cost) {
        Permit permit = new Permit(cost);
        synchronized (this) {
            if (cost <= available) {
                available -= cost;
                return CompletableFuture.completedFuture(permit);
            }
            waiting.add(permit);
        }
        return permit.granted
                .orTimeout(waitMax.toMillis(), TimeUnit.MILLISECONDS)
                .handle((granted, timeout) -> {
                    if (timeout != null && withdraw(permit)) {
                        throw RequestRefusedException.busy();
                    }
                    return permit;
                });
    }

    /** Removes a permit from the waiting set. Returns false if it was granted in the meantime. */
    private synchronized boolean withdraw(Permit permit) {
        return waiting.remove(permit);
    }

    /**
     * Gives {@code cost} bytes back to the budget. Removes and returns the waiting permits that now
     * fit.
     */
    private synchronized List<Permit> refund(long cost) {
        available += cost;
        List<Permit> granted = new ArrayList<>();
        for (Iterator<Permit> all = waiting.iterator(); all.hasNext(); ) {
            Permit next = all.next();
            if (next.cost <= available) {
                available -= next.cost;
                all.remove();
                granted.add(next);
            }
        }
        return granted;
    }

    /** One request's share of the heap. */
    final class Permit {
        private final long cost;
        private final CompletableFuture<Void> granted = new CompletableFuture<>();

        private Permit(long cost) {
            this.cost = cost;
        }

        /** Gives the reserved memory back to the budget. Must be called exactly once. */
        void release() {
            refund(cost).forEach(next -> next.granted.complete(null));
        }
    }
}
