package org.pdtoolkit.schedule.forecast;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.pdtoolkit.schedule.Scheduling;
import org.pdtoolkit.schedule.checker.Checker;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.option.Settings;
import org.pdtoolkit.schedule.region.StoreRegions;
import org.pdtoolkit.schedule.scheduler.SchedulerType;
import org.pdtoolkit.schedule.store.Store;
import org.pdtoolkit.schedule.store.StoreAssessment;
import org.pdtoolkit.schedule.store.StoreAssessment.State;
import org.pdtoolkit.schedule.store.StoreInfo;
import org.pdtoolkit.schedule.store.StoreStats;

/**
 * The inputs of a forecast that are not persisted: what the stores have reported, and what is
 * paused.
 *
 * <p>Immutable and thread-safe.
 *
 * @param halts the conditions other than settings that stop the checkers, as messages for users
 * @param balancing whether balance-region-scheduler exists and is not paused
 * @param keepSurplusBelow see {@link Cluster#keepSurplusBelow()}
 */
public record ClusterStatus(
        Map<Long, StoreStatus> stores,
        List<String> halts,
        boolean balancing,
        long keepSurplusBelow) {
    /**
     * The status of one store.
     *
     * @param stats the last heartbeat; its capacity is 0 if there has been none
     * @param regions the store's peers in the region cache
     * @param obstructedMillis see {@link Store#obstructedMillis}
     * @param leavingMillis see {@link Store#leavingMillis}
     */
    public record StoreStatus(
            StoreStats stats,
            int regions,
            long regionMib,
            StoreAssessment assessment,
            long obstructedMillis,
            long leavingMillis) {
        static final StoreStatus UNKNOWN =
                new StoreStatus(
                        StoreStats.NONE,
                        0,
                        0,
                        StoreAssessment.builder(StoreInfo.of(0, "", Map.of()), Settings.DEFAULTS)
                                .build());

        /** Creates the status that a client can read from PD's API. */
        public StoreStatus(StoreStats stats, int regions, long regionMib, StoreAssessment known) {
            this(stats, regions, regionMib, known, 0, 0);
        }

        /** Returns whether a scheduler keeps leaders off the store. */
        public boolean evicted() {
            return assessment.is(State.EVICTED);
        }

        boolean silent() {
            return assessment.is(State.SILENT);
        }
    }

    public ClusterStatus {
        stores = Map.copyOf(stores);
        halts = List.copyOf(halts);
    }

    /** Creates the status of a pd-server, which keeps no surplus peers after a restore. */
    public ClusterStatus(Map<Long, StoreStatus> stores, List<String> halts, boolean balancing) {
        this(stores, halts, balancing, 0);
    }

    /**
     * Copies the status of the running cluster. Call it on the "regions" thread; the cost depends
     * only on the number of stores.
     */
    public static ClusterStatus of(Scheduling state) {
        Cluster cluster = state.cluster();
        Map<Long, StoreStatus> stores = new HashMap<>();
        for (Store store : cluster.stores().all()) {
            StoreRegions regions = cluster.regions().onStore(store.id());
            stores.put(
                    store.id(),
                    new StoreStatus(
                            store.stats(),
                            regions.count(),
                            regions.sizeMib(),
                            cluster.assess(store),
                            store.obstructedMillis(cluster.now(), cluster.unixMillis()),
                            store.leavingMillis(cluster.now())));
        }
        List<String> halts = new ArrayList<>();
        if (cluster.recovering()) {
            halts.add("scheduling is halted until unsafe recovery has ended");
        }
        if (cluster.failures().blocksScheduling()) {
            halts.add("an invalid record stops scheduling; correct it as 'pdctl doctor' says");
        }
        Checker checker = Checker.repairer(cluster);
        if (state.patrol().check().isPaused(checker)) {
            halts.add(paused(checker));
        }
        String balancer = SchedulerType.BALANCE_REGION.text();
        return new ClusterStatus(
                stores,
                halts,
                state.schedulers().names().contains(balancer)
                        && !state.schedulers().paused().containsKey(balancer),
                cluster.keepSurplusBelow());
    }

    /** Returns the entry of {@link #halts} for a paused checker. */
    public static String paused(Checker checker) {
        return "the %s checker is paused; resume it: POST {\"delay\":0} to /pd/api/v1/checker/%1$s"
                .formatted(checker.text());
    }

    /** Returns the status of a store, which is empty if the store is unknown. */
    public StoreStatus store(long id) {
        return stores.getOrDefault(id, StoreStatus.UNKNOWN);
    }
}
