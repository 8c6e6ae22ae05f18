package org.pdtoolkit.kv.lease;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import org.pdtoolkit.bytes.Bytes;

/**
 * The leases in this member's applied state and, on the leader, their expiry timers.
 *
 * <p>Times are nanoseconds of the caller's monotonic clock, with any origin. Timers run only on the
 * leader, between {@link #promote} and {@link #demote}. Applying a command must not read a clock,
 * so a new lease's timer starts at the next call that supplies the current time. This can only
 * extend the lease, by at most the interval between calls of {@link #expired}.
 *
 * <p>Expiry does not remove a lease. {@link #expired} reports it, and the leader then proposes a
 * revocation, which removes it on all members.
 *
 * <p>Thread-safe: one monitor guards all state and is held only briefly. Only the apply thread may
 * change replicated state ({@code grant, revoke, move, reset}).
 */
public final class LeaseTable {
    /** Interval after which an unapplied revocation is retried, as in etcd's lessor. */
    private static final long RETRY_NANOS = 3_000_000_000L;

    /** Maximum number of leases that expire per second after a promotion, as in etcd's lessor. */
    private static final int EXPIRIES_PER_SECOND_MAX = 750;

    private static final long SECOND_NANOS = 1_000_000_000L;

    private static final Comparator<Lease> BY_DUE =
            Comparator.<Lease>comparingLong(lease -> lease.dueNanos)
                    .thenComparingLong(lease -> lease.id);

    private final Map<Long, Lease> leases = new HashMap<>();

    /**
     * Leases with a running timer, sorted by {@link Lease#dueNanos}. Remove a lease from this set
     * before changing that field.
     */
    private final TreeSet<Lease> due = new TreeSet<>(BY_DUE);

    /** Leases granted on the leader whose timers have not started. May contain revoked leases. */
    private final ArrayDeque<Lease> untimed = new ArrayDeque<>();

    private boolean leading;

    /**
     * The monotonic time at which {@link #promote} was called. All stored times are relative to it.
     */
    private long originNanos;

    /** The most recent current time that a caller supplied, relative to {@link #originNanos}. */
    private long lastNowNanos;

    /**
     * Starts the timers. Call when this member is leader and has applied all earlier commits. Every
     * lease gets its full TTL plus {@code extendNanos} (an election timeout). If too many leases
     * would expire at once, some are extended to spread the revocations.
     */
    public synchronized void promote(long nowNanos, long extendNanos) {
        demote();
        leading = true;
        originNanos = nowNanos;
        List<Lease> soonest = new ArrayList<>(leases.values());
        soonest.sort(
                Comparator.<Lease>comparingLong(lease -> lease.ttlSeconds)
                        .thenComparingLong(lease -> lease.id));
        for (int i = 0; i < soonest.size(); i++) {
            Lease lease = soonest.get(i);
            long expiry = after(extendNanos, lease.ttlSeconds);
            if (i >= EXPIRIES_PER_SECOND_MAX) {
                Lease earlier = soonest.get(i - EXPIRIES_PER_SECOND_MAX);
                expiry = Math.max(expiry, after(earlier.expiryNanos, 1));
            }
            setExpiry(lease, expiry);
        }
    }

    /** Stops the timers. */
    public synchronized void demote() {
        leading = false;
        untimed.clear();
        due.clear();
        for (Lease lease : leases.values()) {
            lease.expiryNanos = Lease.UNTIMED;
            lease.dueNanos = Lease.UNTIMED;
        }
    }

    /**
     * Extends every lease by the duration of a stall of this member, during which it could not
     * process renewals.
     */
    public synchronized void extendAll(long nanos) {
        originNanos += nanos;
    }

    /**
     * Resets a lease to its full TTL. Only works on the leader.
     *
     * @return the granted TTL in seconds, or 0 if the lease does not exist or has expired, or this
     *     member is not leader
     */
    public synchronized long renew(long id, long nowNanos) {
        long now = advanceClock(nowNanos);
        Lease lease = leases.get(id);
        if (!leading || lease == null || lease.expiryNanos <= now) {
            return 0;
        }
        setExpiry(lease, after(now, lease.ttlSeconds));
        return lease.ttlSeconds;
    }

    /**
     * Resets a lease to its full TTL even if it is overdue. Does nothing if the lease does not
     * exist or this member is not leader.
     */
    public synchronized void restart(long id, long nowNanos) {
        long now = advanceClock(nowNanos);
        Lease lease = leases.get(id);
        if (leading && lease != null) {
            setExpiry(lease, after(now, lease.ttlSeconds));
        }
    }

    /**
     * Returns the expired leases to revoke, most overdue first. A lease is returned again after
     * three seconds if it still exists. Empty if this member is not leader.
     */
    public synchronized List<Long> expired(long nowNanos, int countMax) {
        long now = advanceClock(nowNanos);
        List<Long> ids = new ArrayList<>();
        while (ids.size() < countMax && !due.isEmpty() && due.first().dueNanos <= now) {
            Lease lease = due.pollFirst();
            ids.add(lease.id);
            lease.dueNanos = now + RETRY_NANOS;
            due.add(lease);
        }
        return ids;
    }

    /**
     * Returns the remaining TTL in whole seconds, at least 0. Returns the granted TTL if this
     * member is not leader, and -1 if the lease does not exist.
     */
    public synchronized long remaining(long id, long nowNanos) {
        Lease lease = leases.get(id);
        if (lease == null) {
            return -1;
        }
        // If the lease's timer starts only in this call, count 1 ns as elapsed, so that the
        // remaining TTL rounds down to less than the full TTL.
        long passed = lease.expiryNanos == Lease.UNTIMED ? 1 : 0;
        long now = advanceClock(nowNanos) + passed;
        return leading ? Math.max(0, lease.expiryNanos - now) / SECOND_NANOS : lease.ttlSeconds;
    }

    /** Returns the granted TTL in seconds, or 0 if the lease does not exist. */
    public synchronized long ttl(long id) {
        Lease lease = leases.get(id);
        return lease == null ? 0 : lease.ttlSeconds;
    }

    public synchronized boolean exists(long id) {
        return leases.containsKey(id);
    }

    public synchronized int count() {
        return leases.size();
    }

    /** Returns the attached keys in order; empty if the lease does not exist. */
    public synchronized List<Bytes> keys(long id) {
        Lease lease = leases.get(id);
        return lease == null ? List.of() : new ArrayList<>(lease.keys);
    }

    /** Returns all lease ids, sorted by expiry on the leader and by granted TTL elsewhere. */
    public synchronized List<Long> ids() {
        List<Lease> sorted = new ArrayList<>(leases.values());
        sorted.sort(
                Comparator.<Lease>comparingLong(lease ->
                                lease.expiryNanos == Lease.UNTIMED
                                        ? after(lastNowNanos, lease.ttlSeconds)
                                        : lease.expiryNanos)
                        .thenComparingLong(lease -> lease.ttlSeconds)
                        .thenComparingLong(lease -> lease.id));
        List<Long> ids = new ArrayList<>(sorted.size());
        sorted.forEach(lease -> ids.add(lease.id));
        return ids;
    }

    /** Adds a lease. The id must not be in use. */
    public synchronized void grant(long id, long ttlSeconds) {
        Lease lease = new Lease(id, ttlSeconds);
        leases.put(id, lease);
        if (leading) {
            untimed.add(lease);
        }
    }

    /** Removes a lease; its keys are deleted in the same command. */
    public synchronized void revoke(long id) {
        Lease lease = leases.remove(id);
        if (lease != null) {
            due.remove(lease);
        }
    }

    /**
     * Detaches {@code key} from lease {@code from} and attaches it to {@code to}; 0 means no lease.
     */
    public synchronized void move(Bytes key, long from, long to) {
        Lease old = leases.get(from);
        if (old != null) {
            old.keys.remove(key);
        }
        Lease now = leases.get(to);
        if (now != null) {
            now.keys.add(key);
        }
    }

    /**
     * Removes all leases. If this member is leader (see {@link #promote}), expiry tracking stays
     * enabled.
     */
    public synchronized void reset() {
        leases.clear();
        due.clear();
        untimed.clear();
    }

    /**
     * Starts the timers of newly granted leases, and returns {@code nowNanos} relative to {@link
     * #originNanos}.
     */
    private long advanceClock(long nowNanos) {
        if (!leading) {
            return 0;
        }
        long now = nowNanos - originNanos;
        lastNowNanos = now;
        while (!untimed.isEmpty()) {
            Lease lease = untimed.remove();
            if (leases.get(lease.id) == lease && lease.expiryNanos == Lease.UNTIMED) {
                setExpiry(lease, after(now, lease.ttlSeconds));
            }
        }
        return now;
    }

    private void setExpiry(Lease lease, long expiryNanos) {
        if (lease.dueNanos != Lease.UNTIMED) {
            due.remove(lease);
        }
        lease.expiryNanos = expiryNanos;
        lease.dueNanos = expiryNanos;
        due.add(lease);
    }

    /** Returns {@code start} plus {@code seconds} in nanoseconds, saturating on overflow. */
    private static long after(long start, long seconds) {
        long whole = Math.multiplyExact(seconds, SECOND_NANOS);
        return whole > Long.MAX_VALUE - start ? Long.MAX_VALUE : start + whole;
    }
}
