package org.pdtoolkit.pdapi.metrics;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.pdtoolkit.cluster.support.ScriptedScheduling;
import org.pdtoolkit.net.observe.MetricRegistry;
import org.pdtoolkit.net.support.MetricText;
import org.pdtoolkit.schedule.region.Epoch;
import org.pdtoolkit.schedule.region.Peer;
import org.pdtoolkit.schedule.region.Region;

class HeartbeatMetricsTest {
    private static final String STORE = "address=\"host1\",store=\"1\"";

    private final MetricRegistry registry = new MetricRegistry();
    private final HeartbeatMetrics metrics = new HeartbeatMetrics(registry, id -> "host" + id);

    private static Region region(long version) {
        Peer peer = Peer.voter(11, 1);
        return Region.builder(7)
                .epoch(new Epoch(version, 1))
                .peers(List.of(peer))
                .leader(peer)
                .reported(true)
                .build();
    }

    @Test
    void theSeriesOfADeletedOrMovedStoreEnd() {
        Map<Long, String> addresses = new HashMap<>(Map.of(1L, "a", 11L, "b", 12L, "c"));
        MetricRegistry own = new MetricRegistry();
        HeartbeatMetrics heartbeats =
                new HeartbeatMetrics(own, id -> addresses.getOrDefault(id, ""));
        for (long id : addresses.keySet()) {
            heartbeats.onStoreHeartbeat(id, 1);
            heartbeats.bucketsReported(id, true, 1);
        }
        addresses.remove(1L);
        addresses.put(12L, "d");
        heartbeats.removeOutdated();
        heartbeats.sent(12, true);
        assertEquals(
                Set.of("address=\"b\",store=\"11\"", "address=\"d\",store=\"12\""),
                Pattern.compile("address=\"\\w*\",store=\"\\d+\"")
                        .matcher(own.scrape())
                        .results()
                        .map(found -> found.group())
                        .collect(Collectors.toSet()));
        heartbeats.clear();
        assertFalse(own.scrape().contains("store="));
    }

    @Test
    void reportsAndMessagesAreCountedByStore() {
        ScriptedScheduling cluster = new ScriptedScheduling();
        cluster.listener = metrics::onRegionHeartbeat;
        cluster.submitHeartbeat(region(5));
        cluster.submitHeartbeat(region(5));
        cluster.submitHeartbeat(region(4));
        metrics.onRegionBatch(List.of(region(5), region(5)), 2_000_000);
        metrics.onRegionDelay(1, 3);
        metrics.sent(1, true);
        metrics.sent(1, false);
        metrics.onStoreHeartbeat(1, 3_000_000);
        metrics.bucketsReported(1, true, 60_000);
        metrics.bucketsReported(0, false, 60_000);
        Map<String, Double> metrics = MetricText.read(registry.scrape());
        String reports = "pd_scheduler_region_heartbeat{" + STORE + ",type=\"report\",status=";
        assertEquals(2, metrics.get(reports + "\"ok\"}"));
        assertEquals(1, metrics.get(reports + "\"err\"}"));
        assertEquals(1, metrics.get("pd_cluster_region_event{event=\"update_kv\"}"));
        String messages = "pd_hbstream_region_message{" + STORE + ",type=\"push\",status=";
        assertEquals(1, metrics.get(messages + "\"ok\"}"));
        assertEquals(1, metrics.get(messages + "\"err\"}"));
        String handling = "pd_scheduler_handle_region_heartbeat_duration_seconds";
        assertEquals(0.002, metrics.get(handling + "_sum{" + STORE + "}"));
        assertEquals(2, metrics.get(handling + "_count{" + STORE + "}"));
        String delay = "pd_scheduler_region_heartbeat_latency_seconds";
        assertEquals(3, metrics.get(delay + "_sum{" + STORE + "}"));
        String answers = "pd_scheduler_handle_store_heartbeat_duration_seconds_count{";
        assertEquals(1, metrics.get(answers + STORE + "}"));
        String buckets = "pd_server_bucket_report{";
        assertEquals(1, metrics.get(buckets + STORE + ",type=\"report\",status=\"recv\"}"));
        assertEquals(1, metrics.get(buckets + STORE + ",type=\"report\",status=\"ok\"}"));
        String unknown = "address=\"\",store=\"\",type=\"report\",status=";
        assertEquals(1, metrics.get(buckets + unknown + "\"err\"}"));
        String interval = "pd_server_bucket_report_interval_seconds";
        assertEquals(60, metrics.get(interval + "_sum{" + STORE + "}"));
        assertEquals(0, metrics.get(interval + "_bucket{" + STORE + ",le=\"30\"}"));
        assertEquals(1, metrics.get(interval + "_bucket{" + STORE + ",le=\"60\"}"));
    }
}
