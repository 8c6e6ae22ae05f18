package org.pdtoolkit.placement.election;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.pdtoolkit.kv.Compare;
import org.pdtoolkit.kv.KvException;
import org.pdtoolkit.kv.Op;
import org.pdtoolkit.kv.OpResult;
import org.pdtoolkit.kv.ReplicatedKv;
import org.pdtoolkit.placement.PlacementError;
import org.pdtoolkit.placement.PlacementException;

/**
 * The write path for all state that only the PD leader may change. Makes every transaction
 * conditional on the leader key of one {@link LeaderTerm}, so that a delayed write of a former
 * leader has no effect.
 *
 * <p>Most code uses it through {@code PdKv.write}, or through {@code PdScheduling.change} for
 * cached records. A {@link LeaderService} that writes before the leader serves creates its own
 * writer.
 *
 * <p>Thread-safe and non-blocking.
 */
public final class LeaderWriter {
    private final ReplicatedKv kv;
    private final List<Compare> guard;

    public LeaderWriter(ReplicatedKv kv, LeaderTerm term) {
        this(kv, term.guard());
    }

    /**
     * Creates a writer that adds the given compares to every transaction, for tests that run no
     * election.
     */
    public LeaderWriter(ReplicatedKv kv, List<Compare> guard) {
        this.kv = kv;
        this.guard = List.copyOf(guard);
    }

    /**
     * Checks the quota and executes {@code txn} if this member still holds the leader key.
     *
     * @return the result of {@code txn}, whose own compares may have failed. Fails with
     *     NOT_LEADER_ANYMORE if the leadership has ended, or with STORE.
     */
    public CompletableFuture<OpResult.Txn> write(Op.Txn txn) {
        try {
            kv.requireSpace(txn);
        } catch (KvException full) {
            return CompletableFuture.failedFuture(PlacementException.ofStore(full));
        }
        return commit(List.of(), List.of(txn))
                .thenApply(result -> (OpResult.Txn) result.responses().get(0));
    }

    /**
     * Executes {@code writes} if this member still holds the leader key, regardless of the quota.
     * For writes without which a leader cannot serve, and for callers that have checked the quota
     * themselves.
     *
     * @param fence additional compares, whose failure is treated as a loss of leadership
     * @return a future that fails with NOT_LEADER_ANYMORE if a compare failed, or with STORE
     */
    public CompletableFuture<OpResult.Txn> commit(List<Compare> fence, List<Op> writes) {
        return txn(Op.Txn.when(fence, writes))
                .handle((result, failure) -> {
                    if (failure != null) {
                        throw PlacementException.ofStore(failure);
                    }
                    if (!result.succeeded()) {
                        throw steppedDown();
                    }
                    return result;
                });
    }

    /**
     * Executes {@code txn} with the leader key checks added to its compares, and returns the KV
     * store's result unchanged. For callers that inspect the failure branch or retry on their own.
     */
    CompletableFuture<OpResult.Txn> txn(Op.Txn txn) {
        List<Compare> compares = new ArrayList<>(guard);
        compares.addAll(txn.compares());
        return kv.txn(new Op.Txn(compares, txn.success(), txn.failure()));
    }

    /** Returns the exception for a request during which this member stopped being PD leader. */
    public static PlacementException steppedDown() {
        return new PlacementException(
                PlacementError.NOT_LEADER_ANYMORE,
                "this member stepped down as leader during the request");
    }
}
