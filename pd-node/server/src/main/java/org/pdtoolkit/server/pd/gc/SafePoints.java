package org.pdtoolkit.server.pd.gc;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.pdtoolkit.placement.PdKv;
import org.pdtoolkit.placement.gc.Barrier;
import org.pdtoolkit.placement.gc.GcChange;
import org.pdtoolkit.placement.gc.GcRefused;
import org.pdtoolkit.placement.gc.GcRules;
import org.pdtoolkit.placement.gc.GcState;
import org.pdtoolkit.server.errors.Refusal;
import org.pdtoolkit.server.pd.keyspace.KeyspaceDirectory;
import org.pdtoolkit.wire.DataErrors;
import org.pdtoolkit.wire.GoQuote;
import org.pdtoolkit.wire.keyspacepb.KeyspaceMeta;
import org.pdtoolkit.wire.keyspacepb.KeyspaceState;

/**
 * The safe points and barriers of the whole cluster.
 *
 * <p>A keyspace is named by its id; {@link GcScope#NO_KEYSPACE}, or any number that cannot be an
 * id, stands for what all keyspaces share that do not manage their own garbage collection.
 * Timestamps are unsigned.
 *
 * <p>Thread: any; never blocks. A {@link Refusal} is thrown or fails the future, as do failures of
 * placement.
 */
public final class SafePoints {
    private static final String OWN_GC = "gc_management_type";
    private static final String OWN_GC_YES = "keyspace_level";

    private final GcStore store;
    private final KeyspaceDirectory keyspaces;
    private final LongSupplier wallMillis;

    /**
     * What is known of a keyspace, or of what all others share.
     *
     * @param ownGc whether the keyspace manages its own garbage collection
     */
    public record Scoped(long keyspaceId, boolean ownGc, GcState state) {}

    /**
     * @param wallMillis unix time, by which barriers run out
     */
    public SafePoints(PdKv kv, KeyspaceDirectory keyspaces, LongSupplier wallMillis) {
        this.store = new GcStore(kv);
        this.keyspaces = keyspaces;
        this.wallMillis = wallMillis;
    }

    /** The time that barriers are measured by. */
    public long nowMillis() {
        return wallMillis.getAsLong();
    }

    /**
     * The scope in which a keyspace's reads are protected: its own, or the shared one.
     *
     * @throws Refusal there is no such keyspace
     */
    GcScope scope(long keyspaceId) {
        if (keyspaceId < 0 || keyspaceId > KeyspaceDirectory.ID_MAX) {
            return GcScope.SHARED;
        }
        KeyspaceMeta keyspace = keyspace(keyspaceId);
        return ownGc(keyspace) ? new GcScope(keyspaceId, keyspace.getName()) : GcScope.SHARED;
    }

    /**
     * The scope whose garbage collection is driven through this keyspace.
     *
     * @throws Refusal there is no such keyspace, or it does not manage its own
     */
    private GcScope drivenScope(long keyspaceId) {
        GcScope scope = scope(keyspaceId);
        if (scope.shared() && keyspaceId >= 0 && keyspaceId <= KeyspaceDirectory.ID_MAX) {
            throw new Refusal(
                    DataErrors.GC_OF_KEYSPACE_UNIFIED,
                    keyspace(keyspaceId).getName(),
                    Long.toString(keyspaceId));
        }
        return scope;
    }

    private KeyspaceMeta keyspace(long id) {
        return keyspaces.get(id).orElseThrow(() -> new Refusal(DataErrors.KEYSPACE_NOT_FOUND));
    }

    private static boolean ownGc(KeyspaceMeta keyspace) {
        return OWN_GC_YES.equals(keyspace.getConfigMap().get(OWN_GC));
    }

    public CompletableFuture<GcRules.TxnAdvance> advanceTxnSafePoint(long keyspaceId, long target) {
        GcScope scope = drivenScope(keyspaceId);
        return change(scope, s -> GcRules.advanceTxnSafePoint(s, target, nowMillis()));
    }

    public CompletableFuture<GcRules.Advance> advanceGcSafePoint(long keyspaceId, long target) {
        return change(drivenScope(keyspaceId), s -> GcRules.advanceGcSafePoint(s, target));
    }

    /** For old clients, see {@link GcRules#raiseGcSafePoint}. */
    public CompletableFuture<GcRules.Advance> raiseGcSafePoint(long keyspaceId, long target) {
        return change(drivenScope(keyspaceId), s -> GcRules.raiseGcSafePoint(s, target));
    }

    /** The GC safe point of a scope that is driven through this keyspace. */
    public CompletableFuture<Long> gcSafePoint(long keyspaceId) {
        return store.safePoints(drivenScope(keyspaceId)).thenApply(GcState::gcSafePoint);
    }

    public CompletableFuture<Barrier> setBarrier(
            long keyspaceId, String id, long ts, long ttlSeconds) {
        // PD looks at it even before the keyspace.
        decided(
                () -> {
                    GcRules.requireLifetime(ttlSeconds);
                    return null;
                });
        GcScope scope = scope(keyspaceId);
        return change(scope, s -> GcRules.setBarrier(s, id, ts, ttlSeconds, nowMillis()));
    }

    /** The future has the barrier that was there. */
    public CompletableFuture<Optional<Barrier>> deleteBarrier(long keyspaceId, String id) {
        return change(scope(keyspaceId), s -> GcRules.deleteBarrier(s, id));
    }

    /** The same for whatever an old service has left behind. */
    public CompletableFuture<Optional<Barrier>> removeService(String id) {
        return change(GcScope.SHARED, s -> GcRules.removeService(s, id));
    }

    public CompletableFuture<Barrier> setGlobalBarrier(String id, long ts, long ttlSeconds) {
        return store.changeAfter(
                GcScope.SHARED,
                state ->
                        newestTxnSafePoint()
                                .thenApply(
                                        newest ->
                                                decided(
                                                        () ->
                                                                GcRules.setGlobalBarrier(
                                                                        state,
                                                                        id,
                                                                        ts,
                                                                        ttlSeconds,
                                                                        nowMillis(),
                                                                        newest))));
    }

    /** The future has the barrier that was there. */
    public CompletableFuture<Optional<Barrier>> deleteGlobalBarrier(String id) {
        return change(GcScope.SHARED, s -> GcRules.deleteGlobalBarrier(s, id));
    }

    /** The largest transaction safe point of all scopes. */
    CompletableFuture<GcRules.OwnedTxnSafePoint> newestTxnSafePoint() {
        return GcStore.all(
                        scopes().stream()
                                .map(
                                        scope ->
                                                store.safePoints(scope)
                                                        .thenApply(state -> owned(scope, state)))
                                .toList())
                .thenApply(
                        all ->
                                all.stream()
                                        .max((a, b) -> Long.compareUnsigned(a.ts(), b.ts()))
                                        .orElseThrow());
    }

    private static GcRules.OwnedTxnSafePoint owned(GcScope scope, GcState state) {
        return new GcRules.OwnedTxnSafePoint(
                state.txnSafePoint(),
                scope.shared()
                        ? scope.name()
                        : "{ name: %s, id: %d }"
                                .formatted(GoQuote.of(scope.name()), scope.keyspaceId()));
    }

    /** The shared scope first, then the enabled keyspaces that manage their own. */
    private List<GcScope> scopes() {
        List<GcScope> scopes = new ArrayList<>(List.of(GcScope.SHARED));
        for (KeyspaceMeta keyspace : enabled()) {
            if (ownGc(keyspace)) {
                scopes.add(new GcScope(keyspace.getId(), keyspace.getName()));
            }
        }
        return scopes;
    }

    private List<KeyspaceMeta> enabled() {
        return keyspaces.all().stream()
                .filter(keyspace -> keyspace.getState() == KeyspaceState.ENABLED)
                .toList();
    }

    /**
     * State of the scope that protects a keyspace's reads.
     *
     * @param barriers whether barriers are wanted; without them it costs less
     */
    public CompletableFuture<Scoped> state(long keyspaceId, boolean barriers) {
        return state(scope(keyspaceId), barriers);
    }

    private CompletableFuture<Scoped> state(GcScope scope, boolean barriers) {
        return (barriers ? store.state(scope) : store.safePoints(scope))
                .thenApply(state -> new Scoped(scope.keyspaceId(), !scope.shared(), state));
    }

    /**
     * The shared state first, then all enabled keyspaces; those that do not manage their own
     * garbage collection have an empty state.
     */
    public CompletableFuture<List<Scoped>> states(boolean barriers) {
        List<CompletableFuture<Scoped>> states = new ArrayList<>();
        states.add(state(GcScope.SHARED, barriers));
        for (KeyspaceMeta keyspace : enabled()) {
            states.add(
                    ownGc(keyspace)
                            ? state(new GcScope(keyspace.getId(), keyspace.getName()), barriers)
                            : CompletableFuture.completedFuture(
                                    new Scoped(
                                            keyspace.getId(), false, GcState.ofSafePoints(0, 0))));
        }
        return GcStore.all(states);
    }

    <T> CompletableFuture<T> change(GcScope scope, Function<GcState, GcChange<T>> decision) {
        return store.change(scope, state -> decided(() -> decision.apply(state)));
    }

    private static <T> T decided(Supplier<T> decision) {
        try {
            return decision.get();
        } catch (GcRefused refused) {
            throw new Refusal(row(refused.reason()), refused.arguments().toArray());
        }
    }

    private static DataErrors row(GcRefused.Reason reason) {
        return switch (reason) {
            case TXN_SAFE_POINT_DECREASES -> DataErrors.TXN_SAFE_POINT_DECREASES;
            case GC_SAFE_POINT_DECREASES -> DataErrors.GC_SAFE_POINT_DECREASES;
            case GC_SAFE_POINT_BEYOND_TXN -> DataErrors.GC_SAFE_POINT_BEYOND_TXN;
            case BARRIER_TOO_LATE -> DataErrors.GC_BARRIER_TOO_LATE;
            case GLOBAL_BARRIER_TOO_LATE -> DataErrors.GLOBAL_GC_BARRIER_TOO_LATE;
            case BARRIER_ID_RESERVED -> DataErrors.GC_BARRIER_ID_RESERVED;
            case ARGUMENT -> DataErrors.INVALID_ARGUMENT;
        };
    }
}
