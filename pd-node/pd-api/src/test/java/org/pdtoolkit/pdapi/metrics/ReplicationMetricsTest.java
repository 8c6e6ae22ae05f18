package org.pdtoolkit.pdapi.metrics;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pdtoolkit.cluster.replication.ReplicationMode.Progress;
import org.pdtoolkit.net.observe.MetricRegistry;
import org.pdtoolkit.net.support.MetricText;
import org.pdtoolkit.schedule.replication.DrState;
import org.pdtoolkit.schedule.replication.DrStatus;

class ReplicationMetricsTest {
    @ParameterizedTest
    @CsvSource({", 0, 0", "SYNC, 1, 9", "ASYNC_WAIT, 2, 9", "ASYNC, 3, 9", "SYNC_RECOVER, 4, 9"})
    void statesHaveTheNumbersOfPdsDashboards(DrState state, double number, double id) {
        Optional<DrStatus> status =
                Optional.ofNullable(state).map(one -> new DrStatus(one, 9, 0, List.of()));
        MetricRegistry metrics = new MetricRegistry();
        ReplicationMetrics.register(
                metrics, () -> new Progress("x", "zone", status, 4, 1, 0.25), () -> 12);
        Map<String, Double> samples = MetricText.read(metrics.scrape());
        assertEquals(number, samples.get("pd_replication_dr_state"));
        assertEquals(id, samples.get("pd_replication_dr_state_id"));
        assertEquals(0.25, samples.get("pd_replication_dr_recover_progress"));
        assertEquals(12, samples.get("pd_replication_dr_tick_total"));
    }
}
