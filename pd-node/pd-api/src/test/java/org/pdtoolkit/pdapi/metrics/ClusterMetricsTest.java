package org.pdtoolkit.pdapi.metrics;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pdtoolkit.cluster.support.ScriptedScheduling;
import org.pdtoolkit.net.observe.MetricRegistry;
import org.pdtoolkit.net.support.MetricText;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.operator.Operator;
import org.pdtoolkit.schedule.operator.OperatorFactory;
import org.pdtoolkit.schedule.operator.OperatorRefused;
import org.pdtoolkit.schedule.region.Epoch;
import org.pdtoolkit.schedule.region.Peer;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.region.RegionFlow;
import org.pdtoolkit.schedule.scheduler.RegionScatterer;
import org.pdtoolkit.schedule.store.Store;
import org.pdtoolkit.schedule.store.StoreInfo;
import org.pdtoolkit.schedule.store.StoreStats;

/**
 * Tests the cluster metrics with three stores and one region, which has peers on the first two
 * stores.
 */
class ClusterMetricsTest {
    private static final long GIB = 1L << 30;

    private String version = "9.0.0-toolkit.1";
    private final MetricRegistry registry = new MetricRegistry();
    private final ScriptedScheduling scheduling = new ScriptedScheduling();
    private final Cluster cluster = scheduling.scheduling.cluster();
    private final ClusterMetrics metrics =
            new ClusterMetrics(
                    registry, scheduling, (work, answer) -> work.run(), () -> 0, () -> version);

    @BeforeEach
    void begin() {
        metrics.onSchedulingStarted(scheduling.scheduling);
        cluster.now(1_000);
        for (long id = 1; id <= 3; id++) {
            Map<String, String> labels = id == 3 ? Map.of("engine", "tiflash") : Map.of();
            Store store = new Store(StoreInfo.of(id, "tikv" + id, labels));
            store.heartbeat(StoreStats.ofSpace(100 * GIB, 90 * GIB, 10 * GIB), cluster.now());
            cluster.stores().put(store);
        }
        report(new Epoch(1, 1), Peer.voter(11, 1));
    }

    private void report(Epoch epoch, Peer leader) {
        scheduling.submitHeartbeat(
                Region.builder(7)
                        .epoch(epoch)
                        .peers(List.of(Peer.voter(11, 1), Peer.voter(12, 2)))
                        .leader(leader)
                        .flow(RegionFlow.ofSize(64, 1_000))
                        .reported(true)
                        .build());
    }

    private Map<String, Double> scrape() {
        assertTrue(metrics.read().isDone());
        return MetricText.read(registry.scrape());
    }

    @ParameterizedTest
    @CsvSource(
            useHeadersInDisplayName = true,
            delimiter = '|',
            quoteCharacter = '\'',
            textBlock =
"""
FIGURE | VALUE
pd_cluster_status{engine="tikv",store="1",type="store_up_count"} | 1
pd_cluster_status{engine="tikv",store="1",type="store_down_count"} | 0
pd_cluster_status{engine="tiflash",store="3",type="store_serving_count"} | 1
pd_cluster_status{engine="tikv",store="2",type="storage_size"} | 10737418240
pd_cluster_status{engine="tikv",store="2",type="region_count"} | 1
pd_scheduler_store_status{address="tikv1",store="1",type="leader_count"} | 1
pd_scheduler_store_status{address="tikv1",store="1",type="region_size"} | 64
pd_regions_status{type="miss-peer-region-count"} | 1
pd_regions_status{type="miss_peer_region_count"} | 1
pd_regions_status{type="empty-region-count"} | 0
pd_regions_offline_status{type="offline-peer-region-count"} | 0
pd_regions_label_level{type="none"} | 1
pd_config_status{type="leader-schedule-limit"} | 4
pd_config_status{type="enable-makeup-replica"} | 1
pd_config_status{type="max-merge-region-keys"} | 540000
pd_config_status{type="region-max-size"} | 144
pd_cluster_store_limit{store="1",type="add-peer"} | 15
pd_scheduler_status{kind="balance-region-scheduler",type="allow"} | 1
pd_checker_region_list{type="priority_list"} | 1
pd_rule_manager_status{type="rule_count"} | 1
pd_scheduling_allowance_status{kind="halt-scheduling"} | 0
pd_scheduler_hot_peers_summary{store="tikv",type="exp-byte-rate-read-leader"} | 0
""")
    void dashboardsFindTheStateOfTheCluster(String metric, double value) {
        assertEquals(value, scrape().get(metric));
    }

    @ParameterizedTest
    @CsvSource({"true, 0, down", "true, 21, down", "false, 0, up", "false, 21, disconnected"})
    void aNewLeaderCountsAStoreAsTheApiDoes(boolean wasDown, int seconds, String state) {
        Store store = new Store(StoreInfo.of(4, "tikv4", Map.of()));
        store.inherit(cluster.now());
        store.restoreLastHeartbeat(cluster.now() - TimeUnit.HOURS.toMillis(1));
        store.recordedDown(wasDown);
        cluster.stores().put(store);
        cluster.now(cluster.now() + seconds * 1_000L);
        String series = "pd_cluster_status{engine=\"tikv\",store=\"4\",type=\"store_%s_count\"}";
        assertEquals(1, scrape().get(series.formatted(state)));
    }

    @Test
    void operatorsAreCountedByEvent() {
        Region region = cluster.regions().get(7);
        Operator operator =
                OperatorFactory.transferLeader(cluster, region, "balance-leader-scheduler", 2);
        assertTrue(scheduling.scheduling.operators().add(operator));
        cluster.now(4_000);
        report(new Epoch(1, 1), Peer.voter(12, 2));
        Map<String, Double> metrics = scrape();
        String type = "type=\"balance-leader-scheduler\"";
        for (String event : List.of("start", "create", "finish", "remove")) {
            String name = "pd_schedule_operators_count{" + type + ",event=\"" + event + "\"}";
            assertEquals(1, metrics.get(name), event);
        }
        String took = "pd_schedule_finish_operators_duration_seconds";
        assertEquals(3, metrics.get(took + "_sum{" + type + "}"));
        assertEquals(0, metrics.get(took + "_bucket{" + type + ",le=\"2\"}"));
        assertEquals(1, metrics.get(took + "_bucket{" + type + ",le=\"4\"}"));
        String step = "pd_schedule_finish_operator_steps_duration_seconds_count";
        assertEquals(1, metrics.get(step + "{type=\"TransferLeader\"}"));
        String direction = "pd_scheduler_balance_direction{" + type;
        assertEquals(1, metrics.get(direction + ",store=\"1\",direction=\"out\"}"));
        assertEquals(1, metrics.get(direction + ",store=\"2\",direction=\"in\"}"));
    }

    @ParameterizedTest
    @CsvSource({"v6.5.12, true", "v7.5.7, true", "v8.5.3, true", "v8.5.7, false"})
    void theAnnouncedReleaseGetsTheSeriesOfItsBoards(String announced, boolean pairs) {
        version = announced;
        scheduling
                .scheduling
                .operators()
                .add(
                        OperatorFactory.transferLeader(
                                cluster, cluster.regions().get(7), "balance-leader-scheduler", 2));
        report(new Epoch(1, 1), Peer.voter(12, 2));
        Map<String, Double> metrics = scrape();
        assertEquals(300.0 * GIB, metrics.get("pd_cluster_status{type=\"storage_capacity\"}"));
        assertEquals(
                1,
                metrics.keySet().stream()
                        .filter(name -> name.contains("storage_capacity"))
                        .count());
        String moves = "pd_scheduler_balance_direction{type=\"balance-leader-scheduler\",";
        assertEquals(pairs, metrics.containsKey(moves + "source=\"1\",target=\"2\"}"));
        assertEquals(!pairs, metrics.containsKey(moves + "store=\"1\",direction=\"out\"}"));
        cluster.stores().remove(1);
        assertFalse(scrape().keySet().stream().anyMatch(name -> name.contains("\"1-out\"")));
    }

    /** MONITORING.md names these series for queries that need the label {@code store}. */
    @ParameterizedTest
    @CsvSource({
        "storage_size, store_used",
        "storage_capacity, store_capacity",
        "region_count, region_count",
        "leader_count, leader_count",
        "witness_count, witness_count",
        "learner_count, learner_count"
    })
    void aSummedSizeRemainsAvailableByStore(String type, String replacement) {
        String labels = "pd_cluster_status{engine=\"tikv\",store=\"2\",type=\"";
        Double value = scrape().get(labels + type + "\"}");
        version = "v8.5.2";
        Map<String, Double> metrics = scrape();
        String series = "pd_scheduler_store_status.*store=\"2\",type=\"" + replacement + "\".";
        assertEquals(
                List.of(value),
                metrics.keySet().stream()
                        .filter(name -> name.matches(series))
                        .map(metrics::get)
                        .toList());
        assertTrue(metrics.containsKey(labels + "store_up_count\"}"));
    }

    @Test
    void scatteredRegionsAreCountedByOutcome() {
        RegionScatterer scatter = scheduling.scheduling.scatter();
        Region region = cluster.regions().get(7);
        assertThrows(OperatorRefused.class, () -> scatter.scatter(region, "", false));
        Map<String, Double> metrics = scrape();
        String counts = "pd_schedule_scatter_operators_count{type=\"skip\",event=";
        assertEquals(1, metrics.get(counts + "\"not-replicated\"}"));
    }

    @Test
    void skipReasonsOfCheckersAndSchedulersAreCounted() {
        for (int second = 1; second < 400; second++) {
            cluster.now(1_000 + second * 1_000);
            cluster.stores().all().forEach(store -> store.heartbeat(store.stats(), cluster.now()));
            scheduling.scheduling.tick(cluster.now(), () -> false);
        }
        Map<String, Double> metrics = scrape();
        assertTrue(metrics.get("pd_checker_event_count{type=\"rule_checker\",name=\"check\"}") > 0);
        String scheduler = "{type=\"balance-region-scheduler\",name=\"schedule\"}";
        assertTrue(metrics.get("pd_scheduler_event_count" + scheduler) > 0);
        assertTrue(
                metrics.keySet().stream()
                        .anyMatch(name -> name.startsWith("pd_schedule_target_filter{")));
        assertTrue(registry.scrape().contains("pd_schedule_filter{action=\"filter-target\""));
    }

    @Test
    void theSeriesOfADeletedStoreEnd() {
        operatorsAreCountedByEvent();
        skipReasonsOfCheckersAndSchedulersAreCounted();
        Predicate<String> ofStore = Pattern.compile("(store|source|target)=\"1\"").asPredicate();
        assertTrue(scrape().keySet().stream().anyMatch(ofStore));
        cluster.stores().remove(1);
        assertEquals(List.of(), scrape().keySet().stream().filter(ofStore).toList());
    }

    @Test
    void aMemberThatDoesNotLeadShowsNoState() {
        scrape();
        metrics.onSchedulingStopped();
        assertFalse(registry.scrape().contains("pd_cluster_status"));
        assertFalse(registry.scrape().contains("pd_regions_status"));
    }
}
