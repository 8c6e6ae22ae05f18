package org.pdtoolkit.kv;

import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongConsumer;
import org.pdtoolkit.bytes.Bytes;

/**
 * Extends the replicated store with the remaining operations of the etcd client API.
 *
 * <p>Unlike with plain {@link ReplicatedKv}, a write waits for a leader. It never fails with
 * NO_LEADER, and fails with NOT_PROPOSED if no leader is elected before the timeout.
 */
public interface EtcdKv extends ReplicatedKv {
    /**
     * Returns an {@code EtcdKv} that makes its requests with the credentials of {@code client},
     * with permission and quota checks. Every call may then also fail with USER_EMPTY,
     * INVALID_AUTH_TOKEN, AUTH_OLD_REVISION, PERMISSION_DENIED or NO_SPACE; {@link #watch} throws
     * these errors directly.
     */
    EtcdKv as(Identity client);

    /**
     * Checks that the client may watch the range, as {@link #watch} does. The permission is not
     * rechecked while a watch is open.
     *
     * @throws KvException USER_EMPTY, INVALID_AUTH_TOKEN, AUTH_OLD_REVISION, PERMISSION_DENIED
     */
    void requireWatch(KeyRange range);

    /**
     * Completes on the apply thread once all entries committed before this call are applied
     * locally, so that a local read is linearizable. Fails with TIMEOUT.
     */
    CompletableFuture<Void> barrier();

    /** Returns the current revision of the locally applied state. */
    long revision();

    /**
     * Compacts the history below {@code revision}.
     *
     * @param physical whether to wait until this member has deleted the old records
     * @return the current revision; fails with COMPACTED or FUTURE_REVISION
     */
    CompletableFuture<Long> compact(long revision, boolean physical);

    /**
     * The status of a lease.
     *
     * @param ttl remaining TTL in whole seconds, or -1 if the lease does not exist
     * @param grantedTtl granted TTL in seconds, or 0 if the lease does not exist
     * @param keys the attached keys; empty unless requested
     */
    record LeaseStatus(long id, long ttl, long grantedTtl, List<Bytes> keys) {
        public LeaseStatus {
            keys = List.copyOf(keys);
        }
    }

    /** Returns a lease's remaining TTL. Only the leader tracks it; others fail with NOT_LEADER. */
    CompletableFuture<LeaseStatus> leaseTimeToLive(long id, boolean withKeys);

    /** Returns the lease ids in the locally applied state. The leader sorts them by expiry. */
    List<Long> leases();

    /**
     * Requests a watch progress notification. The callback {@code then} receives a revision, at
     * least the current one, up to which all the given watches have received every event. The
     * callback receives 0 instead if any watch is catching up, starts at a future revision, or is
     * closed. It runs on the "watch" thread, in order with the events.
     */
    void watchProgress(Collection<? extends Watch> watches, LongConsumer then);
}
