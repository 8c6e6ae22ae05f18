package org.pdtoolkit.cluster.gc;

import static org.pdtoolkit.cluster.gc.GcRuleException.Reason.ARGUMENT;
import static org.pdtoolkit.cluster.gc.GcRuleException.Reason.BARRIER_ID_RESERVED;
import static org.pdtoolkit.cluster.gc.GcRuleException.Reason.BARRIER_TOO_LATE;
import static org.pdtoolkit.cluster.gc.GcRuleException.Reason.GC_SAFE_POINT_BEYOND_TXN;
import static org.pdtoolkit.cluster.gc.GcRuleException.Reason.GC_SAFE_POINT_DECREASES;
import static org.pdtoolkit.cluster.gc.GcRuleException.Reason.GLOBAL_BARRIER_TOO_LATE;
import static org.pdtoolkit.cluster.gc.GcRuleException.Reason.TXN_SAFE_POINT_DECREASES;

import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.pdtoolkit.bytes.Bytes;

/**
 * The state transitions of safe points and barriers. Every transition except {@link #lower}
 * preserves these invariants:
 *
 * <ul>
 *   <li>neither safe point ever decreases;
 *   <li>the GC safe point does not exceed the txn safe point;
 *   <li>the txn safe point does not advance past an unexpired barrier.
 * </ul>
 *
 * <p>Older servers and clients could store a barrier below the txn safe point. Such a barrier holds
 * the txn safe point at its current value.
 *
 * <p>Source: the constraints at the top of PD's {@code pkg/gc/gc_state_manager.go}.
 */
public final class GcRules {
    /**
     * Id of the service safe point that PD's releases keep for TiDB's GC worker. This entry does
     * not block GC. It records what a release has allowed GC to collect; each advance sets it to
     * the txn safe point.
     */
    public static final Bytes GC_WORKER = Bytes.utf8("gc_worker");

    private GcRules() {}

    /**
     * The txn safe point before and after an advance.
     *
     * @param blocker the barrier or TiDB transaction that stopped the advance; empty if nothing
     *     blocked it
     */
    public record TxnAdvance(long before, long reached, Optional<Blocker> blocker) {}

    /**
     * A txn safe point and the keyspace that it belongs to.
     *
     * @param owner a description of that keyspace, for error messages
     */
    public record OwnedTxnSafePoint(long ts, String owner) {}

    /** A safe point before and after a change. */
    public record Advance(long before, long reached) {}

    /**
     * Advances the txn safe point to {@code target} or to the oldest blocker, and removes expired
     * barriers.
     */
    public static GcChange<TxnAdvance> advanceTxnSafePoint(GcState state, long target, GcTime now) {
        long before = state.txnSafePoint();
        if (less(target, before)) {
            throw new GcRuleException(TXN_SAFE_POINT_DECREASES, text(before), text(target));
        }
        Map<Bytes, Barrier> barriers = unexpired(state.barriers(), now);
        Map<Bytes, Barrier> globalBarriers = unexpired(state.globalBarriers(), now);
        Optional<Blocker> blocker = blocker(barriers, state, globalBarriers, target);
        long limit = blocker.map(Blocker::ts).orElse(target);
        long reached = less(limit, before) ? before : limit;
        if (barriers.containsKey(GC_WORKER)) {
            barriers.put(GC_WORKER, new Barrier(GC_WORKER, reached, Barrier.NEVER));
        }
        GcState next =
                state.withTxnSafePoint(reached)
                        .withBarriers(barriers)
                        .withGlobalBarriers(globalBarriers);
        return new GcChange<>(next, new TxnAdvance(before, reached, blocker));
    }

    private static Map<Bytes, Barrier> unexpired(Map<Bytes, Barrier> barriers, GcTime now) {
        Map<Bytes, Barrier> living = new TreeMap<>(barriers);
        living.values()
                .removeIf(barrier -> !barrier.id().equals(GC_WORKER) && barrier.expired(now));
        return living;
    }

    /** Returns the oldest barrier or TiDB transaction that is older than {@code target}. */
    private static Optional<Blocker> blocker(
            Map<Bytes, Barrier> barriers,
            GcState state,
            Map<Bytes, Barrier> globalBarriers,
            long target) {
        Blocker oldest = null;
        long limit = target;
        for (Barrier barrier : barriers.values()) {
            if (!barrier.id().equals(GC_WORKER) && less(barrier.ts(), limit)) {
                oldest = Blocker.of(Blocker.Kind.BARRIER, barrier);
                limit = barrier.ts();
            }
        }
        GcState.Session session = state.oldestSession().orElse(null);
        if (session != null && session.startTs() != 0 && less(session.startTs(), limit)) {
            oldest = Blocker.of(session);
            limit = session.startTs();
        }
        for (Barrier barrier : globalBarriers.values()) {
            if (less(barrier.ts(), limit)) {
                oldest = Blocker.of(Blocker.Kind.GLOBAL_BARRIER, barrier);
                limit = barrier.ts();
            }
        }
        return Optional.ofNullable(oldest);
    }

    /** Advances the GC safe point to {@code target}. */
    public static GcChange<Advance> advanceGcSafePoint(GcState state, long target) {
        long before = state.gcSafePoint();
        if (less(target, before)) {
            throw new GcRuleException(GC_SAFE_POINT_DECREASES, text(before), text(target));
        }
        if (less(state.txnSafePoint(), target)) {
            throw new GcRuleException(
                    GC_SAFE_POINT_BEYOND_TXN,
                    text(before),
                    text(target),
                    text(state.txnSafePoint()));
        }
        return new GcChange<>(state.withGcSafePoint(target), new Advance(before, target));
    }

    /**
     * Advances the GC safe point for a legacy client, and ignores a smaller target. An application
     * without TiDB makes no other call, so the txn safe point advances too, as far as the blockers
     * allow.
     */
    public static GcChange<Advance> raiseGcSafePoint(GcState state, long target, GcTime now) {
        GcState allowed =
                less(state.txnSafePoint(), target)
                        ? advanceTxnSafePoint(state, target, now).next()
                        : state;
        return advanceGcSafePoint(
                allowed, max(state.gcSafePoint(), min(target, allowed.txnSafePoint())));
    }

    /** Lowers the safe points that are above {@code limit}, to correct a client's wrong value. */
    static GcState lower(GcState state, long limit) {
        Barrier worker = state.barriers().get(GC_WORKER);
        GcState lowered =
                state.withTxnSafePoint(min(state.txnSafePoint(), limit))
                        .withGcSafePoint(min(state.gcSafePoint(), limit));
        return worker != null && less(limit, worker.ts())
                ? lowered.withBarriers(
                        with(state.barriers(), new Barrier(GC_WORKER, limit, Barrier.NEVER)))
                : lowered;
    }

    /** Returns {@code target}, or the timestamp of the oldest unexpired barrier before it. */
    static long limitByBarriers(GcState state, long target, GcTime now) {
        return blocker(unexpired(state.barriers(), now), state, Map.of(), target)
                .map(Blocker::ts)
                .orElse(target);
    }

    /** Sets a barrier, replacing any barrier with the same id, even one with a later timestamp. */
    public static GcChange<Barrier> setBarrier(
            GcState state, Bytes id, long ts, long ttlSeconds, GcTime now) {
        requirePositiveTtl(ttlSeconds);
        requireId(id);
        if (less(ts, state.txnSafePoint())) {
            throw new GcRuleException(BARRIER_TOO_LATE, text(ts), text(state.txnSafePoint()));
        }
        Barrier barrier = Barrier.withTtl(id, ts, ttlSeconds, now);
        return new GcChange<>(state.withBarriers(with(state.barriers(), barrier)), barrier);
    }

    /** Deletes a barrier. The result is the deleted barrier, if any. */
    public static GcChange<Optional<Barrier>> deleteBarrier(GcState state, Bytes id) {
        requireId(id);
        return removeService(state, id);
    }

    /**
     * Deletes a service safe point. Unlike {@link #deleteBarrier}, also accepts the reserved id
     * {@link #GC_WORKER}, whose barrier does not block GC.
     */
    public static GcChange<Optional<Barrier>> removeService(GcState state, Bytes id) {
        Optional<Barrier> deleted = Optional.ofNullable(state.barriers().get(id));
        return new GcChange<>(state.withBarriers(without(state.barriers(), id)), deleted);
    }

    /**
     * Sets a global barrier, which applies to all keyspaces.
     *
     * @param newest the largest of all txn safe points, both keyspace-level and unified
     */
    public static GcChange<Barrier> setGlobalBarrier(
            GcState state,
            Bytes id,
            long ts,
            long ttlSeconds,
            GcTime now,
            OwnedTxnSafePoint newest) {
        requirePositiveTtl(ttlSeconds);
        requireNotEmpty(id);
        if (less(ts, newest.ts())) {
            throw new GcRuleException(
                    GLOBAL_BARRIER_TOO_LATE, text(ts), text(newest.ts()), newest.owner());
        }
        Barrier barrier = Barrier.withTtl(id, ts, ttlSeconds, now);
        return new GcChange<>(
                state.withGlobalBarriers(with(state.globalBarriers(), barrier)), barrier);
    }

    /** Deletes a global barrier. The result is the deleted barrier, if any. */
    public static GcChange<Optional<Barrier>> deleteGlobalBarrier(GcState state, Bytes id) {
        requireNotEmpty(id);
        Optional<Barrier> deleted = Optional.ofNullable(state.globalBarriers().get(id));
        return new GcChange<>(
                state.withGlobalBarriers(without(state.globalBarriers(), id)), deleted);
    }

    /** Checks that a TTL is positive. */
    public static void requirePositiveTtl(long ttlSeconds) {
        if (ttlSeconds <= 0) {
            throw new GcRuleException(ARGUMENT, "ttl", "0s");
        }
    }

    private static void requireId(Bytes id) {
        if (id.equals(GC_WORKER)) {
            throw new GcRuleException(BARRIER_ID_RESERVED, id.toUtf8());
        }
        requireNotEmpty(id);
    }

    private static void requireNotEmpty(Bytes id) {
        if (id.isEmpty()) {
            throw new GcRuleException(ARGUMENT, "barrierID", "");
        }
    }

    private static Map<Bytes, Barrier> with(Map<Bytes, Barrier> barriers, Barrier added) {
        Map<Bytes, Barrier> changed = new TreeMap<>(barriers);
        changed.put(added.id(), added);
        return changed;
    }

    private static Map<Bytes, Barrier> without(Map<Bytes, Barrier> barriers, Bytes id) {
        Map<Bytes, Barrier> changed = new TreeMap<>(barriers);
        changed.remove(id);
        return changed;
    }

    static long max(long a, long b) {
        return less(a, b) ? b : a;
    }

    static long min(long a, long b) {
        return less(a, b) ? a : b;
    }

    static boolean less(long a, long b) {
        return Long.compareUnsigned(a, b) < 0;
    }

    private static String text(long ts) {
        return Long.toUnsignedString(ts);
    }
}
