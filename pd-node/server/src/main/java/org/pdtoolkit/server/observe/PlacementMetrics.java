package org.pdtoolkit.server.observe;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import org.pdtoolkit.net.observe.MetricRegistry;
import org.pdtoolkit.net.observe.Readings;
import org.pdtoolkit.placement.PdLeadership;
import org.pdtoolkit.placement.PdTimestamps;
import org.pdtoolkit.placement.PlacementEvent;
import org.pdtoolkit.placement.PlacementException;
import org.pdtoolkit.placement.tso.Timestamps;

/**
 * What happens to PD's leader, its timestamps, ids and clock, under the names that PD's dashboards
 * and alerts read. They see a change of the leader in that another member saves timestamps.
 *
 * <p>Thread: any.
 */
public final class PlacementMetrics {
    /** The keyspace group that PD counts under; there is no other. */
    private static final String GROUP = "0";

    private static final String TIME = "pd_cluster_tso";
    private static final String LAG = "pd_cluster_tso_gap_millionseconds";

    private final MetricRegistry metrics;
    private final PdTimestamps timestamps;
    private final LeaseMetrics leases;

    /** 1 for each datacentre that this member serves, 0 for one that it has served. */
    private final Map<String, AtomicInteger> roles = new ConcurrentHashMap<>();

    private final LongAdder saves = new LongAdder();
    private final LongAdder failedSaves = new LongAdder();
    private final LongAdder clockBehind = new LongAdder();
    private final LongAdder clockJumpsBack = new LongAdder();

    private volatile Readings ids = Readings.NONE;
    private volatile Readings cluster = Readings.NONE;

    public PlacementMetrics(
            MetricRegistry metrics, PdLeadership leadership, PdTimestamps timestamps) {
        this.metrics = metrics;
        this.timestamps = timestamps;
        leases = new LeaseMetrics(metrics, System::nanoTime);
        metrics.gauges(TIME, "Unix milliseconds of the timestamps given out now.", this::time)
                .gauges(LAG, "Wall clock less these timestamps, in milliseconds.", this::time)
                .gauges("pd_cluster_id", "Last id that this member may give out.", () -> ids)
                .gauges("pd_cluster_metadata", "Id of the cluster, as a label.", () -> cluster);
        event(metrics, "save", saves);
        event(metrics, "err_save_update_ts", failedSaves);
        event(metrics, "system_time_slow", clockBehind);
        metrics.counter(
                        "pd_monitor_time_jump_back_total",
                        "Jumps of the wall clock backwards, seen while this member led.",
                        clockJumpsBack::sum)
                .gauge(
                        "pd_tso_role",
                        "Whether this member gives out timestamps.",
                        Map.of("group", GROUP),
                        () -> leadership.serving() ? 1 : 0);
    }

    /** Takes a timestamp to see where they are; a member that gives out none has no reading. */
    private Readings time() {
        long physical;
        try {
            physical = Timestamps.physicalMillis(timestamps.allocateTimestamps(1));
        } catch (PlacementException elsewhere) {
            return Readings.NONE;
        }
        Readings time = new Readings();
        time.put(TIME, Map.of("type", "tso", "group", GROUP), physical);
        time.put(LAG, Map.of("group", GROUP), System.currentTimeMillis() - physical);
        return time;
    }

    private static Readings one(String name, String type, double value) {
        Readings one = new Readings();
        one.put(name, Map.of("type", type), value);
        return one;
    }

    private static void event(MetricRegistry metrics, String type, LongAdder count) {
        metrics.counter(
                "pd_tso_events",
                "What happened to the timestamps of this member.",
                Map.of("type", type, "group", GROUP),
                count::sum);
    }

    /** Takes note of {@code event} if there is a figure for it. */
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
                            "Whether this member gives out timestamps.",
                            Map.of("dc", datacentre, "group", GROUP),
                            role::get);
                    return role;
                });
    }
}
