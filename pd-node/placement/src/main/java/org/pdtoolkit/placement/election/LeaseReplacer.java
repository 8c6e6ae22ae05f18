package org.pdtoolkit.placement.election;

import java.util.List;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.kv.Compare;
import org.pdtoolkit.kv.KeyRange;
import org.pdtoolkit.kv.KeyValue;
import org.pdtoolkit.kv.Op;
import org.pdtoolkit.kv.OpResult;
import org.pdtoolkit.kv.ReplicatedKv;
import org.pdtoolkit.placement.TimeSource;

/**
 * Keeps a leased key alive from any member. Only the Raft leader can renew a lease, so this class
 * periodically attaches the key to a new lease and lets the old, empty lease expire.
 *
 * <p>Each replacement compares the key's current lease. A replacement that is applied after its
 * timeout therefore cannot move the key back to a lease that is about to expire.
 *
 * <p>Not thread-safe; use only on the "cluster" thread.
 */
public final class LeaseReplacer {
    private static final long NANOS_PER_SECOND = 1_000_000_000L;

    /**
     * How many times per lease TTL the key is moved to a new lease. Moving it several times lets
     * the key survive a lost request.
     */
    private static final int REPLACEMENTS_PER_LEASE = 3;

    private final OwnerThreadKv kv;
    private final TimeSource time;
    private final Bytes key;
    private final Bytes value;
    private final long leaseSeconds;
    private final LeaderTerm term;
    private final Runnable keyGone;
    private long nextNanos;

    LeaseReplacer(
            OwnerThreadKv kv,
            TimeSource time,
            Bytes key,
            Bytes value,
            long leaseSeconds,
            LeaderTerm term,
            Runnable keyGone) {
        this.kv = kv;
        this.time = time;
        this.key = key;
        this.value = value;
        this.leaseSeconds = leaseSeconds;
        this.term = term;
        this.keyGone = keyGone;
        this.nextNanos = time.monotonicNanos() + intervalNanos();
    }

    private long intervalNanos() {
        return leaseSeconds * NANOS_PER_SECOND / REPLACEMENTS_PER_LEASE;
    }

    /**
     * Attaches the key to a new lease if that is due, without waiting for the previous replacement
     * to complete.
     */
    public void tick(long nowNanos) {
        if (nowNanos >= nextNanos) {
            nextNanos = nowNanos + intervalNanos();
            replace();
        }
    }

    private void replace() {
        // Count the TTL from before the request is sent, so that this member considers the lease
        // expired before the KV store does.
        long sentNanos = time.monotonicNanos();
        kv.leaseGrant(
                leaseSeconds,
                (lease, error) -> {
                    // On error, keep the lease deadline unchanged; the next attempt to replace the
                    // lease may succeed.
                    if (error == null) {
                        moveTo(lease, sentNanos);
                    }
                });
    }

    private void moveTo(ReplicatedKv.Lease lease, long sentNanos) {
        Compare sameLease =
                new Compare(
                        KeyRange.single(key),
                        Compare.Target.LEASE,
                        Compare.Relation.EQUAL,
                        term.lease(),
                        Bytes.EMPTY);
        kv.txn(
                term,
                List.of(sameLease),
                List.of(Op.Put.of(key, value, lease.id())),
                List.of(Op.Range.of(key)),
                (result, error) -> {
                    if (error != null) {
                        return;
                    }
                    if (result.succeeded()) {
                        term.movedTo(lease.id());
                        long seconds = Math.min(lease.ttl(), leaseSeconds);
                        term.renew(sentNanos + seconds * NANOS_PER_SECOND);
                    } else if (Leadership.holds(term, result.responses().get(0))) {
                        // This member still holds the key, so an earlier lease replacement
                        // succeeded but its response was lost. Adopt the key's current lease.
                        KeyValue found = ((OpResult.Range) result.responses().get(0)).first();
                        term.movedTo(found.lease());
                        nextNanos = time.monotonicNanos();
                    } else {
                        keyGone.run();
                    }
                });
    }
}
