package org.pdtoolkit.pdapi.metrics;

import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.pdtoolkit.net.observe.MetricSamples;
import org.pdtoolkit.schedule.Scheduling;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.cluster.StoreFilter;
import org.pdtoolkit.schedule.cluster.StoreProgress;
import org.pdtoolkit.schedule.cluster.StoreScores;
import org.pdtoolkit.schedule.hot.HotPeers;
import org.pdtoolkit.schedule.hot.Loads;
import org.pdtoolkit.schedule.hot.Traffic;
import org.pdtoolkit.schedule.option.Setting;
import org.pdtoolkit.schedule.region.StoreRegions;
import org.pdtoolkit.schedule.region.StoreRegions.Part;
import org.pdtoolkit.schedule.store.NodeState;
import org.pdtoolkit.schedule.store.Store;
import org.pdtoolkit.schedule.store.StoreAssessment;
import org.pdtoolkit.schedule.store.StoreAssessment.State;
import org.pdtoolkit.schedule.store.StoreLimits.Change;
import org.pdtoolkit.schedule.store.StoreStats;
import org.pdtoolkit.units.PdRelease;

/**
 * Samples the per-store gauges.
 *
 * <p>Source: {@code pkg/statistics/store_collection.go} in PD.
 *
 * <p>Not thread-safe; use only on the "regions" thread.
 */
final class StoreGauges {
    /**
     * The label values for store health. Exactly one of these gauges is 1 for each store, unless
     * the store is offline or a tombstone.
     */
    private static final List<String> HEALTH =
            List.of("down", "unhealth", "disconnected", "slow", "up");

    private final Scheduling state;
    private final Cluster cluster;
    private final MetricSamples readings;
    private final boolean summed;
    private final Map<String, Double> totals = new HashMap<>();

    StoreGauges(Scheduling state, MetricSamples readings, PdRelease release) {
        this.summed = release.has(PdRelease.Trait.CLUSTER_TOTAL_METRICS);
        this.state = state;
        this.cluster = state.cluster();
        this.readings = readings;
    }

    void read() {
        List<String> locations = cluster.settings().strings(Setting.LOCATION_LABELS);
        for (Store store : cluster.stores().all()) {
            counts(store);
            if (store.removed()) {
                continue;
            }
            String id = Long.toUnsignedString(store.id());
            for (String label : locations) {
                String value = store.info().label(label);
                String place = label + ":" + (value.isEmpty() ? "unknown" : value);
                readings.put(
                        "pd_cluster_placement_status",
                        Map.of("type", "label", "name", place, "store", id),
                        1);
            }
            limit(id, "add-peer", cluster.limits().rate(store.id(), Change.ADD_PEER));
            limit(id, "remove-peer", cluster.limits().rate(store.id(), Change.REMOVE_PEER));
            sizes(store);
            rates(store);
            progress(store);
            if (store.inMaintenance()) {
                long left = store.maintenance().expiresMillis() - cluster.unixMillis();
                status(store, "maintenance_left_seconds", Math.max(0, left) / 1_000.0);
            }
        }
    }

    private void limit(String id, String type, double rate) {
        readings.put("pd_cluster_store_limit", Map.of("store", id, "type", type), rate);
    }

    private void count(Store store, String type, double value) {
        String engine = store.info().tiflash() ? "tiflash" : "tikv";
        Map<String, String> labels =
                Map.of("type", type, "engine", engine, "store", Long.toUnsignedString(store.id()));
        readings.put("pd_cluster_status", labels, value);
    }

    /** Exports a size per store or as a total; never both, because some panels sum the series. */
    private void size(Store store, String type, double value) {
        if (summed) {
            readings.put(
                    "pd_cluster_status",
                    Map.of("type", type),
                    totals.merge(type, value, Double::sum));
        } else {
            count(store, type, value);
        }
    }

    /** Sets the state gauges of a store to 0 or 1. Dashboards sum them to count stores. */
    private void counts(Store store) {
        String health = store.up() ? health(store) : "";
        for (String one : HEALTH) {
            count(store, "store_" + one + "_count", one.equals(health) ? 1 : 0);
        }
        for (NodeState one : NodeState.values()) {
            String name = one.name().toLowerCase(Locale.ROOT);
            count(store, "store_" + name + "_count", store.info().state() == one ? 1 : 0);
        }
        count(store, "store_offline_count", store.removing() ? 1 : 0);
        count(store, "store_tombstone_count", store.removed() ? 1 : 0);
        boolean full =
                !store.removed() && !health.equals("down") && StoreFilter.lowSpace(cluster, store);
        count(store, "store_low_space_count", full ? 1 : 0);
    }

    private String health(Store store) {
        StoreAssessment assessment = cluster.assess(store);
        if (assessment.is(State.DOWN)) {
            return "down";
        } else if (assessment.is(State.SILENT)) {
            return assessment.silentMillis() > Store.UNHEALTHY_MILLIS ? "unhealth" : "disconnected";
        }
        return assessment.is(State.SLOW) ? "slow" : "up";
    }

    private void status(Store store, String type, double value) {
        readings.put("pd_scheduler_store_status", labels(store, type), value);
    }

    private static Map<String, String> labels(Store store, String type) {
        return Map.of(
                "address",
                store.info().address(),
                "store",
                Long.toUnsignedString(store.id()),
                "type",
                type);
    }

    private void sizes(Store store) {
        StoreStats stats = store.stats();
        StoreRegions regions = cluster.regions().onStore(store.id());
        size(store, "storage_size", stats.usedBytes());
        size(store, "storage_capacity", stats.capacityBytes());
        size(store, "region_count", regions.count());
        size(store, "leader_count", regions.count(Part.LEADER));
        size(store, "witness_count", regions.count(Part.WITNESS));
        size(store, "learner_count", regions.count(Part.LEARNER));
        status(store, "region_score", StoreScores.region(cluster, store, 0));
        status(store, "leader_score", StoreScores.leader(cluster, store, 0));
        status(store, "region_size", regions.sizeMib());
        status(store, "region_count", regions.count());
        status(store, "leader_size", regions.sizeMib(Part.LEADER));
        status(store, "leader_count", regions.count(Part.LEADER));
        status(store, "witness_count", regions.count(Part.WITNESS));
        status(store, "learner_count", regions.count(Part.LEARNER));
        status(store, "store_available", stats.availableBytes());
        status(store, "store_used", stats.usedBytes());
        status(store, "store_capacity", stats.capacityBytes());
    }

    private void rates(Store store) {
        HotPeers hot = cluster.hot();
        Loads writes = hot.rates(Traffic.WRITE, store);
        Loads reads = hot.rates(Traffic.READ, store);
        StoreRegions regions = cluster.regions().onStore(store.id());
        status(store, "store_write_rate_bytes", writes.bytes());
        status(store, "store_write_rate_keys", writes.keys());
        status(store, "store_write_query_rate", writes.queries());
        status(store, "store_read_rate_bytes", reads.bytes());
        status(store, "store_read_rate_keys", reads.keys());
        status(store, "store_read_query_rate", reads.queries());
        status(store, "store_read_cpu_usage", reads.cpu());
        status(store, "store_cpu_usage", store.stats().cpuPercent());
        status(store, "store_regions_write_rate_bytes", regions.writtenBytesPerSecond());
        status(store, "store_regions_write_rate_keys", regions.writtenKeysPerSecond());
    }

    private void progress(Store store) {
        StoreProgress progress = state.storeLifecycle().progress(store.id());
        if (progress != null) {
            String action = progress.action().name().toLowerCase(Locale.ROOT);
            Map<String, String> labels =
                    Map.of(
                            "address",
                            store.info().address(),
                            "store",
                            Long.toUnsignedString(store.id()),
                            "action",
                            action);
            readings.put("pd_cluster_progress", labels, progress.done());
            readings.put("pd_cluster_speed", labels, progress.mibPerSecond());
            readings.put("pd_cluster_eta", labels, progress.secondsLeft());
        }
    }
}
