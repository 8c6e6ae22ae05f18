package org.pdtoolkit.placement.driver;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.pdtoolkit.kv.KvException;
import org.pdtoolkit.kv.Op;
import org.pdtoolkit.kv.OpResult;
import org.pdtoolkit.kv.ReplicatedKv;
import org.pdtoolkit.placement.PlacementError;
import org.pdtoolkit.placement.PlacementException;
import org.pdtoolkit.placement.election.Term;

/** Thread-safe access to the KV store that converts failures to {@link PlacementException}. */
final class LeaderKv {
    private final ReplicatedKv kv;

    LeaderKv(ReplicatedKv kv) {
        this.kv = kv;
    }

    CompletableFuture<OpResult.Range> read(Op.Range range) {
        return kv.range(range).exceptionallyCompose(LeaderKv::failed);
    }

    /** Executes {@code txn} nested in a transaction that checks the leader key of {@code term}. */
    CompletableFuture<OpResult.Txn> write(Term term, Op.Txn txn) {
        try {
            kv.requireSpace(txn);
        } catch (KvException full) {
            return failed(full);
        }
        return kv.txn(Op.Txn.when(term.guard(), List.of(txn)))
                .exceptionallyCompose(LeaderKv::failed)
                .thenApply(
                        result -> {
                            if (!result.succeeded()) {
                                throw new PlacementException(
                                        PlacementError.NOT_LEADER_ANYMORE,
                                        "this member is no longer the leader");
                            }
                            return (OpResult.Txn) result.responses().get(0);
                        });
    }

    private static <T> CompletableFuture<T> failed(Throwable failure) {
        Throwable cause = KvException.unwrapped(failure);
        return CompletableFuture.failedFuture(
                new PlacementException(
                        PlacementError.STORE, String.valueOf(cause.getMessage()), cause));
    }
}
