package org.pdtoolkit.cluster.gc;

import static org.pdtoolkit.cluster.gc.GcRefused.Reason.ARGUMENT;
import static org.pdtoolkit.cluster.gc.GcRefused.Reason.BARRIER_ID_RESERVED;
import static org.pdtoolkit.cluster.gc.GcRefused.Reason.BARRIER_TOO_LATE;
import static org.pdtoolkit.cluster.gc.GcRefused.Reason.GC_SAFE_POINT_BEYOND_TXN;
import static org.pdtoolkit.cluster.gc.GcRefused.Reason.GC_SAFE_POINT_DECREASES;
import static org.pdtoolkit.cluster.gc.GcRefused.Reason.GLOBAL_BARRIER_TOO_LATE;
import static org.pdtoolkit.cluster.gc.GcRefused.Reason.TXN_SAFE_POINT_DECREASES;

import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.pdtoolkit.bytes.Bytes;

/**
 * What may become of the safe points and barriers. These hold after every change:
 *
 * <ul>
 *   <li>neither safe point ever decreases;
 *   <li>the GC safe point is not beyond the transaction safe point;
 *   <li>the transaction safe point does not move past a barrier that lives.
 * </ul>
 *
 * <p>Old servers and clients could store a barrier behind the transaction safe point. Such a one
 * stops the safe point where it is.
 *
 * <p>Source: the constraints at the top of PD's {@code pkg/gc/gc_state_manager.go}.
 */
public final class GcRules {
    /**
     * The barrier that older servers kept for the collector itself. It holds nothing back; it
     * follows the transaction safe point, so that such a server could take over again.
     */
    public static final Bytes COLLECTOR = Bytes.utf8("gc_worker");

    private GcRules() {}

    /**
     * How far the transaction safe point came.
     *
     * @param blocker absent when nothing stood in the way
     */
    public record TxnAdvance(long before, long reached, Optional<Blocker> blocker) {}

    /**
     * A transaction safe point.
     *
     * @param owner whose it is, for the text of a refusal
     */
    public record OwnedTxnSafePoint(long ts, String owner) {}

    /** A safe point before and after a change. */
    public record Advance(long before, long reached) {}

    /**
     * Moves the transaction safe point to {@code target}, or as far as barriers let it; removes
     * barriers that have run out.
     */
    public static GcChange<TxnAdvance> advanceTxnSafePoint(
            GcState state, long target, long nowMillis) {
        long before = state.txnSafePoint();
        if (less(target, before)) {
            throw new GcRefused(TXN_SAFE_POINT_DECREASES, text(before), text(target));
        }
        Map<Bytes, Barrier> barriers = living(state.barriers(), nowMillis);
        Map<Bytes, Barrier> globalBarriers = living(state.globalBarriers(), nowMillis);
        Optional<Blocker> blocker = blocker(barriers, state, globalBarriers, target);
        long limit = blocker.map(Blocker::ts).orElse(target);
        long reached = less(limit, before) ? before : limit;
        if (barriers.containsKey(COLLECTOR)) {
            barriers.put(COLLECTOR, new Barrier(COLLECTOR, reached, Barrier.NEVER));
        }
        GcState next =
                state.withTxnSafePoint(reached)
                        .withBarriers(barriers)
                        .withGlobalBarriers(globalBarriers);
        return new GcChange<>(next, new TxnAdvance(before, reached, blocker));
    }

    private static Map<Bytes, Barrier> living(Map<Bytes, Barrier> barriers, long nowMillis) {
        Map<Bytes, Barrier> living = new TreeMap<>(barriers);
        living.values()
                .removeIf(barrier -> !barrier.id().equals(COLLECTOR) && barrier.expired(nowMillis));
        return living;
    }

    /** The oldest of all that is older than {@code target}. */
    private static Optional<Blocker> blocker(
            Map<Bytes, Barrier> barriers,
            GcState state,
            Map<Bytes, Barrier> globalBarriers,
            long target) {
        Blocker oldest = null;
        long limit = target;
        for (Barrier barrier : barriers.values()) {
            if (!barrier.id().equals(COLLECTOR) && less(barrier.ts(), limit)) {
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

    /** Moves the GC safe point. */
    public static GcChange<Advance> advanceGcSafePoint(GcState state, long target) {
        long before = state.gcSafePoint();
        if (less(target, before)) {
            throw new GcRefused(GC_SAFE_POINT_DECREASES, text(before), text(target));
        }
        if (less(state.txnSafePoint(), target)) {
            throw new GcRefused(
                    GC_SAFE_POINT_BEYOND_TXN,
                    text(before),
                    text(target),
                    text(state.txnSafePoint()));
        }
        return new GcChange<>(state.withGcSafePoint(target), new Advance(before, target));
    }

    /** The same for old clients: a smaller value changes nothing and is no error. */
    public static GcChange<Advance> raiseGcSafePoint(GcState state, long target) {
        long before = state.gcSafePoint();
        return less(target, before)
                ? new GcChange<>(state, new Advance(before, before))
                : advanceGcSafePoint(state, target);
    }

    /** Sets a barrier, over one with the same id, which may have been newer. */
    public static GcChange<Barrier> setBarrier(
            GcState state, Bytes id, long ts, long ttlSeconds, long nowMillis) {
        requireLifetime(ttlSeconds);
        requireId(id);
        if (less(ts, state.txnSafePoint())) {
            throw new GcRefused(BARRIER_TOO_LATE, text(ts), text(state.txnSafePoint()));
        }
        Barrier barrier = Barrier.lasting(id, ts, ttlSeconds, nowMillis);
        return new GcChange<>(state.withBarriers(with(state.barriers(), barrier)), barrier);
    }

    /** Deletes a barrier; the answer has the one that was there. */
    public static GcChange<Optional<Barrier>> deleteBarrier(GcState state, Bytes id) {
        requireId(id);
        return removeService(state, id);
    }

    /** The same for an old service, the collector too: its barrier holds nothing back. */
    public static GcChange<Optional<Barrier>> removeService(GcState state, Bytes id) {
        Optional<Barrier> deleted = Optional.ofNullable(state.barriers().get(id));
        return new GcChange<>(state.withBarriers(without(state.barriers(), id)), deleted);
    }

    /**
     * Sets a barrier for the whole cluster.
     *
     * @param newest the largest transaction safe point of all scopes
     */
    public static GcChange<Barrier> setGlobalBarrier(
            GcState state,
            Bytes id,
            long ts,
            long ttlSeconds,
            long nowMillis,
            OwnedTxnSafePoint newest) {
        requireLifetime(ttlSeconds);
        requireNotEmpty(id);
        if (less(ts, newest.ts())) {
            throw new GcRefused(
                    GLOBAL_BARRIER_TOO_LATE, text(ts), text(newest.ts()), newest.owner());
        }
        Barrier barrier = Barrier.lasting(id, ts, ttlSeconds, nowMillis);
        return new GcChange<>(
                state.withGlobalBarriers(with(state.globalBarriers(), barrier)), barrier);
    }

    /** Deletes a barrier of the whole cluster; the answer has the one that was there. */
    public static GcChange<Optional<Barrier>> deleteGlobalBarrier(GcState state, Bytes id) {
        requireNotEmpty(id);
        Optional<Barrier> deleted = Optional.ofNullable(state.globalBarriers().get(id));
        return new GcChange<>(
                state.withGlobalBarriers(without(state.globalBarriers(), id)), deleted);
    }

    /** Refuses a barrier that would not last. */
    public static void requireLifetime(long ttlSeconds) {
        if (ttlSeconds <= 0) {
            throw new GcRefused(ARGUMENT, "ttl", "0s");
        }
    }

    private static void requireId(Bytes id) {
        if (id.equals(COLLECTOR)) {
            throw new GcRefused(BARRIER_ID_RESERVED, id.toUtf8());
        }
        requireNotEmpty(id);
    }

    private static void requireNotEmpty(Bytes id) {
        if (id.isEmpty()) {
            throw new GcRefused(ARGUMENT, "barrierID", "");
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

    private static boolean less(long a, long b) {
        return Long.compareUnsigned(a, b) < 0;
    }

    private static String text(long ts) {
        return Long.toUnsignedString(ts);
    }
}
