package org.pdtoolkit.ctl.command.doctor;

import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.pdtoolkit.api.AdminApi;
import org.pdtoolkit.api.GcApi;
import org.pdtoolkit.ctl.cli.CheckReport;
import org.pdtoolkit.ctl.model.GcStates;
import org.pdtoolkit.ctl.text.Times;
import org.pdtoolkit.ctl.text.Words;

/** Fails for safe points and other stored timestamps that are ahead of the TSO. */
record FutureTimestampChecks(ClusterView cluster, Commands commands, CheckReport report) {
    /** Covers the time between the reads of the timestamps and of the safe points. */
    private static final Duration AHEAD_MAX = Duration.ofMinutes(1);

    /** The default of max-gap-reset-ts. No step recommends moving the timestamps further. */
    private static final Duration RESET_MAX = Duration.ofHours(24);

    private static final int NAMED_MAX = 5;
    private static final String GC_SAFE_POINT = "gc_safe_point";
    private static final String GC_EFFECT = ", so TiDB refuses reads and GC may remove new writes";
    private static final Map<String, String> NAMES =
            Map.of(
                    GC_SAFE_POINT,
                    "the GC safe point",
                    "txn_safe_point",
                    "the txn safe point (service gc_worker)",
                    "min_resolved_ts",
                    "the min resolved TS",
                    "external_timestamp",
                    "the external timestamp");

    /**
     * @param points the GC safe points by keyspace id, for a server that cannot list the values
     */
    void run(Map<Long, Long> points) {
        GcApi.FutureValues listing =
                cluster.find("the values ahead of the TSO", GcApi.FUTURE_TIMESTAMPS).orElse(null);
        if (listing == null) {
            compareWithMetrics(points);
        } else if (!listing.values().isEmpty()) {
            fail(listing.values(), listing.current());
        }
    }

    private void fail(List<GcApi.FutureValue> values, long current) {
        String finding =
                values.stream()
                        .limit(NAMED_MAX)
                        .map(value -> describe(value, current))
                        .collect(Collectors.joining("; "));
        if (values.size() > NAMED_MAX) {
            finding += "; and " + Words.count(values.size() - NAMED_MAX, "more value");
        }
        boolean gc = values.stream().anyMatch(value -> value.kind().equals(GC_SAFE_POINT));
        report.failed(
                GcChecks.CHECK,
                finding,
                gc
                        ? "fix the client that stored this and stop all stores; then correct the"
                                + " values, start the stores and check the data"
                        : "fix the client that stored this, then correct the values",
                commands.pdctl("gc-state correct"));
    }

    private static String describe(GcApi.FutureValue value, long current) {
        String kind = value.kind();
        long keyspace = value.keyspaceId();
        long timestamp = value.timestamp();
        return NAMES.getOrDefault(kind, kind)
                + (keyspace == GcStates.NO_KEYSPACE ? "" : " of keyspace " + keyspace)
                + " is "
                + Long.toUnsignedString(timestamp)
                + ", "
                + ahead(Times.ofTso(current), Times.ofTso(timestamp))
                + (kind.equals(GC_SAFE_POINT) ? GC_EFFECT : "");
    }

    private static String ahead(Instant current, Instant point) {
        return Times.span(Duration.between(current, point)) + " ahead of the timestamps";
    }

    private void compareWithMetrics(Map<Long, Long> points) {
        double tsoMillis =
                cluster.metrics().values().stream()
                        .mapToDouble(metrics -> metrics.sum("pd_cluster_tso", "type=\"tso\""))
                        .max()
                        .orElse(0);
        Instant current =
                tsoMillis > 0 ? Instant.ofEpochMilli((long) tsoMillis) : cluster.connection().now();
        Instant point =
                points.values().stream()
                        .map(Times::ofTso)
                        .max(Comparator.naturalOrder())
                        .orElse(current);
        if (point.isAfter(current.plus(AHEAD_MAX))) {
            report.failed(
                    GcChecks.CHECK,
                    "a GC safe point is " + ahead(current, point) + GC_EFFECT,
                    point.isAfter(current.plus(RESET_MAX))
                            ? "stop the stores, and delete the keys of the wrong safe points with"
                                    + " etcdctl; do not move the timestamps that far"
                            : "stop the writes, and move the timestamps past "
                                    + Times.utc(point)
                                    + " with "
                                    + AdminApi.RESET_TS);
        }
    }
}
