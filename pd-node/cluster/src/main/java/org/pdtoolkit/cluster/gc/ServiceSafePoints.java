package org.pdtoolkit.cluster.gc;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.kv.KvException;
import org.pdtoolkit.placement.PlacementException;
import org.pdtoolkit.wire.ApiException;
import org.pdtoolkit.wire.DataErrors;

/**
 * Implements the legacy service safe point API, in which every service keeps a safe point and GC
 * uses the smallest. The GC worker's safe point maps to the txn safe point, and all others map to
 * barriers.
 *
 * <p>Source: {@code CompatibleUpdateServiceGCSafePoint} in PD's {@code pkg/gc/gc_state_manager.go}.
 */
public final class ServiceSafePoints {
    /**
     * Service id of BR, TiDB's backup and restore tool. Its safe point maps to a global barrier,
     * because a backup covers all keyspaces.
     */
    private static final Bytes BACKUP = Bytes.utf8("native_br");

    private static final Bytes SESSION = Bytes.utf8("tidb_min_start_ts_");

    private static final String OF_KEYSPACE = "@keyspace-";

    private final SafePoints safePoints;

    /**
     * The minimum service safe point, as reported to legacy clients.
     *
     * @param service the id of the service that holds it
     */
    public record MinSafePoint(Bytes service, long ts) {}

    /**
     * The service safe points of unified GC.
     *
     * @param services all barriers including expired ones, followed by the GC worker's safe point
     * @param minTs the smallest timestamp of the unexpired services
     * @param held whether {@code gcSafePoint} is withheld from the stores; see {@link GcHold}
     */
    public record Listing(List<Barrier> services, long minTs, long gcSafePoint, boolean held) {}

    public ServiceSafePoints(SafePoints safePoints) {
        this.safePoints = safePoints;
    }

    /** Returns the service safe points of unified GC. */
    public CompletableFuture<Listing> list() {
        return safePoints
                .state(GcScope.NO_KEYSPACE, true)
                .thenApply(scoped -> listing(scoped.state(), scoped.hold().isPresent()));
    }

    private Listing listing(GcState state, boolean held) {
        List<Barrier> services = new ArrayList<>(state.barriers().values());
        services.removeIf(barrier -> barrier.id().equals(GcRules.GC_WORKER));
        services.add(new Barrier(GcRules.GC_WORKER, state.txnSafePoint(), Barrier.NEVER));
        GcTime now = timeOfListing();
        long minTs = state.txnSafePoint();
        for (Barrier service : services) {
            if (!service.expired(now) && Long.compareUnsigned(service.ts(), minTs) < 0) {
                minTs = service.ts();
            }
        }
        return new Listing(services, minTs, state.gcSafePoint(), held);
    }

    /** A follower does not know the timestamps, so it lists no barrier as expired. */
    private GcTime timeOfListing() {
        try {
            return safePoints.now();
        } catch (PlacementException notLeader) {
            return GcTime.at(0);
        }
    }

    /**
     * Sets a service's safe point, or deletes it if {@code ttlSeconds} is not positive. A timestamp
     * below the txn safe point is ignored; the caller detects this from the returned minimum.
     */
    public CompletableFuture<MinSafePoint> update(
            long keyspaceId, Bytes service, long ts, long ttlSeconds) {
        GcScope scope = safePoints.scope(keyspaceId);
        GcScope own = safePoints.legacyScope(keyspaceId);
        if (service.equals(GcRules.GC_WORKER)) {
            return advance(own, ts, ttlSeconds);
        }
        // Unified GC needs a copy of a keyspace's service, which must not replace one of its own.
        Bytes copy =
                own.equals(scope) ? service : service.concat(Bytes.utf8(OF_KEYSPACE + keyspaceId));
        if (service.equals(BACKUP) && scope.shared()) {
            CompletableFuture<?> global =
                    ttlSeconds > 0
                            ? safePoints.setGlobalBarrier(copy, ts, ttlSeconds)
                            : safePoints.deleteGlobalBarrier(copy);
            // A release of PD has stored this service like any other.
            return ignoringTooLate(
                            global.thenCompose(done -> safePoints.deleteBarrier(own, service)))
                    .thenCompose(done -> safePoints.newestTxnSafePoint())
                    .thenApply(newest -> new MinSafePoint(GcRules.GC_WORKER, newest.ts()));
        }
        BiFunction<GcScope, Bytes, CompletableFuture<?>> write =
                (in, id) ->
                        ttlSeconds > 0
                                ? safePoints.setBarrier(in, keyspaceId, id, ts, ttlSeconds)
                                : safePoints.deleteBarrier(in, id);
        // An empty name is invalid, and the name of its copy would hide that.
        Bytes shared = service.isEmpty() ? service : copy;
        CompletableFuture<?> written =
                own.equals(scope)
                        ? write.apply(scope, shared)
                        : safePoints
                                .oldCopy(own, service, copy)
                                .thenCompose(old ->
                                        write.apply(scope, shared)
                                                .thenCompose(
                                                        done -> safePoints.deleteIfUnchanged(old)))
                                .thenCompose(done -> write.apply(own, service));
        return ignoringTooLate(written)
                .thenCompose(done -> safePoints.oldestProtectable(keyspaceId))
                .thenApply(oldest -> new MinSafePoint(GcRules.GC_WORKER, oldest));
    }

    private CompletableFuture<MinSafePoint> advance(GcScope scope, long ts, long ttlSeconds) {
        if (ttlSeconds != Barrier.NEVER) {
            throw new ApiException(DataErrors.GC_COLLECTOR_TTL);
        }
        return safePoints
                .raiseTxnSafePoint(scope, ts)
                .thenApply(advance ->
                        advance.reached() == ts
                                ? new MinSafePoint(GcRules.GC_WORKER, ts)
                                : new MinSafePoint(service(advance.blocker()), advance.reached()));
    }

    private static Bytes service(Optional<Blocker> blocker) {
        return blocker.map(b -> b.kind() == Blocker.Kind.SESSION ? SESSION.concat(b.id()) : b.id())
                .orElse(GcRules.GC_WORKER);
    }

    private static CompletableFuture<?> ignoringTooLate(CompletableFuture<?> update) {
        return update.<Object>thenApply(done -> done)
                .exceptionallyCompose(failure ->
                        KvException.unwrapped(failure) instanceof ApiException refused
                                        && tooLate(refused)
                                ? CompletableFuture.completedFuture("too late")
                                : CompletableFuture.failedFuture(failure));
    }

    private static boolean tooLate(ApiException refused) {
        return refused.row() == DataErrors.GC_BARRIER_TOO_LATE
                || refused.row() == DataErrors.GLOBAL_GC_BARRIER_TOO_LATE;
    }
}
