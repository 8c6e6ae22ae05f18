package org.pdtoolkit.cluster.gc;

import java.util.Collection;
import java.util.Collections;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import org.pdtoolkit.bytes.Bytes;

/**
 * All that decides about garbage collection in one scope: a keyspace that manages its own, or the
 * rest of the cluster.
 *
 * <p>Timestamps are unsigned.
 *
 * @param txnSafePoint what can be read at this timestamp and later stays readable
 * @param gcSafePoint versions that only older timestamps can see may be thrown away
 * @param barriers of this scope, by id
 * @param globalBarriers of the whole cluster, by id
 * @param oldestSession what old TiDB servers write of themselves instead of setting a barrier
 */
public record GcState(
        long txnSafePoint,
        long gcSafePoint,
        Map<Bytes, Barrier> barriers,
        Map<Bytes, Barrier> globalBarriers,
        Optional<Session> oldestSession) {

    /**
     * The oldest transaction of a TiDB server.
     *
     * @param server which one, as it names itself
     */
    public record Session(Bytes server, long startTs) {}

    public GcState {
        barriers = Collections.unmodifiableMap(new TreeMap<>(barriers));
        globalBarriers = Collections.unmodifiableMap(new TreeMap<>(globalBarriers));
        Objects.requireNonNull(oldestSession, "oldestSession");
    }

    /** A state of which nothing else was looked at. */
    public static GcState ofSafePoints(long txnSafePoint, long gcSafePoint) {
        return new GcState(txnSafePoint, gcSafePoint, Map.of(), Map.of(), Optional.empty());
    }

    /** Barriers by their ids. */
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
