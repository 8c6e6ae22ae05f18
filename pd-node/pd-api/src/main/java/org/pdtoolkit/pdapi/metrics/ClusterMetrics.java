package org.pdtoolkit.pdapi.metrics;

import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import org.pdtoolkit.net.observe.MetricRegistry;
import org.pdtoolkit.net.observe.Readings;
import org.pdtoolkit.placement.PdScheduling;
import org.pdtoolkit.schedule.Scheduling;
import org.pdtoolkit.schedule.cluster.RegionSurvey;
import org.pdtoolkit.schedule.cluster.RegionSurvey.Condition;

/**
 * The figures of the cluster that this member leads. What happens is counted as it happens. What
 * goes up and down is read every ten seconds, as PD does, and a scrape shows the last reading; all
 * regions are looked at on a thread apart, less often the longer that takes. Members that do not
 * lead have nothing to tell.
 *
 * <p>Thread: any; never blocks.
 */
public final class ClusterMetrics {
    /** Time between two calls of {@link #read}. */
    public static final long READ_MILLIS = 10_000;

    /** Looking at all regions takes at most this part of a processor's time. */
    private static final long SURVEY_SHARE = 50;

    /** What {@link #read} fills, with what it says. */
    private static final Map<String, String> GAUGES =
            Map.ofEntries(
                    Map.entry("pd_scheduler_store_status", "Load and scores of each store."),
                    Map.entry("pd_cluster_status", "State and size of each store, to be added up."),
                    Map.entry("pd_cluster_placement_status", "Stores by their location labels."),
                    Map.entry("pd_cluster_store_limit", "Peers a minute that a store may move."),
                    Map.entry("pd_cluster_progress", "How far stores are that come or go."),
                    Map.entry("pd_cluster_speed", "MiB a second of stores that come or go."),
                    Map.entry("pd_cluster_eta", "Seconds left to stores that come or go."),
                    Map.entry("pd_config_status", "Settings of scheduling."),
                    Map.entry("pd_scheduling_allowance_status", "What keeps scheduling halted."),
                    Map.entry("pd_scheduler_status", "Schedulers: 1 when it may work."),
                    Map.entry("pd_scheduler_op_influence", "What operators are about to change."),
                    Map.entry("pd_scheduler_tolerant_resource", "Differences left as they are."),
                    Map.entry("pd_scheduler_evicted_slow_store_status", "Stores evicted as slow."),
                    Map.entry("pd_scheduler_hot_peers_summary", "What stores carry on average."),
                    Map.entry("pd_hotspot_status", "Hot regions of each store and their load."),
                    Map.entry("pd_hotcache_status", "Hot peers remembered, and what makes one."),
                    Map.entry("pd_checker_region_list", "Regions looked at before their turn."),
                    Map.entry("pd_checker_patrol_regions_time", "Seconds for all regions once."),
                    Map.entry("pd_rule_manager_status", "Placement rules and their groups."),
                    Map.entry("pd_region_label_status", "Rules that label regions, their ranges."));

    private static final Map<String, String> REGION_GAUGES =
            Map.of(
                    "pd_regions_status", "Regions in each state.",
                    "pd_regions_offline_status", "Those with a peer on a store to be removed.",
                    "pd_regions_label_level", "Regions by the label that keeps their peers apart.");

    /** Where a long look at all regions runs. */
    public interface Background {
        void execute(Runnable work, CompletableFuture<?> answer);
    }

    private final PdScheduling cluster;
    private final Background background;
    private final LongSupplier nanos;
    private final OperatorMetrics operators;
    private final DecisionMetrics decisions;
    private final ScatterMetrics scatters;
    private volatile Readings readings = Readings.NONE;
    private volatile Readings regions = Readings.NONE;
    private volatile long nextSurvey;
    private volatile boolean surveying;

    /**
     * @param nanos monotonic
     */
    public ClusterMetrics(
            MetricRegistry metrics,
            PdScheduling cluster,
            Background background,
            LongSupplier nanos) {
        this.cluster = cluster;
        this.background = background;
        this.nanos = nanos;
        operators = new OperatorMetrics(metrics);
        decisions = new DecisionMetrics(metrics);
        scatters = new ScatterMetrics(metrics);
        nextSurvey = nanos.getAsLong();
        GAUGES.forEach((name, help) -> metrics.gauges(name, help, () -> readings));
        REGION_GAUGES.forEach((name, help) -> metrics.gauges(name, help, () -> regions));
    }

    /** Scheduling begins: this member leads. Thread: "regions". */
    public void begun(Scheduling state) {
        state.operators().watch(operators);
        state.trail(decisions);
        state.scatter().watch(scatters);
    }

    /** This member does not lead any more. */
    public void ended() {
        readings = Readings.NONE;
        regions = Readings.NONE;
    }

    /** Reads what goes up and down. */
    public CompletableFuture<Void> read() {
        return cluster.ask(
                state -> {
                    Readings now = new Readings();
                    new StoreReadings(state, now).read();
                    new SettingReadings(state, now).read();
                    new HotReadings(state.cluster().hot(), now).read();
                    readings = now;
                    if (!surveying && nanos.getAsLong() - nextSurvey >= 0) {
                        survey(RegionSurvey.of(state.cluster()));
                    }
                    return null;
                });
    }

    private void survey(RegionSurvey survey) {
        surveying = true;
        CompletableFuture<Void> done = new CompletableFuture<>();
        background.execute(
                () -> {
                    long begin = nanos.getAsLong();
                    Readings counted = counted(survey.counts());
                    if (readings != Readings.NONE) {
                        regions = counted;
                    }
                    long end = nanos.getAsLong();
                    nextSurvey = end + (end - begin) * SURVEY_SHARE;
                    done.complete(null);
                },
                done);
        var unused = done.whenComplete((nothing, failure) -> surveying = false);
    }

    private static Readings counted(RegionSurvey.Counts counts) {
        Readings counted = new Readings();
        counts.all().forEach((state, n) -> put(counted, "pd_regions_status", state, n));
        counts.removing()
                .forEach((state, n) -> put(counted, "pd_regions_offline_status", state, n));
        counts.isolation()
                .forEach(
                        (label, n) ->
                                counted.put("pd_regions_label_level", Map.of("type", label), n));
        // PD's alert rule on missing peers asks for this spelling.
        counted.put(
                "pd_regions_status",
                Map.of("type", "miss_peer_region_count"),
                counts.all().get(Condition.MISS_PEER));
        return counted;
    }

    private static void put(Readings readings, String name, Condition condition, int count) {
        String type = condition.text().replaceAll("-region$", "") + "-region-count";
        readings.put(name, Map.of("type", type.toLowerCase(Locale.ROOT)), count);
    }
}
