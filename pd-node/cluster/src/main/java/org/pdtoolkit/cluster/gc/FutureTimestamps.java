package org.pdtoolkit.cluster.gc;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;
import org.pdtoolkit.cluster.store.ClusterTimestamps;
import org.pdtoolkit.placement.PdScheduling;
import org.pdtoolkit.placement.keys.KeyPath;
import org.pdtoolkit.placement.tso.Timestamps;
import org.pdtoolkit.schedule.Scheduling;
import org.pdtoolkit.wire.ApiException;
import org.pdtoolkit.wire.DataErrors;

/**
 * Finds and corrects the safe points, min resolved TS and external timestamp that are ahead of the
 * TSO. Such a value is a client's mistake, and no client call can lower it.
 *
 * <p>Safe points are lowered to the current timestamp and no further, because GC may have removed
 * any older version.
 *
 * <p>Thread-safe; no method blocks. Timestamps are unsigned.
 */
public final class FutureTimestamps {
    private static final Logger LOG = LogManager.getLogger(FutureTimestamps.class);

    /** Covers the time between the reads of the TSO and of the stored values. */
    private static final long TOLERANCE = Timestamps.of(60_000, 0);

    private final SafePoints safePoints;
    private final ClusterTimestamps timestamps;
    private final PdScheduling cluster;
    private final Supplier<CompletableFuture<Long>> tso;

    /** What a stored timestamp stands for. The API shows these names in lower case. */
    public enum Kind {
        GC_SAFE_POINT,
        TXN_SAFE_POINT,
        MIN_RESOLVED_TS,
        EXTERNAL_TIMESTAMP
    }

    /**
     * A stored timestamp that is ahead of the TSO.
     *
     * @param keyspaceId {@link GcScope#NO_KEYSPACE} for a value of the whole cluster
     */
    public record Value(Kind kind, long keyspaceId, long timestamp) {}

    /** The values that are ahead of the timestamp {@code current}. */
    public record Listing(long current, List<Value> values) {}

    /**
     * @param tso allocates a global timestamp
     */
    public FutureTimestamps(
            SafePoints safePoints,
            ClusterTimestamps timestamps,
            PdScheduling cluster,
            Supplier<CompletableFuture<Long>> tso) {
        this.safePoints = safePoints;
        this.timestamps = timestamps;
        this.cluster = cluster;
        this.tso = tso;
    }

    public CompletableFuture<Listing> list() {
        return tso.get().thenCompose(this::list);
    }

    private CompletableFuture<Listing> list(long current) {
        long limit = current + TOLERANCE;
        return safePoints
                .above(limit)
                .thenApply(states -> {
                    List<Value> values = new ArrayList<>();
                    states.forEach((id, state) -> add(values, id, state, limit));
                    timestamps
                            .above(limit)
                            .forEach((path, ts) -> values.add(clusterWide(path, ts)));
                    return new Listing(current, values);
                });
    }

    private static void add(List<Value> values, long keyspaceId, GcState state, long limit) {
        if (GcRules.less(limit, state.gcSafePoint())) {
            values.add(new Value(Kind.GC_SAFE_POINT, keyspaceId, state.gcSafePoint()));
        }
        values.add(new Value(Kind.TXN_SAFE_POINT, keyspaceId, state.txnSafePoint()));
    }

    private static Value clusterWide(String path, long timestamp) {
        return new Value(
                path.equals(KeyPath.MIN_RESOLVED_TS)
                        ? Kind.MIN_RESOLVED_TS
                        : Kind.EXTERNAL_TIMESTAMP,
                GcScope.NO_KEYSPACE,
                timestamp);
    }

    /**
     * Corrects all values that are ahead, and returns them. TiKV panics when its GC safe point goes
     * back, so this fails with an {@link ApiException}, before any change, if a GC safe point is
     * among them and a store is running.
     *
     * @param force skips the check of the stores
     */
    public CompletableFuture<Listing> correct(boolean force) {
        return list().thenCompose(found -> {
            boolean gc =
                    found.values().stream().anyMatch(value -> value.kind() == Kind.GC_SAFE_POINT);
            CompletableFuture<Listing> allowed =
                    gc && !force
                            ? cluster.query(state -> ifStopped(state, found))
                            : CompletableFuture.completedFuture(found);
            return allowed.thenCompose(this::correct);
        });
    }

    private static Listing ifStopped(Scheduling state, Listing found) {
        String running =
                state.cluster().stores().all().stream()
                        .filter(store -> !store.removed() && !store.silent(state.cluster().now()))
                        .map(store -> Long.toUnsignedString(store.id()))
                        .collect(Collectors.joining(", "));
        if (!running.isEmpty()) {
            throw new ApiException(DataErrors.GC_LOWERED_STORES_RUNNING, running);
        }
        if (!state.recovery().unregistered().settled()) {
            throw new ApiException(DataErrors.GC_HOLD_LEADER_NEW);
        }
        return found;
    }

    private CompletableFuture<Listing> correct(Listing found) {
        CompletableFuture<Listing> done = CompletableFuture.completedFuture(found);
        for (Value value : found.values()) {
            done =
                    done.thenCompose(previous -> correct(value, found.current()))
                            .thenApply(corrected -> logged(value, found));
        }
        return done;
    }

    private CompletableFuture<?> correct(Value value, long current) {
        return switch (value.kind()) {
            case GC_SAFE_POINT -> safePoints.lower(value.keyspaceId(), current, true);
            case TXN_SAFE_POINT -> safePoints.lower(value.keyspaceId(), current, false);
            case MIN_RESOLVED_TS, EXTERNAL_TIMESTAMP ->
                    timestamps.discardAbove(current + TOLERANCE);
        };
    }

    private static Listing logged(Value value, Listing found) {
        LOG.warn(
                "an administrator corrected a stored timestamp that was ahead of the TSO: kind={}"
                        + " keyspace={} value={} tso={}",
                value.kind(),
                value.keyspaceId(),
                Long.toUnsignedString(value.timestamp()),
                found.current());
        return found;
    }
}
