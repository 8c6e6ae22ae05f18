package org.pdtoolkit.pdapi.metrics;

import java.util.Map;
import org.pdtoolkit.cluster.history.Coverage;
import org.pdtoolkit.cluster.history.HistoryStats;
import org.pdtoolkit.cluster.history.HistoryStream;
import org.pdtoolkit.net.observe.MetricRegistry;

/** The metrics of this member's history. PD does not have them. */
public final class HistoryMetrics {
    private HistoryMetrics() {}

    public static void register(MetricRegistry metrics, HistoryStats stats, long sizeBytes) {
        for (HistoryStream stream : HistoryStream.values()) {
            Map<String, String> labels = Map.of("stream", stream.label());
            metrics.gauge(
                            "pd_history_size_bytes",
                            "Size of the history files of a stream, in bytes.",
                            labels,
                            () -> stats.bytes(stream))
                    .gauge(
                            "pd_history_limit_bytes",
                            "The stream's share of history-size, in bytes.",
                            labels,
                            () -> stream.share(sizeBytes));
            for (Coverage.Cause cause : HistoryStats.DROP_CAUSES) {
                metrics.counter(
                        "pd_history_dropped_records_total",
                        "New history records that could not be stored.",
                        Map.of("stream", stream.label(), "cause", cause.label()),
                        () -> stats.dropped(stream, cause));
            }
        }
        metrics.counter(
                "pd_history_damage_total",
                "Parts of history files that were found damaged or missing.",
                stats::damaged);
    }
}
