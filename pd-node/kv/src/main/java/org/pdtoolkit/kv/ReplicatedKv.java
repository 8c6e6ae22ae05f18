package org.pdtoolkit.kv;

import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * The replicated KV store, through which all layers above Raft access data.
 *
 * <p>Every future completes exactly once, with the result or with a {@link KvException}. Writes are
 * linearizable, and so are reads unless marked serializable. Thread-safe and non-blocking. Futures
 * complete on the apply thread unless the implementation documents otherwise.
 */
public interface ReplicatedKv {
    CompletableFuture<OpResult.Range> range(Op.Range range);

    /** Reads several ranges at one revision, in a read-only transaction. */
    default CompletableFuture<OpResult.Txn> ranges(List<Op.Range> ranges) {
        return txn(Op.Txn.when(List.of(), List.<Op>copyOf(ranges)));
    }

    CompletableFuture<OpResult.Put> put(Op.Put put);

    CompletableFuture<OpResult.Delete> delete(Op.Delete delete);

    CompletableFuture<OpResult.Txn> txn(Op.Txn txn);

    /**
     * Returns a {@code ReplicatedKv} whose writes succeed only if this member is leader in the Raft
     * term {@code term}, and otherwise fail with NOT_LEADER. Writes may be submitted while the
     * member is still a {@linkplain Consensus#candidacy candidate}; they are appended as soon as it
     * wins. An implementation without Raft terms returns itself.
     */
    default ReplicatedKv asLeaderOf(long term) {
        return this;
    }

    /**
     * Returns a client of the same store with a larger request size limit, for large metadata that
     * PD stores as a single value. An implementation without a limit returns itself.
     */
    default ReplicatedKv allowingRequestBytes(int bytesMax) {
        return this;
    }

    /**
     * Checks that the storage quota allows a write that PD is about to make for a client. PD leader
     * elections, timestamps and id allocation skip this check. A store that is over its quota still
     * accepts deletions, and accepts small updates of existing keys until a space reserve is used
     * up.
     *
     * @throws KvException NO_SPACE if the write must not be made
     */
    default void requireSpace(Op write) {}

    /**
     * Advances the store to {@code revision} and compacts all history before it, so that every
     * watch from an earlier revision ends with {@link WatchListener#onCompacted}. Does nothing if
     * the store has reached that revision.
     *
     * @return the current revision. Fails if this client is a view that cannot skip revisions.
     */
    default CompletableFuture<Long> skipRevisions(long revision) {
        return CompletableFuture.failedFuture(
                new UnsupportedOperationException(getClass().getName() + " cannot skip revisions"));
    }

    /** Result of a lease call. {@code ttl} is the effective TTL in seconds. */
    record Lease(long id, long ttl, long revision) {}

    /**
     * Grants a lease.
     *
     * @param id the lease id, or 0 to generate one
     * @param ttl the TTL in seconds; raised to the store's minimum if lower
     */
    CompletableFuture<Lease> leaseGrant(long id, long ttl);

    /** Deletes the lease and its keys. */
    CompletableFuture<Lease> leaseRevoke(long id);

    /** Renews a lease. A {@code ttl} of 0 in the result means that the lease does not exist. */
    CompletableFuture<Lease> leaseKeepAlive(long id);

    /** An open watch. */
    interface Watch {
        /**
         * Cancels the watch. Idempotent. A callback already running on another thread still
         * completes.
         */
        void cancel();

        /** Resumes a watch that was paused because its listener was not ready. */
        default void resume() {}
    }

    /**
     * Opens a watch on the locally applied state. The listener runs on the watch thread, possibly
     * before this method returns. A start revision that is negative or below the compact revision
     * results in {@link WatchListener#onCompacted}.
     */
    Watch watch(WatchRequest request, WatchListener listener);
}
