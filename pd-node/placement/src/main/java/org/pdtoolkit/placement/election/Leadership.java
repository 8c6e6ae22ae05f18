package org.pdtoolkit.placement.election;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.kv.Compare;
import org.pdtoolkit.kv.KvException;
import org.pdtoolkit.kv.Op;
import org.pdtoolkit.kv.OpResult;
import org.pdtoolkit.placement.TimeSource;

/**
 * Lease-based election on a key: campaigns for the key, keeps its lease alive and releases it. Used
 * by the PD leader and by the Local TSO allocators.
 *
 * <p>Not thread-safe; use only on the "cluster" thread.
 */
public final class Leadership {
    private static final long NANOS_PER_SECOND = 1_000_000_000L;

    /** Renewals per lease period. Renewing several times lets the lease survive a lost renewal. */
    private static final int RENEWALS_PER_LEASE = 3;

    private final OwnerThreadKv kv;
    private final TimeSource time;
    private final Bytes key;
    private final Bytes value;
    private final long leaseSeconds;

    /**
     * Result of a campaign: the new {@link LeaderTerm} on success, or {@code null} and the failure
     * reason.
     */
    public record Outcome(LeaderTerm term, String reason) {}

    public Leadership(
            OwnerThreadKv kv, TimeSource time, Bytes key, Bytes value, long leaseSeconds) {
        this.kv = kv;
        this.time = time;
        this.key = key;
        this.value = value;
        this.leaseSeconds = leaseSeconds;
    }

    public long leaseNanos() {
        return leaseSeconds * NANOS_PER_SECOND;
    }

    /** Campaigns with additional conditions, which the transaction that creates the key checks. */
    public void campaign(
            long raftTerm,
            List<Compare> conditions,
            BooleanSupplier wanted,
            Consumer<Outcome> then) {
        // Count the TTL from before the request is sent, so that this member considers the lease
        // expired before the KV store does.
        long sentNanos = time.monotonicNanos();
        kv.leaseGrant(
                leaseSeconds,
                (lease, error) -> {
                    if (error != null) {
                        then.accept(
                                new Outcome(
                                        null, "failed to grant a lease: " + error.getMessage()));
                    } else if (!wanted.getAsBoolean()) {
                        revoke(lease.id());
                        then.accept(new Outcome(null, "the campaign was cancelled"));
                    } else {
                        claim(
                                kv,
                                raftTerm,
                                conditions,
                                Map.of(),
                                lease.id(),
                                deadline(sentNanos, lease.ttl()),
                                then);
                    }
                });
    }

    /**
     * Campaigns without waiting for the lease grant. This is safe because the Raft leader's
     * proposals enter the log in order, and a put whose lease does not exist is rejected.
     *
     * @param ballot a KV client whose writes take effect only in {@code raftTerm}
     * @param leaseId an unused lease id
     * @param conditions the conditions for writing {@code firstValues}
     */
    void campaignAsRaftLeader(
            OwnerThreadKv ballot,
            long raftTerm,
            long leaseId,
            List<Compare> conditions,
            Map<Bytes, Bytes> firstValues,
            Consumer<Outcome> then) {
        long sentNanos = time.monotonicNanos();
        // Ignore the response: if the grant fails, the put fails too.
        ballot.leaseGrant(leaseId, leaseSeconds, (lease, error) -> {});
        long deadlineNanos = deadline(sentNanos, leaseSeconds);
        claim(ballot, raftTerm, conditions, firstValues, leaseId, deadlineNanos, then);
    }

    private void claim(
            OwnerThreadKv ballot,
            long raftTerm,
            List<Compare> conditions,
            Map<Bytes, Bytes> firstValues,
            long lease,
            long deadlineNanos,
            Consumer<Outcome> then) {
        List<Compare> free = new ArrayList<>(conditions);
        free.add(Compare.absent(key));
        List<Op> writes = new ArrayList<>();
        writes.add(Op.Put.of(key, value, lease));
        firstValues.forEach((first, written) -> writes.add(Op.Put.of(first, written)));
        ballot.txn(
                free,
                writes,
                List.of(),
                (result, error) -> {
                    if (error == null && result.succeeded()) {
                        long revision = result.revision();
                        then.accept(
                                new Outcome(
                                        new LeaderTerm(
                                                key,
                                                value,
                                                raftTerm,
                                                lease,
                                                revision,
                                                deadlineNanos,
                                                firstValues),
                                        null));
                        return;
                    }
                    // Revoke the lease even if the outcome of the put is unknown: that deletes the
                    // key if it was created.
                    ballot.leaseRevoke(lease, (revoked, failure) -> {});
                    then.accept(new Outcome(null, claimFailure(error)));
                });
    }

    private static String claimFailure(KvException error) {
        return error == null ? "another member holds the leader key" : error.getMessage();
    }

    /** Listener for the renewals of the leader key's lease. */
    public interface RenewalListener {
        /**
         * Called when a keep-alive request completes.
         *
         * @param renewed false if the request failed; the next one may still succeed
         * @param tookNanos latency of the request
         * @param sinceLastNanos time since the previous request, or 0 for the first
         * @param leftNanos remaining lease time after the response
         */
        void onRenewal(boolean renewed, long tookNanos, long sinceLastNanos, long leftNanos);
    }

    /** Keeps the lease of one {@link LeaderTerm} alive. */
    public final class KeepAlive {
        private final LeaderTerm term;
        private final Runnable leaseGone;
        private final RenewalListener renewals;
        private long lastNanos;
        private long nextNanos = Long.MIN_VALUE;

        private KeepAlive(LeaderTerm term, Runnable leaseGone, RenewalListener renewals) {
            this.term = term;
            this.leaseGone = leaseGone;
            this.renewals = renewals;
        }

        /**
         * Sends a keep-alive if one is due. Does not wait for the previous response, so that a lost
         * response cannot make the lease expire.
         */
        public void tick(long nowNanos) {
            if (nowNanos < nextNanos) {
                return;
            }
            long sinceLast = nextNanos == Long.MIN_VALUE ? 0 : nowNanos - lastNanos;
            lastNanos = nowNanos;
            nextNanos = nowNanos + leaseNanos() / RENEWALS_PER_LEASE;
            kv.leaseKeepAlive(
                    term.lease(),
                    (lease, error) -> {
                        if (error != null) {
                            // The renewal failed. Keep the lease deadline unchanged; the next
                            // renewal may succeed.
                            notifyListener(false, nowNanos, sinceLast);
                        } else if (lease.ttl() <= 0) {
                            leaseGone.run();
                        } else {
                            term.renew(deadline(nowNanos, lease.ttl()));
                            notifyListener(true, nowNanos, sinceLast);
                        }
                    });
        }

        private void notifyListener(boolean renewed, long sentNanos, long sinceLast) {
            long deadline = term.leaseDeadlineNanos();
            if (deadline != Long.MIN_VALUE) {
                long now = time.monotonicNanos();
                renewals.onRenewal(
                        renewed, now - sentNanos, sinceLast, Math.max(0, deadline - now));
            }
        }
    }

    /**
     * Returns a keep-alive for the lease of {@code term}. {@code leaseGone} runs if the lease no
     * longer exists.
     */
    public KeepAlive keeper(LeaderTerm term, Runnable leaseGone, RenewalListener renewals) {
        return new KeepAlive(term, leaseGone, renewals);
    }

    /**
     * Returns a {@link LeaseReplacer}, which keeps {@code term} alive on a member that need not be
     * Raft leader.
     */
    public LeaseReplacer replacer(LeaderTerm term, Runnable keyGone) {
        return new LeaseReplacer(kv, time, key, value, leaseSeconds, term, keyGone);
    }

    /**
     * Gives up leadership when the key is kept alive by a {@link LeaseReplacer}. Invalidates {@code
     * term} immediately and deletes the key. Revoking the lease would not suffice, because an
     * in-flight replacement may attach the key to another lease.
     */
    public void release(LeaderTerm term) {
        term.reset();
        // Ignore the response: if the delete fails, the key expires with its lease.
        kv.txn(term, List.of(), List.of(Op.Delete.of(key)), List.of(), (result, error) -> {});
    }

    /**
     * Gives up a leadership: invalidates {@code term} immediately and revokes its lease, which
     * deletes the key.
     */
    public void reset(LeaderTerm term) {
        term.reset();
        revoke(term.lease());
    }

    private void revoke(long lease) {
        // Ignore the response: if the revoke fails, the lease expires, or the next leader deletes
        // the key as stale.
        kv.leaseRevoke(lease, (revoked, error) -> {});
    }

    private long deadline(long sentNanos, long ttlSeconds) {
        return sentNanos + Math.min(ttlSeconds, leaseSeconds) * NANOS_PER_SECOND;
    }

    /**
     * Returns whether {@code branch}, a read of the leader key, shows that {@code term} holds the
     * key.
     */
    public static boolean holds(LeaderTerm term, OpResult branch) {
        return branch instanceof OpResult.Range read
                && read.first() != null
                && read.first().createRevision() == term.revision();
    }
}
