package org.pdtoolkit.server.observe;

import java.util.concurrent.CompletableFuture;
import org.pdtoolkit.kv.Op;
import org.pdtoolkit.kv.OpResult;
import org.pdtoolkit.kv.ReplicatedKv;
import org.pdtoolkit.kv.WatchListener;
import org.pdtoolkit.kv.WatchRequest;
import org.pdtoolkit.net.observe.Histogram;
import org.pdtoolkit.net.observe.Histograms;
import org.pdtoolkit.net.observe.MetricRegistry;

/**
 * Wraps the replicated store to time PD's own transactions, for PD's dashboards. Transactions from
 * etcd clients do not pass through it.
 *
 * <p>Thread-safe.
 */
public final class MeasuredKv implements ReplicatedKv {
    /**
     * The upper bound of the first histogram bucket. As in PD, the buckets range from 1 ms to 65 s.
     */
    private static final long FIRST_NANOS = 1_000_000;

    private static final int BOUNDS = 17;

    private final ReplicatedKv kv;
    private final Histogram successes;
    private final Histogram failures;

    private MeasuredKv(ReplicatedKv kv, Histogram successes, Histogram failures) {
        this.kv = kv;
        this.successes = successes;
        this.failures = failures;
    }

    public MeasuredKv(ReplicatedKv kv, MetricRegistry metrics) {
        this.kv = kv;
        Histograms durations =
                new Histograms(() -> Histogram.ofDurations(FIRST_NANOS, BOUNDS), "result");
        successes = durations.of("success");
        failures = durations.of("failed");
        metrics.histograms(
                "pd_txn_handle_txns_duration_seconds",
                "Duration of PD's own transactions on the replicated store.",
                durations);
    }

    @Override
    public ReplicatedKv asLeaderOf(long term) {
        return new MeasuredKv(kv.asLeaderOf(term), successes, failures);
    }

    @Override
    public ReplicatedKv allowingRequestBytes(int bytesMax) {
        return new MeasuredKv(kv.allowingRequestBytes(bytesMax), successes, failures);
    }

    @Override
    public CompletableFuture<OpResult.Txn> txn(Op.Txn txn) {
        long begin = System.nanoTime();
        CompletableFuture<OpResult.Txn> response = kv.txn(txn);
        var unused =
                response.whenComplete((result, failure) ->
                        (failure == null ? successes : failures).record(System.nanoTime() - begin));
        return response;
    }

    @Override
    public void requireSpace(Op write) {
        kv.requireSpace(write);
    }

    @Override
    public CompletableFuture<OpResult.Range> range(Op.Range range) {
        return kv.range(range);
    }

    @Override
    public CompletableFuture<OpResult.Put> put(Op.Put put) {
        return kv.put(put);
    }

    @Override
    public CompletableFuture<OpResult.Delete> delete(Op.Delete delete) {
        return kv.delete(delete);
    }

    @Override
    public CompletableFuture<Long> skipRevisions(long revision) {
        return kv.skipRevisions(revision);
    }

    @Override
    public CompletableFuture<Lease> leaseGrant(long id, long ttl) {
        return kv.leaseGrant(id, ttl);
    }

    @Override
    public CompletableFuture<Lease> leaseRevoke(long id) {
        return kv.leaseRevoke(id);
    }

    @Override
    public CompletableFuture<Lease> leaseKeepAlive(long id) {
        return kv.leaseKeepAlive(id);
    }

    @Override
    public Watch watch(WatchRequest request, WatchListener listener) {
        return kv.watch(request, listener);
    }
}
