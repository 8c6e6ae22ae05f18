package org.pdtoolkit.cluster.gc;

import java.util.Collection;
import java.util.Collections;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import org.pdtoolkit.bytes.Bytes;

/**
 * The safe points and barriers of one {@link GcScope}.
 *
 * <p>Timestamps are unsigned.
 *
 * @param txnSafePoint data visible at this timestamp and later remains readable
 * @param gcSafePoint versions that are visible only at older timestamps may be deleted
 * @param barriers the barriers of this scope, by id
 * @param globalBarriers the barriers that apply to all keyspaces, by id
 * @param oldestSession the oldest min start TS, which older TiDB servers write instead of a barrier
 */
public record GcState(
        long txnSafePoint,
        long gcSafePoint,
        Map<Bytes, Barrier> barriers,
        Map<Bytes, Barrier> globalBarriers,
        Optional<Session> oldestSession) {

    /**
     * The oldest running transaction of a TiDB server.
     *
     * @param server the TiDB server's id, taken from the etcd key in which it publishes its min
     *     start TS
     */
    public record Session(Bytes server, long startTs) {}

    public GcState {
        // A sorted map is copied in linear time.
        barriers = Collections.unmodifiableSortedMap(new TreeMap<>(barriers));
        globalBarriers = Collections.unmodifiableSortedMap(new TreeMap<>(globalBarriers));
        Objects.requireNonNull(oldestSession, "oldestSession");
    }

    /** Returns a state with the given safe points and no barriers. */
    public static GcState ofSafePoints(long txnSafePoint, long gcSafePoint) {
        return new GcState(txnSafePoint, gcSafePoint, Map.of(), Map.of(), Optional.empty());
    }

    /** Indexes barriers by id. */
    public static Map<Bytes, Barrier> byId(Collection<Barrier> barriers) {
        Map<Bytes, Barrier> byId = new TreeMap<>();
        barriers.forEach(barrier -> byId.put(barrier.id(), barrier));
        return byId;
    }

    GcState withTxnSafePoint(long ts) {
        return new GcState(ts, gcSafePoint, barriers, globalBarriers, oldestSession);
    }

    GcState withGcSafePoint(long ts) {
        return new GcState(txnSafePoint, ts, barriers, globalBarriers, oldestSession);
    }

    GcState withBarriers(Map<Bytes, Barrier> changed) {
        return new GcState(txnSafePoint, gcSafePoint, changed, globalBarriers, oldestSession);
    }

    GcState withGlobalBarriers(Map<Bytes, Barrier> changed) {
        return new GcState(txnSafePoint, gcSafePoint, barriers, changed, oldestSession);
    }
}
