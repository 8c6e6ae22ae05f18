package org.pdtoolkit.cluster.gc;

import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.kv.KeyValue;
import org.pdtoolkit.placement.Recovery;
import org.pdtoolkit.placement.keys.KeyPath;
import org.pdtoolkit.placement.tso.Timestamps;
import org.pdtoolkit.wire.ApiException;
import org.pdtoolkit.wire.DataErrors;

/**
 * The state in which PD withholds a GC safe point from the stores. After a restore or
 * force-new-cluster, the stored value may be below one that a running store has seen. TiKV panics
 * on a lower value, but only logs an error response.
 *
 * <p>The hold of a {@link GcScope} ends when a client advances its GC safe point to {@code endsAt}.
 * A lower value proves nothing: a barrier or a longer GC life time may keep it below the lost one.
 * An administrator can end the hold of all scopes; see {@link GcHolds}.
 *
 * @param cause {@code restore} or {@code forced}
 * @param sinceMillis the Unix time of the recovery
 * @param endsAt the first timestamp after the recovery, which exceeds every earlier safe point
 * @param firstNewKeyspaceId the first keyspace id that is allocated after the recovery
 */
public record GcHold(String cause, long sinceMillis, long endsAt, long firstNewKeyspaceId) {
    /** TiDB's shortest {@code tidb_gc_life_time}, by which its safe points lag at least. */
    private static final long LIFE_TIME_MILLIS = 600_000;

    /**
     * Returns the hold on the scope's GC safe point, if one is in force.
     *
     * @param records returns the record at a path, or null
     * @throws ApiException if the safe point is unreadable
     */
    public static Optional<GcHold> inForce(GcScope scope, Function<String, KeyValue> records) {
        KeyValue recovered = records.apply(KeyPath.RECOVERED);
        if (recovered == null) {
            return Optional.empty();
        }
        // A backup may contain the release of an earlier recovery.
        KeyValue released = records.apply(KeyPath.GC_HOLD_RELEASED);
        if (released != null && released.value().equals(recovered.value())) {
            return Optional.empty();
        }
        GcHold hold = of(recovered.value());
        KeyValue safePoint = records.apply(GcRecords.gcSafePointPath(scope));
        boolean advanced =
                safePoint != null
                        && safePoint.modRevision() > recovered.modRevision()
                        && Long.compareUnsigned(
                                        GcRecords.decodeGcSafePoint(scope, safePoint), hold.endsAt)
                                >= 0;
        return advanced || hold.isNew(scope, records) ? Optional.empty() : Optional.of(hold);
    }

    /**
     * Returns whether the keyspace's id was allocated after the recovery, so that it has no lost
     * safe point. An id beyond the allocator was chosen by a client, and may have been used before.
     */
    private boolean isNew(GcScope scope, Function<String, KeyValue> records) {
        if (scope.shared() || scope.keyspaceId() < firstNewKeyspaceId) {
            return false;
        }
        KeyValue allocated = records.apply(KeyPath.KEYSPACE_ALLOC_ID);
        return allocated != null
                && allocated.value().size() == Long.BYTES
                && scope.keyspaceId() <= allocated.value().toLong();
    }

    /**
     * Decodes a {@link Recovery}. If the record is invalid, only an administrator ends the hold.
     */
    private static GcHold of(Bytes record) {
        try {
            Recovery recovery = Recovery.decode(record);
            return new GcHold(
                    recovery.cause().text(),
                    recovery.millis(),
                    Timestamps.of(recovery.millis() + recovery.leadMillis(), 0),
                    recovery.firstNewKeyspaceId());
        } catch (IllegalArgumentException e) {
            return new GcHold("unknown", 0, -1, Long.MAX_VALUE);
        }
    }

    /**
     * Refuses a barrier that the lost safe point may have passed, unless it continues a stored one.
     *
     * @param stored the barriers that it may continue; see {@link BarrierIds#continues}
     */
    void requireProtectable(long ts, Stream<Barrier> stored) {
        long oldest = Timestamps.of(Math.max(0, sinceMillis - LIFE_TIME_MILLIS), 0);
        if (GcRules.less(ts, oldest) && stored.allMatch(old -> GcRules.less(ts, old.ts()))) {
            throw new ApiException(
                    DataErrors.GC_BARRIER_BEFORE_RECOVERY,
                    Long.toUnsignedString(ts),
                    Long.toUnsignedString(oldest));
        }
    }

    /** Returns the error for a request that would reveal the safe point. */
    public ApiException refusal() {
        return new ApiException(DataErrors.GC_SAFE_POINT_HELD, Long.toUnsignedString(endsAt));
    }
}
