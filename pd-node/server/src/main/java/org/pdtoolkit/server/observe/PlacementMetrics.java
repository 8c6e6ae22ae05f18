package org.pdtoolkit.server.observe;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import org.pdtoolkit.net.observe.MetricRegistry;
import org.pdtoolkit.net.observe.MetricSamples;
import org.pdtoolkit.placement.PdLeadership;
import org.pdtoolkit.placement.PdTimestamps;
import org.pdtoolkit.placement.PlacementEvent;
import org.pdtoolkit.placement.PlacementException;
import org.pdtoolkit.placement.tso.Timestamps;

/**
 * Metrics for PD leadership, TSO, ID allocation and the clock, under the names that PD's dashboards
 * and alert rules use. Those rules detect a leader change by checking which member persists the TSO
 * upper bound.
 *
 * <p>Thread-safe.
 */
public final class PlacementMetrics {
    /** The keyspace group label. Only the default group exists. */
    private static final String GROUP = "0";

    /** The dc label of the global allocator, by which the boards of PD's releases select it. */
    private static final String GLOBAL = "global";

    private static final String TIME = "pd_cluster_tso";
    private static final String LAG = "pd_cluster_tso_gap_millionseconds";

    private final MetricRegistry metrics;
    private final PdTimestamps timestamps;
    private final LeaseMetrics leases;

    /**
     * The value of the {@code pd_tso_role} gauge for each datacenter: 1 while this member is that
     * datacenter's Local TSO allocator, and 0 after it has lost that role.
     */
    private final Map<String, AtomicInteger> roles = new ConcurrentHashMap<>();

    private final LongAdder saves = new LongAdder();
    private final LongAdder failedSaves = new LongAdder();
    private final LongAdder clockBehind = new LongAdder();
    private final LongAdder clockJumpsBack = new LongAdder();

    private volatile MetricSamples ids = MetricSamples.NONE;
    private volatile MetricSamples cluster = MetricSamples.NONE;

    public PlacementMetrics(
            MetricRegistry metrics, PdLeadership leadership, PdTimestamps timestamps) {
        this.metrics = metrics;
        this.timestamps = timestamps;
        leases = new LeaseMetrics(metrics, System::nanoTime);
        metrics.gauges(TIME, "Physical part of the current TSO, in Unix milliseconds.", this::time)
                .gauges(
                        LAG,
                        "Wall clock minus the physical part of the TSO, in milliseconds.",
                        this::time)
                .gauges(
                        "pd_cluster_id",
                        "Upper end of the ID range that this member has reserved.",
                        () -> ids)
                .gauges("pd_cluster_metadata", "Cluster ID, in the type label.", () -> cluster);
        event(metrics, "save", saves);
        event(metrics, "err_save_update_ts", failedSaves);
        event(metrics, "system_time_slow", clockBehind);
        metrics.counter(
                        "pd_monitor_time_jump_back_total",
                        "Number of backward wall clock jumps seen while this member was"
                                + " the leader.",
                        clockJumpsBack::sum)
                .gauge(
                        "pd_tso_role",
                        "1 if this member is the TSO allocator, 0 otherwise.",
                        Map.of("dc", GLOBAL, "group", GROUP),
                        () -> leadership.serving() ? 1 : 0);
    }

    /**
     * Samples the TSO by allocating one timestamp. Returns no samples if this member is not the
     * allocator.
     */
    private MetricSamples time() {
        long physical;
        try {
            physical = Timestamps.physicalMillis(timestamps.allocateTimestamps(1));
        } catch (PlacementException elsewhere) {
            return MetricSamples.NONE;
        }
        MetricSamples time = new MetricSamples();
        time.put(TIME, Map.of("type", "tso", "dc", GLOBAL, "group", GROUP), physical);
        time.put(LAG, Map.of("dc", GLOBAL, "group", GROUP), System.currentTimeMillis() - physical);
        return time;
    }

    private static MetricSamples one(String name, String type, double value) {
        MetricSamples one = new MetricSamples();
        one.put(name, Map.of("type", type), value);
        return one;
    }

    private static void event(MetricRegistry metrics, String type, LongAdder count) {
        metrics.counter(
                "pd_tso_events",
                "Number of TSO events on this member, by type.",
                Map.of("type", type, "dc", GLOBAL, "group", GROUP),
                count::sum);
    }

    /** Updates the metrics that {@code event} affects, if any. */
    public void count(PlacementEvent event) {
        leases.count(event);
        if (event instanceof PlacementEvent.IdsReserved reserved) {
            ids = one("pd_cluster_id", "idalloc", reserved.lastId());
        } else if (event instanceof PlacementEvent.ClusterIdentified identified) {
            String id = Long.toUnsignedString(identified.clusterId());
            cluster = one("pd_cluster_metadata", "cluster" + id, 0);
        } else if (event instanceof PlacementEvent.WindowSaved) {
            saves.increment();
        } else if (event instanceof PlacementEvent.WindowNotSaved) {
            failedSaves.increment();
        } else if (event instanceof PlacementEvent.ClockBehind) {
            clockBehind.increment();
        } else if (event instanceof PlacementEvent.ClockJump jump && jump.jumpMillis() < 0) {
            clockBehind.increment();
            clockJumpsBack.increment();
        } else if (event instanceof PlacementEvent.AllocatorElected elected) {
            role(elected.datacentre()).set(1);
        } else if (event instanceof PlacementEvent.AllocatorSteppedDown ended) {
            role(ended.datacentre()).set(0);
        }
    }

    private AtomicInteger role(String datacentre) {
        return roles.computeIfAbsent(
                datacentre,
                unseen -> {
                    AtomicInteger role = new AtomicInteger();
                    metrics.gauge(
                            "pd_tso_role",
                            "1 if this member is the TSO allocator, 0 otherwise.",
                            Map.of("dc", datacentre, "group", GROUP),
                            role::get);
                    return role;
                });
    }
}
