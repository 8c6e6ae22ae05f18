package org.pdtoolkit.placement.election;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.kv.Compare;
import org.pdtoolkit.kv.KvError;
import org.pdtoolkit.kv.KvException;
import org.pdtoolkit.kv.Op;
import org.pdtoolkit.kv.OpResult;
import org.pdtoolkit.kv.ReplicatedKv;
import org.pdtoolkit.kv.StoreSnapshot;
import org.pdtoolkit.kv.WatchListener;
import org.pdtoolkit.kv.WatchRequest;
import org.pdtoolkit.placement.OwnerExecutor;
import org.pdtoolkit.placement.PlacementException;

/**
 * Wraps the replicated KV store so that all callbacks run on the thread of an {@link
 * OwnerExecutor}.
 *
 * <p>A callback receives (result, {@code null}) or ({@code null}, error). Use only on that
 * executor's thread.
 */
public final class OwnerThreadKv {
    private final ReplicatedKv kv;
    private final OwnerExecutor owner;

    public OwnerThreadKv(ReplicatedKv kv, OwnerExecutor owner) {
        this.kv = kv;
        this.owner = owner;
    }

    /** Writes without a callback, and so from any thread. A failure is not reported. */
    public void putAndForget(Op.Put put) {
        CompletableFuture<?> unused = kv.put(put);
    }

    /**
     * Returns a client whose writes succeed only if this member is leader in the given Raft term;
     * see {@link ReplicatedKv#asLeaderOf}.
     */
    OwnerThreadKv asLeaderOf(long term) {
        return new OwnerThreadKv(kv.asLeaderOf(term), owner);
    }

    /** Reads one key with a linearizable read. */
    public void read(Bytes key, BiConsumer<OpResult.Range, KvException> then) {
        deliver(kv.range(Op.Range.of(key)), then);
    }

    /**
     * Reads one key from the local store. Equivalent to {@link #read} if all relevant writes are
     * known to be applied locally: just after this member became Raft leader, or after its own
     * write that excludes other writers.
     */
    public void readLocal(Bytes key, BiConsumer<OpResult.Range, KvException> then) {
        deliver(kv.range(Op.Range.of(key).asSerializable()), then);
    }

    /**
     * Returns a reader of this member's copy of the store, which may be stale; see {@link
     * #readLocal}.
     */
    public StoreSnapshot local() {
        return new StoreSnapshot(
                range ->
                        kv.txn(Op.Txn.when(List.of(), List.of(range)))
                                .thenApply(result -> (OpResult.Range) result.responses().get(0)),
                0);
    }

    public void range(Op.Range range, BiConsumer<OpResult.Range, KvException> then) {
        deliver(kv.range(range), then);
    }

    public void txn(Op.Txn txn, BiConsumer<OpResult.Txn, KvException> then) {
        deliver(kv.txn(txn), then);
    }

    /** Executes {@code success} if every compare is true, otherwise {@code failure}. */
    public void txn(
            List<Compare> compares,
            List<Op> success,
            List<Op> failure,
            BiConsumer<OpResult.Txn, KvException> then) {
        txn(new Op.Txn(compares, success, failure), then);
    }

    /**
     * Executes {@code success} if {@code term} still holds the leader key and every compare is
     * true, otherwise {@code failure}.
     */
    public void txn(
            LeaderTerm term,
            List<Compare> compares,
            List<Op> success,
            List<Op> failure,
            BiConsumer<OpResult.Txn, KvException> then) {
        deliver(new LeaderWriter(kv, term).txn(new Op.Txn(compares, success, failure)), then);
    }

    /**
     * Executes the writes if this member still holds the leader key; see {@link
     * LeaderWriter#commit}. The callback receives {@code null} on success, or the failure.
     */
    public void commit(
            LeaderTerm term,
            List<Compare> fence,
            List<Op> writes,
            Consumer<PlacementException> then) {
        CompletableFuture<?> unused =
                new LeaderWriter(kv, term)
                        .commit(fence, writes)
                        .whenComplete((result, failure) -> {
                            PlacementException error =
                                    failure == null
                                            ? null
                                            : (PlacementException) KvException.unwrapped(failure);
                            owner.execute(() -> then.accept(error));
                        });
    }

    /**
     * Checks writes made for a client against the quota; see {@link ReplicatedKv#requireSpace}.
     *
     * @throws PlacementException with code STORE if the KV store is full
     */
    public void requireSpace(List<Op> writes) {
        try {
            kv.requireSpace(Op.Txn.when(List.of(), writes));
        } catch (KvException full) {
            throw PlacementException.ofStore(full);
        }
    }

    public void leaseGrant(long seconds, BiConsumer<ReplicatedKv.Lease, KvException> then) {
        deliver(kv.leaseGrant(0, seconds), then);
    }

    /**
     * Grants a lease with a given unused id, so that the caller can use the id before the response
     * arrives.
     */
    public void leaseGrant(
            long id, long seconds, BiConsumer<ReplicatedKv.Lease, KvException> then) {
        deliver(kv.leaseGrant(id, seconds), then);
    }

    public void leaseKeepAlive(long lease, BiConsumer<ReplicatedKv.Lease, KvException> then) {
        deliver(kv.leaseKeepAlive(lease), then);
    }

    public void leaseRevoke(long lease, BiConsumer<ReplicatedKv.Lease, KvException> then) {
        deliver(kv.leaseRevoke(lease), then);
    }

    /**
     * Opens a watch whose callbacks run on the executor's thread. Callbacks may still run after the
     * watch is cancelled.
     */
    public ReplicatedKv.Watch watch(WatchRequest request, WatchListener listener) {
        return kv.watch(
                request,
                new WatchListener() {
                    @Override
                    public void onEvents(long revision, List<Event> events) {
                        owner.execute(() -> listener.onEvents(revision, events));
                    }

                    @Override
                    public void onCompacted(long compactRevision) {
                        owner.execute(() -> listener.onCompacted(compactRevision));
                    }
                });
    }

    /** Passes the result of {@code call} to {@code then} on the executor's thread. */
    public <T> void deliver(CompletableFuture<T> call, BiConsumer<T, KvException> then) {
        // Ignore the derived future: if the callback throws, it does so on the executor's thread,
        // which handles the exception.
        var unused =
                call.whenComplete((result, failure) ->
                        owner.execute(() -> then.accept(result, toKvException(failure))));
    }

    private static KvException toKvException(Throwable failure) {
        if (failure == null) {
            return null;
        }
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof KvException refusal) {
                return refusal;
            }
        }
        // The KV store should only fail with KvException. Treat any other failure as an unknown
        // outcome.
        return new KvException(KvError.STOPPED, failure.toString());
    }
}
