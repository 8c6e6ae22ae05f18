package org.pdtoolkit.cluster.store;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.pdtoolkit.placement.PdScheduling;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.cluster.StoreProgress;
import org.pdtoolkit.schedule.cluster.StoreScores;
import org.pdtoolkit.schedule.recovery.UnregisteredStores;
import org.pdtoolkit.schedule.region.StoreRegions;
import org.pdtoolkit.schedule.region.StoreRegions.Part;
import org.pdtoolkit.schedule.store.RefusedStores;
import org.pdtoolkit.schedule.store.StoreAssessment;
import org.pdtoolkit.wire.ApiException;
import org.pdtoolkit.wire.RequestErrors;
import org.pdtoolkit.wire.metapb.Store;
import org.pdtoolkit.wire.metapb.StoreLabel;
import org.pdtoolkit.wire.metapb.StoreState;

/**
 * Reads the status, labels and progress of stores.
 *
 * <p>Source: {@code BuildStoreInfo} in PD's {@code pkg/response/store.go}.
 *
 * <p>Thread-safe; no method blocks.
 */
public final class StoreQueries {

    private final PdScheduling cluster;
    private final StoreDirectory stores;

    public StoreQueries(PdScheduling cluster, StoreDirectory stores) {
        this.cluster = cluster;
        this.stores = stores;
    }

    /**
     * Returns the status of a store. Fails with an {@link ApiException} if the store is unknown.
     */
    public CompletableFuture<StoreStatus> status(long id) {
        return cluster.query(state -> {
            Store store = stores.get(id);
            if (store == null) {
                throw new ApiException(RequestErrors.STORE_NOT_THERE, Long.toUnsignedString(id));
            }
            return status(state.cluster(), store);
        });
    }

    /** Returns the status of all stores, including tombstones, sorted by id. */
    public CompletableFuture<List<StoreStatus>> all() {
        return cluster.query(state ->
                stores.all().stream().map(store -> status(state.cluster(), store)).toList());
    }

    /** Returns the stores that exist but have no record, sorted by id. */
    public CompletableFuture<List<UnregisteredStores.Entry>> unregistered() {
        return cluster.query(state -> state.recovery().unregistered().list());
    }

    /** Returns the stores that PD has refused recently, sorted by id. */
    public CompletableFuture<List<RefusedStores.Entry>> refused() {
        return cluster.query(state -> state.refusedStores().list());
    }

    private StoreStatus status(Cluster state, Store meta) {
        org.pdtoolkit.schedule.store.Store store = state.stores().get(meta.getId());
        StoreRegions regions = state.regions().onStore(meta.getId());
        return new StoreStatus(
                meta,
                stateName(state, meta),
                stores.stats(meta.getId()),
                new StoreStatus.Load(
                        regions.count(Part.LEADER),
                        regions.sizeMib(Part.LEADER),
                        store.leaderWeight(),
                        StoreScores.leader(state, store, 0)),
                new StoreStatus.Load(
                        regions.count(),
                        regions.sizeMib(),
                        store.regionWeight(),
                        StoreScores.region(state, store, 0)),
                regions.count(Part.LEARNER),
                regions.count(Part.WITNESS),
                regions.count(Part.PENDING),
                store.leaderInPaused(),
                store.leaderOutPaused());
    }

    private static String stateName(Cluster state, Store store) {
        if (store.getState() == StoreState.Up) {
            StoreAssessment assessment = state.assess(state.stores().get(store.getId()));
            if (assessment.is(StoreAssessment.State.DOWN)) {
                return "Down";
            }
            if (assessment.is(StoreAssessment.State.SILENT)) {
                return "Disconnected";
            }
        }
        return store.getState().name();
    }

    /** Returns the distinct labels of all stores, compared case-insensitively. */
    public CompletableFuture<List<StoreLabel>> labels() {
        return cluster.query(state -> {
            Map<String, StoreLabel> distinct = new LinkedHashMap<>();
            for (Store store : stores.all()) {
                for (StoreLabel label : store.getLabelsList()) {
                    String pair = label.getKey() + "=" + label.getValue();
                    distinct.putIfAbsent(pair.toLowerCase(Locale.ROOT), label);
                }
            }
            return List.copyOf(distinct.values());
        });
    }

    /** Returns the progress of a store that is Preparing or Removing; empty for any other store. */
    public CompletableFuture<Optional<StoreProgress>> progress(long id) {
        return cluster.query(state -> Optional.ofNullable(state.storeLifecycle().progress(id)));
    }

    /**
     * Returns the average progress of all stores that are Preparing or Removing, as selected by
     * {@code action}; empty if there are none.
     */
    public CompletableFuture<Optional<StoreProgress>> progress(StoreProgress.Action action) {
        return cluster.query(state -> Optional.ofNullable(state.storeLifecycle().progress(action)));
    }
}
