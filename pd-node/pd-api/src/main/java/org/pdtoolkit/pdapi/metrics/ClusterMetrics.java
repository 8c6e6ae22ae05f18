package org.pdtoolkit.pdapi.metrics;

import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.pdtoolkit.net.observe.Histogram;
import org.pdtoolkit.net.observe.MetricRegistry;
import org.pdtoolkit.net.observe.MetricSamples;
import org.pdtoolkit.placement.PdScheduling;
import org.pdtoolkit.schedule.Scheduling;
import org.pdtoolkit.schedule.cluster.RegionStateCounts;
import org.pdtoolkit.schedule.cluster.RegionStateCounts.Condition;
import org.pdtoolkit.units.PdRelease;

/**
 * Publishes the scheduling metrics of the cluster while this member is the PD leader.
 *
 * <p>Counters are updated as events occur. Gauges are sampled every ten seconds, as in PD, and a
 * scrape returns the latest sample. Region statistics need a scan of all regions, which runs on a
 * background thread; the longer a scan takes, the less often it runs. Followers publish no samples.
 *
 * <p>Thread-safe and non-blocking.
 */
public final class ClusterMetrics {
    /** The interval between calls of {@link #read}. */
    public static final long READ_MILLIS = 10_000;

    /**
     * The pause after a region scan, as a multiple of its duration. Limits scans to about 2% of one
     * CPU.
     */
    private static final long SURVEY_SHARE = 50;

    /** The gauges that {@link #read} samples, with their help texts. */
    private static final Map<String, String> GAUGES =
            Map.ofEntries(
                    Map.entry(
                            "pd_scheduler_store_status",
                            "Scores, sizes and traffic of each store."),
                    Map.entry(
                            "pd_cluster_status",
                            "State, size and peer counts of each store. Sum the values"
                                    + " of all stores to get cluster totals."),
                    Map.entry(
                            "pd_cluster_placement_status",
                            "Location labels of each store, exported as metric labels."
                                    + " The sample value is always 1."),
                    Map.entry(
                            "pd_cluster_store_limit",
                            "Store limit, in peers added or removed per minute."),
                    Map.entry(
                            "pd_cluster_progress",
                            "Progress of stores that are being added or removed, from 0 to 1."),
                    Map.entry(
                            "pd_cluster_speed",
                            "Data transfer rate of stores being added or removed, in"
                                    + " MiB per second."),
                    Map.entry(
                            "pd_cluster_eta",
                            "Estimated seconds until a store is fully added or removed."),
                    Map.entry("pd_config_status", "Current values of scheduling settings."),
                    Map.entry(
                            "pd_scheduling_allowance_status",
                            "Whether scheduling is halted (1) or not (0), labelled by"
                                    + " the cause of the halt."),
                    Map.entry(
                            "pd_scheduler_status",
                            "1 if the scheduler may run, 0 if it is paused or"
                                    + " scheduling is halted."),
                    Map.entry(
                            "pd_scheduler_op_influence",
                            "Expected effect of running operators on each store's"
                                    + " leader count or region size."),
                    Map.entry(
                            "pd_scheduler_tolerant_resource",
                            "Imbalance between stores that a balance scheduler tolerates."),
                    Map.entry(
                            "pd_scheduler_evicted_slow_store_status",
                            "1 for each store whose leaders are evicted because it is slow."),
                    Map.entry(
                            "pd_scheduler_hot_peers_summary",
                            "Average load per TiKV store, by traffic type (read or"
                                    + " write) and load dimension."),
                    Map.entry("pd_hotspot_status", "Number and load of hot regions on each store."),
                    Map.entry(
                            "pd_hotcache_status",
                            "Size and hotness thresholds of the hot peer cache of each store."),
                    Map.entry(
                            "pd_checker_region_list",
                            "Number of regions queued for checking ahead of the regular patrol."),
                    Map.entry(
                            "pd_checker_patrol_regions_time",
                            "Duration of the last patrol over all regions, in seconds."),
                    Map.entry(
                            "pd_rule_manager_status", "Number of placement rules and rule groups."),
                    Map.entry(
                            "pd_region_label_status",
                            "Number of region label rules and of their key ranges."));

    private static final Map<String, String> REGION_GAUGES =
            Map.of(
                    "pd_regions_status", "Number of regions in each state.",
                    "pd_regions_offline_status",
                            "Number of regions with a peer on an offline store, by state.",
                    "pd_regions_label_level",
                            "Number of regions by the location label at which their"
                                    + " peers are isolated.");

    /** Runs the scan of all regions outside the "regions" thread. */
    public interface Background {
        void execute(Runnable work, CompletableFuture<?> answer);
    }

    private final PdScheduling cluster;
    private final Background background;
    private final LongSupplier nanos;
    private final Supplier<String> version;
    private final Histogram bucketDegrees = Histogram.linear(2, 11);
    private final OperatorMetrics operators;
    private final DecisionMetrics decisions;
    private final ScatterMetrics scatters;
    private volatile MetricSamples readings = MetricSamples.NONE;
    private volatile MetricSamples regions = MetricSamples.NONE;
    private volatile long nextSurvey;
    private volatile boolean surveying;

    /**
     * Registers the metrics.
     *
     * @param nanos a monotonic clock
     * @param version supplies the announced version, whose boards decide the form of some metrics
     */
    public ClusterMetrics(
            MetricRegistry metrics,
            PdScheduling cluster,
            Background background,
            LongSupplier nanos,
            Supplier<String> version) {
        this.version = version;
        this.cluster = cluster;
        this.background = background;
        this.nanos = nanos;
        operators = new OperatorMetrics(metrics, this::release);
        metrics.histogram(
                "pd_scheduler_buckets_hot_degree_hist",
                "Hot degree of the hot region buckets, sampled every 10 s.",
                bucketDegrees);
        decisions = new DecisionMetrics(metrics);
        scatters = new ScatterMetrics(metrics);
        nextSurvey = nanos.getAsLong();
        GAUGES.forEach((name, help) -> metrics.gauges(name, help, () -> readings));
        REGION_GAUGES.forEach((name, help) -> metrics.gauges(name, help, () -> regions));
    }

    /**
     * Attaches the event counters when this member starts scheduling as leader. Runs on the
     * "regions" thread.
     */
    public void onSchedulingStarted(Scheduling state) {
        state.operators().watch(operators);
        state.diagnosisListener(decisions);
        state.scatter().setListener(scatters);
    }

    /** Clears the gauges and the series of stores when this member stops being the leader. */
    public void onSchedulingStopped() {
        retainStores(id -> false);
        readings = MetricSamples.NONE;
        regions = MetricSamples.NONE;
    }

    /** Samples the gauges on the "regions" thread, and starts a region scan if one is due. */
    public CompletableFuture<Void> read() {
        return cluster.query(state -> {
            MetricSamples now = new MetricSamples();
            new StoreGauges(state, now, release()).read();
            state.cluster()
                    .hot()
                    .buckets()
                    .forEach(bucket -> bucketDegrees.record(bucket.degree()));
            new SchedulingGauges(state, now).read();
            new HotRegionGauges(state.cluster().hot(), now).read();
            readings = now;
            retainStores(id -> state.cluster().stores().get(id) != null);
            if (!surveying && nanos.getAsLong() - nextSurvey >= 0) {
                survey(RegionStateCounts.of(state.cluster()));
            }
            return null;
        });
    }

    private PdRelease release() {
        return PdRelease.parse(version.get()).orElse(PdRelease.MASTER);
    }

    private void retainStores(LongPredicate exists) {
        decisions.retainStores(exists);
        operators.retainStores(exists);
        scatters.retainStores(exists);
    }

    private void survey(RegionStateCounts survey) {
        surveying = true;
        CompletableFuture<Void> done = new CompletableFuture<>();
        background.execute(
                () -> {
                    long begin = nanos.getAsLong();
                    MetricSamples counted = counted(survey.counts());
                    if (readings != MetricSamples.NONE) {
                        regions = counted;
                    }
                    long end = nanos.getAsLong();
                    nextSurvey = end + (end - begin) * SURVEY_SHARE;
                    done.complete(null);
                },
                done);
        var unused = done.whenComplete((nothing, failure) -> surveying = false);
    }

    private static MetricSamples counted(RegionStateCounts.Counts counts) {
        MetricSamples counted = new MetricSamples();
        counts.all().forEach((state, n) -> put(counted, "pd_regions_status", state, n));
        counts.removing()
                .forEach((state, n) -> put(counted, "pd_regions_offline_status", state, n));
        counts.isolation()
                .forEach((label, n) ->
                        counted.put("pd_regions_label_level", Map.of("type", label), n));
        // Also export the missing-peer count under the label value that PD's alert rule uses.
        counted.put(
                "pd_regions_status",
                Map.of("type", "miss_peer_region_count"),
                counts.all().get(Condition.MISS_PEER));
        return counted;
    }

    private static void put(MetricSamples readings, String name, Condition condition, int count) {
        String type = condition.text().replaceAll("-region$", "") + "-region-count";
        readings.put(name, Map.of("type", type.toLowerCase(Locale.ROOT)), count);
    }
}
