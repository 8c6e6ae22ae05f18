package org.pdtoolkit.pdapi.metrics;

import java.util.List;
import java.util.Map;
import org.pdtoolkit.net.observe.MetricSamples;
import org.pdtoolkit.schedule.Scheduling;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.operator.StoreInfluence;
import org.pdtoolkit.schedule.option.RegionSizes;
import org.pdtoolkit.schedule.option.Setting;
import org.pdtoolkit.schedule.option.Settings;
import org.pdtoolkit.schedule.scheduler.SchedulerType;
import org.pdtoolkit.schedule.scheduler.Tolerance;
import org.pdtoolkit.schedule.store.Store;

/**
 * Samples the gauges for settings, scheduler status, checker queues and rule counts.
 *
 * <p>Source: {@code collect} in PD's {@code pkg/statistics/store_collection.go} and {@code
 * CollectSchedulerMetrics} in {@code pkg/schedule/schedulers/scheduler_controller.go}.
 *
 * <p>Not thread-safe; use only on the "regions" thread.
 */
final class SchedulingGauges {
    /**
     * The settings that PD's dashboards show. The label is the setting's name without its section.
     */
    private static final List<Setting> SHOWN =
            List.of(
                    Setting.LEADER_SCHEDULE_LIMIT,
                    Setting.REGION_SCHEDULE_LIMIT,
                    Setting.MERGE_SCHEDULE_LIMIT,
                    Setting.REPLICA_SCHEDULE_LIMIT,
                    Setting.AFFINITY_SCHEDULE_LIMIT,
                    Setting.SPLIT_SCATTER_SCHEDULE_LIMIT,
                    Setting.HOT_REGION_SCHEDULE_LIMIT,
                    Setting.HOT_REGION_CACHE_HITS_THRESHOLD,
                    Setting.MAX_REPLICAS,
                    Setting.MAX_PENDING_PEER_COUNT,
                    Setting.MAX_SNAPSHOT_COUNT,
                    Setting.MAX_MERGE_REGION_SIZE,
                    Setting.HIGH_SPACE_RATIO,
                    Setting.LOW_SPACE_RATIO,
                    Setting.TOLERANT_SIZE_RATIO,
                    Setting.ENABLE_REMOVE_DOWN_REPLICA,
                    Setting.ENABLE_REMOVE_EXTRA_REPLICA,
                    Setting.ENABLE_REPLACE_OFFLINE_REPLICA);

    private final Scheduling state;
    private final Cluster cluster;
    private final MetricSamples readings;

    SchedulingGauges(Scheduling state, MetricSamples readings) {
        this.state = state;
        this.cluster = state.cluster();
        this.readings = readings;
    }

    void read() {
        settings(cluster.settings());
        sizes(cluster.regionSizes());
        schedulers();
        if (cluster.settings().enabled(Setting.ENABLE_DEBUG_METRICS)) {
            influence();
        }
        put(
                "pd_checker_region_list",
                "pending_processed_regions",
                state.patrol().check().pendingCount());
        put("pd_checker_region_list", "priority_list", state.patrol().check().priorityCount());
        readings.put(
                "pd_checker_patrol_regions_time",
                Map.of(),
                state.patrol().lastRoundMillis() / 1_000.0);
        put("pd_rule_manager_status", "rule_count", cluster.rules().size());
        put("pd_rule_manager_status", "group_count", cluster.rules().groupCount());
        put("pd_region_label_status", "rule_count", cluster.labels().size());
        put("pd_region_label_status", "range_count", cluster.labels().rangeCount());
    }

    private void put(String name, String type, double value) {
        readings.put(name, Map.of("type", type), value);
    }

    private void settings(Settings settings) {
        for (Setting setting : SHOWN) {
            Object value = settings.get(setting);
            double number =
                    value instanceof Boolean on ? (on ? 1 : 0) : ((Number) value).doubleValue();
            String path = setting.path();
            put("pd_config_status", path.substring(path.indexOf('.') + 1), number);
        }
        put(
                "pd_config_status",
                "max-merge-region-keys",
                (double) RegionSizes.maxMergeKeys(settings));
        // Export this setting separately, because PD labels it "enable-makeup-replica", which
        // differs from the setting's name.
        boolean repairs = settings.enabled(Setting.ENABLE_MAKE_UP_REPLICA);
        put("pd_config_status", "enable-makeup-replica", repairs ? 1 : 0);
        readings.put(
                "pd_scheduling_allowance_status",
                Map.of("kind", "halt-scheduling"),
                settings.enabled(Setting.HALT_SCHEDULING) ? 1 : 0);
        readings.put(
                "pd_scheduling_allowance_status",
                Map.of("kind", "online-unsafe-recovery"),
                cluster.recovering() ? 1 : 0);
    }

    private void sizes(RegionSizes sizes) {
        put("pd_config_status", "region-max-size", sizes.maxMib());
        put("pd_config_status", "region-split-size", sizes.splitMib());
        put("pd_config_status", "region-max-keys", sizes.maxKeys());
        put("pd_config_status", "region-split-keys", sizes.splitKeys());
    }

    private void schedulers() {
        boolean halted = cluster.halted();
        for (String name : state.schedulers().names()) {
            boolean paused = state.schedulers().paused().containsKey(name);
            readings.put(
                    "pd_scheduler_status",
                    Map.of("kind", name, "type", "allow"),
                    halted || paused ? 0 : 1);
        }
        for (Store store : cluster.stores().all()) {
            if (store.evictedAsSlow()) {
                readings.put(
                        "pd_scheduler_evicted_slow_store_status",
                        Map.of("store", Long.toUnsignedString(store.id()), "slow_type", "disk"),
                        1);
            }
        }
    }

    /**
     * Samples the influence of running operators on each store, and the imbalance that the balance
     * schedulers tolerate.
     */
    private void influence() {
        for (Store store : cluster.stores().all()) {
            StoreInfluence change = state.operators().influence(store.id());
            influence(SchedulerType.BALANCE_LEADER, store, change.leaders());
            influence(SchedulerType.BALANCE_REGION, store, change.regionMib());
        }
        tolerance(SchedulerType.BALANCE_LEADER, Tolerance.leaders(cluster));
        tolerance(SchedulerType.BALANCE_REGION, Tolerance.regionMib(cluster));
    }

    private void tolerance(SchedulerType scheduler, long difference) {
        readings.put(
                "pd_scheduler_tolerant_resource",
                Map.of("scheduler", scheduler.text()),
                difference);
    }

    private void influence(SchedulerType scheduler, Store store, long change) {
        influence(scheduler, store, "source", -Math.abs(change));
        influence(scheduler, store, "target", Math.abs(change));
    }

    private void influence(SchedulerType scheduler, Store store, String type, long change) {
        String id = Long.toUnsignedString(store.id());
        readings.put(
                "pd_scheduler_op_influence",
                Map.of("scheduler", scheduler.text(), "store", id, "type", type),
                change);
    }
}
