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
 * The common tool of the elections by leased key: campaign for a key, keep its lease, give it up.
 *
 * <p>Thread: owner.
 */
public final class Leadership {
    private static final long NANOS_PER_SECOND = 1_000_000_000L;

    /** Renewals a lease. Two may get lost. */
    private static final int RENEWALS_PER_LEASE = 3;

    private final OwnedKv kv;
    private final TimeSource time;
    private final Bytes key;
    private final Bytes value;
    private final long leaseSeconds;

    /** How a campaign ended: with a term, or {@code null} and the reason. */
    public record Outcome(Term term, String reason) {}

    public Leadership(OwnedKv kv, TimeSource time, Bytes key, Bytes value, long leaseSeconds) {
        this.kv = kv;
        this.time = time;
        this.key = key;
        this.value = value;
        this.leaseSeconds = leaseSeconds;
    }

    public long leaseNanos() {
        return leaseSeconds * NANOS_PER_SECOND;
    }

    /**
     * Grants a lease and claims the key with it if it does not exist. A campaign that fails, or is
     * not wanted any more when the lease is there, leaves no key behind: its lease is revoked.
     */
    public void campaign(long raftTerm, BooleanSupplier wanted, Consumer<Outcome> then) {
        campaign(raftTerm, List.of(), wanted, then);
    }

    /**
     * The same under further conditions, which are tested in the transaction that claims the key.
     */
    public void campaign(
            long raftTerm,
            List<Compare> conditions,
            BooleanSupplier wanted,
            Consumer<Outcome> then) {
        // Counted from before the request is sent: the store starts counting later.
        long sentNanos = time.monotonicNanos();
        kv.leaseGrant(
                leaseSeconds,
                (lease, error) -> {
                    if (error != null) {
                        then.accept(new Outcome(null, "lease grant: " + error.getMessage()));
                    } else if (!wanted.getAsBoolean()) {
                        revoke(lease.id());
                        then.accept(new Outcome(null, "no longer wanted"));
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
     * The same without waiting for the lease: what the Raft leader sends comes into the log in that
     * order, and a claim without its lease is refused.
     *
     * @param ballot the store for writes of that Raft term only
     * @param leaseId one that nobody has used
     * @param conditions under which {@code firstValues} may be written
     */
    void campaignAsRaftLeader(
            OwnedKv ballot,
            long raftTerm,
            long leaseId,
            List<Compare> conditions,
            Map<Bytes, Bytes> firstValues,
            Consumer<Outcome> then) {
        long sentNanos = time.monotonicNanos();
        // Its answer tells nothing that the one to the claim does not.
        ballot.leaseGrant(leaseId, leaseSeconds, (lease, error) -> {});
        long deadlineNanos = deadline(sentNanos, leaseSeconds);
        claim(ballot, raftTerm, conditions, firstValues, leaseId, deadlineNanos, then);
    }

    private void claim(
            OwnedKv ballot,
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
                                        new Term(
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
                    // Also when the outcome is unknown: without its lease the claim cannot stand.
                    ballot.leaseRevoke(lease, (revoked, failure) -> {});
                    then.accept(new Outcome(null, claimFailure(error)));
                });
    }

    private static String claimFailure(KvException error) {
        return error == null ? "another member holds the leader key" : error.getMessage();
    }

    /** Hears of the renewals of a term that goes on. */
    public interface Renewals {
        /**
         * @param renewed else there was an error, and the next one may do
         * @param tookNanos from the request to its answer
         * @param sinceLastNanos from the request before to this one; 0: it was the first
         * @param leftNanos of the lease, after the answer
         */
        void answered(boolean renewed, long tookNanos, long sinceLastNanos, long leftNanos);
    }

    /** Keeps the lease of one term alive. */
    public final class Keeper {
        private final Term term;
        private final Runnable leaseGone;
        private final Renewals renewals;
        private long lastNanos;
        private long nextNanos = Long.MIN_VALUE;

        private Keeper(Term term, Runnable leaseGone, Renewals renewals) {
            this.term = term;
            this.leaseGone = leaseGone;
            this.renewals = renewals;
        }

        /**
         * Sends a renewal when one is due, without waiting for the one before: a lost answer must
         * not cost the lease.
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
                            // The next renewal may do; the deadline stays where it is.
                            tell(false, nowNanos, sinceLast);
                        } else if (lease.ttl() <= 0) {
                            leaseGone.run();
                        } else {
                            term.renew(deadline(nowNanos, lease.ttl()));
                            tell(true, nowNanos, sinceLast);
                        }
                    });
        }

        private void tell(boolean renewed, long sentNanos, long sinceLast) {
            long deadline = term.leaseDeadlineNanos();
            if (deadline != Long.MIN_VALUE) {
                long now = time.monotonicNanos();
                renewals.answered(renewed, now - sentNanos, sinceLast, Math.max(0, deadline - now));
            }
        }
    }

    /** Starts keeping {@code term}; {@code leaseGone} runs when the store says it has no lease. */
    public Keeper keeper(Term term, Runnable leaseGone, Renewals renewals) {
        return new Keeper(term, leaseGone, renewals);
    }

    /**
     * Keeps {@code term} from a member that need not lead the Raft group, see {@link
     * LeaseReplacer}.
     */
    public LeaseReplacer replacer(Term term, Runnable keyGone) {
        return new LeaseReplacer(kv, time, key, value, leaseSeconds, term, keyGone);
    }

    /**
     * Ends a term that is kept by a {@link LeaseReplacer}: its fence closes at once, then its key
     * is deleted, whatever lease a replacement under way may hang it on.
     */
    public void release(Term term) {
        term.reset();
        // Nothing hangs on the answer: a key that stays goes with its lease.
        kv.txn(term.guard(), List.of(Op.Delete.of(key)), List.of(), (result, error) -> {});
    }

    /** Ends a term: its fence closes at once, its key goes with the lease. */
    public void reset(Term term) {
        term.reset();
        revoke(term.lease());
    }

    private void revoke(long lease) {
        // Nothing hangs on the answer: a lease that is not revoked runs out, and its key, should it
        // still be seen by then, is removed as stale.
        kv.leaseRevoke(lease, (revoked, error) -> {});
    }

    private long deadline(long sentNanos, long ttlSeconds) {
        return sentNanos + Math.min(ttlSeconds, leaseSeconds) * NANOS_PER_SECOND;
    }

    /** Whether {@code branch}, a read of the leader key, shows that {@code term} still holds it. */
    public static boolean holds(Term term, OpResult branch) {
        return branch instanceof OpResult.Range read
                && read.first() != null
                && read.first().createRevision() == term.revision();
    }
}
