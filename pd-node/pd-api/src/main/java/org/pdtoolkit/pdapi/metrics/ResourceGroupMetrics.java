package org.pdtoolkit.pdapi.metrics;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongFunction;
import java.util.function.ToDoubleFunction;
import org.pdtoolkit.cluster.resource.GroupId;
import org.pdtoolkit.cluster.resource.GroupReport;
import org.pdtoolkit.cluster.resource.GroupReport.Totals;
import org.pdtoolkit.cluster.resource.GroupReport.Workload;
import org.pdtoolkit.cluster.resource.ResourceGroups;
import org.pdtoolkit.net.observe.MetricRegistry;
import org.pdtoolkit.net.observe.MetricSamples;
import org.pdtoolkit.wire.resource_manager.Consumption;
import org.pdtoolkit.wire.resource_manager.TokenLimitSettings;

/**
 * The {@code resource_manager_*} metrics. The samples are rebuilt at each scrape, so they end with
 * their group and with the PD leadership.
 *
 * <p>Source: {@code pkg/mcs/resourcemanager/server/metrics.go} in PD.
 */
public final class ResourceGroupMetrics {
    /** The most groups, and service limits, in one scrape. A group has about 50 series. */
    static final int GROUPS_MAX = 1_000;

    private static final String UNIT = "resource_manager_resource_unit_";
    private static final String RESOURCE = "resource_manager_resource_";
    private static final String SQL_UNITS = UNIT + "sql_layer_request_unit_sum";
    private static final String CROSS_ZONE = RESOURCE + "cross_az_traffic_byte_sum";
    private static final String REQUESTS = RESOURCE + "request_count";
    private static final String AVAILABLE = UNIT + "available_ru";
    private static final String CONFIG = "resource_manager_server_group_config";
    private static final String DEMAND = UNIT + "sampled_request_unit_per_sec";
    private static final String OVERRIDE = UNIT + "override_settings";
    private static final String READ_PEAK = UNIT + "read_request_unit_max_per_sec";
    private static final String WRITE_PEAK = UNIT + "write_request_unit_max_per_sec";
    private static final String LIMIT = UNIT + "service_limit";
    private static final String KEYSPACE = "keyspace_name";

    /** A counter with one series for each workload of a group. */
    private record Sum(String name, String help, ToDoubleFunction<Totals> value) {
        static Sum of(String name, String help, ToDoubleFunction<Consumption> field) {
            return new Sum(name, help, totals -> field.applyAsDouble(totals.reported()));
        }
    }

    private static final List<Sum> SUMS =
            List.of(
                    Sum.of(
                            UNIT + "read_request_unit_sum",
                            "Read request units",
                            Consumption::getRRU),
                    Sum.of(
                            UNIT + "write_request_unit_sum",
                            "Write request units",
                            Consumption::getWRU),
                    new Sum(
                            UNIT + "active_request_unit_sum",
                            "Read, write and SQL request units",
                            all ->
                                    all.reported().getRRU()
                                            + all.reported().getWRU()
                                            + all.sqlUnits()),
                    Sum.of(
                            UNIT + "request_unit_v2_sum",
                            "Version 2 request units",
                            used ->
                                    used.getTikvRUV2()
                                            + used.getTidbRUV2()
                                            + used.getTiflashRUV2()),
                    Sum.of(
                            UNIT + "tikv_request_unit_v2_sum",
                            "Version 2 request units of TiKV",
                            Consumption::getTikvRUV2),
                    Sum.of(
                            UNIT + "tidb_request_unit_v2_sum",
                            "Version 2 request units of TiDB",
                            Consumption::getTidbRUV2),
                    Sum.of(
                            UNIT + "tiflash_request_unit_v2_sum",
                            "Version 2 request units of TiFlash",
                            Consumption::getTiflashRUV2),
                    Sum.of(RESOURCE + "read_byte_sum", "Bytes read", Consumption::getReadBytes),
                    Sum.of(
                            RESOURCE + "write_byte_sum",
                            "Bytes written",
                            Consumption::getWriteBytes),
                    new Sum(
                            RESOURCE + "kv_cpu_time_ms_sum",
                            "KV CPU milliseconds",
                            Totals::kvCpuMillis),
                    new Sum(
                            RESOURCE + "sql_cpu_time_ms_sum",
                            "SQL CPU milliseconds",
                            Totals::sqlCpuMillis));

    private final ResourceGroups groups;
    private final LongFunction<Optional<String>> keyspaceNames;
    private volatile MetricSamples samples = MetricSamples.NONE;

    private ResourceGroupMetrics(
            ResourceGroups groups, LongFunction<Optional<String>> keyspaceNames) {
        this.groups = groups;
        this.keyspaceNames = keyspaceNames;
    }

    /**
     * Registers the metrics.
     *
     * @param keyspaceNames looks up a keyspace; as in PD, groups of unknown keyspaces are left out
     */
    public static void register(
            MetricRegistry metrics,
            ResourceGroups groups,
            LongFunction<Optional<String>> keyspaceNames) {
        ResourceGroupMetrics own = new ResourceGroupMetrics(groups, keyspaceNames);
        metrics.beforeScrape(own::sample);
        for (Sum sum : SUMS) {
            metrics.counters(
                    sum.name(),
                    sum.help() + ", by resource group and type: tp, ap or background.",
                    own::samples);
        }
        metrics.counters(
                        SQL_UNITS,
                        "Request units for SQL CPU time, by resource group.",
                        own::samples)
                .counters(
                        CROSS_ZONE,
                        "Bytes read and written across zones, by resource group.",
                        own::samples)
                .counters(REQUESTS, "Read and write requests, by resource group.", own::samples)
                .gauges(
                        AVAILABLE,
                        "Request units left in the token bucket of a resource group.",
                        own::samples)
                .gauges(
                        CONFIG,
                        "Priority, fill rate and burst limit of a resource group.",
                        own::samples)
                .gauges(
                        DEMAND,
                        "Request units per second that the clients of a resource group ask for.",
                        own::samples)
                .gauges(
                        OVERRIDE,
                        "Fill rate and burst limit that a service limit imposes on a group.",
                        own::samples)
                .gauges(
                        READ_PEAK,
                        "Most read request units in one second of the last 20 s period.",
                        own::samples)
                .gauges(
                        WRITE_PEAK,
                        "Most write request units in one second of the last 20 s period.",
                        own::samples)
                .gauges(LIMIT, "Request units per second that a keyspace may use.", own::samples);
    }

    private MetricSamples samples() {
        return samples;
    }

    /** Synchronized, so that a slow scrape cannot replace newer samples with older ones. */
    private synchronized void sample() {
        MetricSamples next = new MetricSamples();
        Map<Long, Optional<String>> names =
                new HashMap<>(Map.of(GroupId.NO_KEYSPACE, Optional.of("")));
        LongFunction<Optional<String>> name = id -> names.computeIfAbsent(id, keyspaceNames::apply);
        for (GroupReport group : groups.reports(GROUPS_MAX)) {
            name.apply(group.id().keyspace())
                    .ifPresent(keyspace -> {
                        Map<String, String> labels =
                                Map.of("resource_group", group.id().name(), KEYSPACE, keyspace);
                        putState(next, labels, group);
                        putConsumption(next, labels, group);
                    });
        }
        groups.serviceLimits(GROUPS_MAX)
                .forEach((id, rate) ->
                        name.apply(id)
                                .ifPresent(keyspace ->
                                        next.put(LIMIT, Map.of(KEYSPACE, keyspace), rate)));
        samples = next;
    }

    private static void putState(MetricSamples out, Map<String, String> labels, GroupReport group) {
        out.put(DEMAND, labels, group.demand());
        out.put(READ_PEAK, labels, group.readPeak());
        out.put(WRITE_PEAK, labels, group.writePeak());
        if (group.overrideFillRate() >= 0) {
            out.put(OVERRIDE, with(labels, "type", "fill_rate"), group.overrideFillRate());
        }
        if (group.overrideBurst() >= 0) {
            out.put(OVERRIDE, with(labels, "type", "burst_limit"), group.overrideBurst());
        }
        // PD does not report the settings of the default group either.
        if (!group.id().name().equals(GroupId.DEFAULT)) {
            double tokens = group.settings().getRUSettings().getRU().getTokens();
            TokenLimitSettings limit = group.settings().getRUSettings().getRU().getSettings();
            out.put(AVAILABLE, with(labels, "name", group.id().name()), Math.max(0, tokens));
            out.put(CONFIG, with(labels, "type", "priority"), group.settings().getPriority());
            double fillRate = limit.getFillRate() < 0 ? Long.MAX_VALUE : limit.getFillRate();
            out.put(CONFIG, with(labels, "type", "ru_per_sec"), fillRate);
            out.put(CONFIG, with(labels, "type", "ru_capacity"), (double) limit.getBurstLimit());
        }
    }

    private static void putConsumption(
            MetricSamples out, Map<String, String> labels, GroupReport group) {
        if (group.consumption().isEmpty()) {
            return;
        }
        Map<String, String> named = with(labels, "name", group.id().name());
        group.consumption()
                .forEach((workload, totals) -> {
                    Map<String, String> typed = with(named, "type", label(workload));
                    SUMS.forEach(
                            sum -> out.put(sum.name(), typed, sum.value().applyAsDouble(totals)));
                });
        out.put(
                SQL_UNITS,
                named,
                group.consumption().values().stream().mapToDouble(Totals::sqlUnits).sum());
        out.put(
                REQUESTS,
                with(named, "type", "read"),
                total(group, Consumption::getKvReadRpcCount));
        out.put(
                REQUESTS,
                with(named, "type", "write"),
                total(group, Consumption::getKvWriteRpcCount));
        out.put(
                CROSS_ZONE,
                with(labels, "type", "read"),
                total(group, used -> (double) used.getReadCrossAzTrafficBytes()));
        out.put(
                CROSS_ZONE,
                with(labels, "type", "write"),
                total(group, used -> (double) used.getWriteCrossAzTrafficBytes()));
    }

    private static double total(GroupReport group, ToDoubleFunction<Consumption> field) {
        return group.consumption().values().stream().map(Totals::reported).mapToDouble(field).sum();
    }

    private static String label(Workload workload) {
        return switch (workload) {
            case FOREGROUND -> "tp";
            case BACKGROUND -> "background";
            case TIFLASH -> "ap";
        };
    }

    private static Map<String, String> with(Map<String, String> labels, String name, String value) {
        Map<String, String> more = new HashMap<>(labels);
        more.put(name, value);
        return more;
    }
}
