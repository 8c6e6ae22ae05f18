package org.pdtoolkit.server.observe;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.cluster.support.MemoryKv;
import org.pdtoolkit.cluster.support.ScriptedPlacement;
import org.pdtoolkit.kv.Op;
import org.pdtoolkit.net.observe.MetricRegistry;
import org.pdtoolkit.net.support.MetricText;
import org.pdtoolkit.placement.PlacementError;
import org.pdtoolkit.placement.PlacementEvent;
import org.pdtoolkit.placement.PlacementEvent.ClockBehind;
import org.pdtoolkit.placement.PlacementEvent.ClockJump;
import org.pdtoolkit.placement.PlacementEvent.ClusterIdentified;
import org.pdtoolkit.placement.PlacementEvent.IdsReserved;
import org.pdtoolkit.placement.PlacementEvent.LeaseRenewal;
import org.pdtoolkit.placement.PlacementEvent.SteppedDown;
import org.pdtoolkit.placement.PlacementEvent.WindowNotSaved;
import org.pdtoolkit.placement.PlacementEvent.WindowSaved;
import org.pdtoolkit.placement.PlacementException;
import org.pdtoolkit.placement.StepDownReason;
import org.pdtoolkit.tests.support.Await;

/** Tests the metrics that PD's alerts for leader changes and clock problems use. */
class PlacementMetricsTest {
    private final MetricRegistry metrics = new MetricRegistry();
    private final ScriptedPlacement placement = new ScriptedPlacement();
    private final PlacementMetrics placementMetrics =
            new PlacementMetrics(metrics, placement, placement);

    private void assertFigure(String line) {
        assertTrue(metrics.scrape().contains("\n" + line + "\n"), metrics.scrape());
    }

    /**
     * Every series must exist before its first event; otherwise PromQL's changes() would miss that
     * event.
     */
    @Test
    void everyMetricExistsFromTheStart() {
        for (String type : new String[] {"save", "system_time_slow", "err_save_update_ts"}) {
            assertFigure("pd_tso_events{dc=\"global\",group=\"0\",type=\"" + type + "\"} 0");
        }
        assertFigure("pd_monitor_time_jump_back_total 0");
    }

    @ParameterizedTest
    @CsvSource({
        "SAVED, save, 1",
        "NOT_SAVED, err_save_update_ts, 1",
        "BEHIND, system_time_slow, 1",
        "JUMP_BACK, system_time_slow, 1",
        "JUMP_AHEAD, system_time_slow, 0"
    })
    void eventsAreCountedUnderPdsTypes(String what, String type, int count) {
        PlacementEvent event =
                switch (what) {
                    case "SAVED" -> new WindowSaved(1);
                    case "NOT_SAVED" -> new WindowNotSaved("no quorum");
                    case "BEHIND" -> new ClockBehind(20_000);
                    case "JUMP_BACK" -> new ClockJump(-600, -600);
                    default -> new ClockJump(600, 600);
                };
        placementMetrics.count(event);
        assertFigure("pd_tso_events{dc=\"global\",group=\"0\",type=\"" + type + "\"} " + count);
    }

    @Test
    void aLeaderTellsHowItsLeaseIsKept() {
        assertFalse(metrics.scrape().contains("pd_lease_"), "no leader, no lease");
        placementMetrics.count(new LeaseRenewal(true, 30_000_000, 0, 2_900_000_000L));
        placementMetrics.count(new LeaseRenewal(false, 30_000_000, 1_000_000_000, 1_900_000_000));
        placementMetrics.count(new LeaseRenewal(true, 5_000_000, 1_000_000_000, 2_900_000_000L));
        Map<String, Double> held = MetricText.read(metrics.scrape());
        String purpose = "{purpose=\"leader election\"";
        String requests = "pd_lease_keepalive_request_duration_seconds_count" + purpose;
        assertEquals(2, held.get(requests + ",result=\"success\"}"));
        assertEquals(1, held.get(requests + ",result=\"error\"}"));
        assertEquals(2, held.get("pd_lease_keepalive_tick_interval_seconds_sum" + purpose + "}"));
        String answers = "pd_lease_keepalive_response_interval_seconds_count" + purpose + "}";
        assertEquals(1, held.get(answers));
        double left = held.get("pd_lease_local_ttl_remaining_seconds" + purpose + "}");
        assertTrue(left > 0 && left <= 2.9, "left: " + left);
        placementMetrics.count(new SteppedDown(StepDownReason.LEASE_LOST));
        placementMetrics.count(new SteppedDown(StepDownReason.HAND_OVER));
        Map<String, Double> lost = MetricText.read(metrics.scrape());
        assertNull(lost.get("pd_lease_local_ttl_remaining_seconds" + purpose + "}"));
        String ends = "pd_lease_renewal_termination_total" + purpose + ",reason=";
        assertEquals(1, lost.get(ends + "\"lease_expired\"}"));
        assertEquals(1, lost.get(ends + "\"context_canceled\"}"));
    }

    @Test
    void timestampsIdsAndTheClusterIdAreExported() {
        long now = System.currentTimeMillis();
        placement.timestampSource = count -> now << 18;
        placementMetrics.count(new IdsReserved(2_000));
        placementMetrics.count(new ClusterIdentified(7, true));
        Map<String, Double> read = MetricText.read(metrics.scrape());
        assertEquals(now, read.get("pd_cluster_tso{dc=\"global\",group=\"0\",type=\"tso\"}"));
        double gap = read.get("pd_cluster_tso_gap_millionseconds{dc=\"global\",group=\"0\"}");
        assertTrue(gap >= 0 && gap < 60_000, "gap: " + gap);
        assertEquals(2_000, read.get("pd_cluster_id{type=\"idalloc\"}"));
        assertEquals(0, read.get("pd_cluster_metadata{type=\"cluster7\"}"));
        placement.timestampSource =
                count -> {
                    throw new PlacementException(PlacementError.NOT_LEADER, "pd2 leads");
                };
        assertFalse(metrics.scrape().contains("pd_cluster_tso"), "another member gives them out");
    }

    @Test
    void transactionsAreTimedByResult() {
        MemoryKv store = new MemoryKv();
        MeasuredKv kv = new MeasuredKv(store, metrics);
        Op.Txn txn = Op.Txn.when(List.of(), List.of(Op.Put.of(Bytes.utf8("a"), Bytes.utf8("b"))));
        kv.txn(txn).join();
        assertEquals("b", store.get("a"));
        Map<String, Double> samples = MetricText.read(metrics.scrape());
        String count = "pd_txn_handle_txns_duration_seconds_count{result=";
        assertEquals(1, samples.get(count + "\"success\"}"));
        assertEquals(0, samples.get(count + "\"failed\"}"));
    }

    @Test
    void aSummaryHasItsCountAndItsSum() {
        ProcessMetrics.register(metrics);
        String scraped = metrics.scrape();
        assertTrue(scraped.contains("# TYPE jvm_gc_collection_seconds summary\n"), scraped);
        System.gc();
        Await.until(
                "a recorded pause",
                () -> !metrics.scrape().contains("jvm_gc_pause_seconds_count 0\n"));
        assertTrue(scraped.contains("# TYPE jvm_gc_pause_seconds histogram\n"), scraped);
        assertTrue(scraped.contains("\njvm_gc_collection_seconds_count{gc="), scraped);
        assertTrue(scraped.contains("\njvm_gc_collection_seconds_sum{gc="), scraped);
    }
}
