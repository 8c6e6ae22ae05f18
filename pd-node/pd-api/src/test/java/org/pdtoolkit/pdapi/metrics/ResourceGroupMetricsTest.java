package org.pdtoolkit.pdapi.metrics;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.TextFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.pdtoolkit.cluster.resource.GroupId;
import org.pdtoolkit.cluster.resource.ResourceGroups;
import org.pdtoolkit.cluster.resource.TokenService;
import org.pdtoolkit.cluster.settings.ControllerSettings;
import org.pdtoolkit.cluster.support.MemoryKv;
import org.pdtoolkit.net.observe.MetricRegistry;
import org.pdtoolkit.net.support.MetricText;
import org.pdtoolkit.placement.election.LeaderWriter;
import org.pdtoolkit.wire.resource_manager.ResourceGroup;
import org.pdtoolkit.wire.resource_manager.TokenBucketsRequest;

/** Moves the metrics with real token requests. Names and labels are those of PD. */
class ResourceGroupMetricsTest {
    private static final GroupId SHOP = new GroupId(7, "shop");
    private static final String LABELS = "keyspace_name=\"web\",resource_group=\"shop\"";
    private static final String NAMED =
            "keyspace_name=\"web\",name=\"shop\",resource_group=\"shop\"";

    private final MemoryKv kv = new MemoryKv();
    private final MetricRegistry metrics = new MetricRegistry();
    private long now = 1_700_000_000_000L;
    private final ResourceGroups groups = new ResourceGroups(kv, () -> now);

    @BeforeEach
    void lead() throws Exception {
        groups.begin(new LeaderWriter(kv, List.of()), failure -> {});
        ResourceGroupMetrics.register(
                metrics, groups, id -> id == 7 ? Optional.of("web") : Optional.empty());
        add(SHOP);
    }

    private void add(GroupId id) throws Exception {
        String text =
                "mode: RUMode priority: 3 r_u_settings { r_u { tokens: 40 settings {"
                        + " fill_rate: 100 burst_limit: 200 } } }";
        ResourceGroup group = TextFormat.parse(text, ResourceGroup.class);
        groups.add(id, group.toBuilder().setName(id.name()).build()).join();
    }

    private void report(String flags, String consumption) throws Exception {
        String text =
                "client_unique_id: 1 target_request_period_ms: 5000 requests {"
                        + " resource_group_name: 'shop' keyspace_id { value: 7 } %s"
                        + " consumption_since_last_request { %s } }";
        new TokenService(groups)
                .acquire(
                        TextFormat.parse(
                                text.formatted(flags, consumption), TokenBucketsRequest.class));
    }

    private Double value(String name, String labels, String type) {
        String all = labels + (type.isEmpty() ? "" : ",type=\"" + type + "\"");
        return MetricText.read(metrics.scrape()).get("resource_manager_" + name + "{" + all + "}");
    }

    @Test
    void everyReportedAmountHasItsCounter() throws Exception {
        new ControllerSettings(kv).set(Map.of("read-cpu-ms-cost", 0.5)).join();
        for (int i = 0; i < 2; i++) {
            report(
                    "",
                    """
                    r_r_u: 1 w_r_u: 2 read_bytes: 3 write_bytes: 4 total_cpu_time_ms: 25
                    sql_layer_cpu_time_ms: 10 kv_read_rpc_count: 7 kv_write_rpc_count: 8
                    read_cross_az_traffic_bytes: 9 write_cross_az_traffic_bytes: 11
                    tikv_r_u_v2: 12 tidb_r_u_v2: 13 tiflash_r_u_v2: 14
                    """);
        }
        report("is_background: true", "r_r_u: 50 kv_read_rpc_count: 1");
        report("is_tiflash: true", "r_r_u: 60");
        report("", "r_r_u: nan w_r_u: -5 total_cpu_time_ms: inf");
        String expected =
                """
                resource_unit_read_request_unit_sum tp 2
                resource_unit_read_request_unit_sum background 50
                resource_unit_read_request_unit_sum ap 60
                resource_unit_write_request_unit_sum tp 4
                resource_unit_active_request_unit_sum tp 16
                resource_unit_request_unit_v2_sum tp 78
                resource_unit_tikv_request_unit_v2_sum tp 24
                resource_unit_tidb_request_unit_v2_sum tp 26
                resource_unit_tiflash_request_unit_v2_sum tp 28
                resource_read_byte_sum tp 6
                resource_write_byte_sum tp 8
                resource_kv_cpu_time_ms_sum tp 30
                resource_sql_cpu_time_ms_sum tp 20
                resource_request_count read 15
                resource_request_count write 16
                """;
        for (String line : expected.lines().toList()) {
            String[] words = line.split(" ", -1);
            assertEquals(Double.valueOf(words[2]), value(words[0], NAMED, words[1]), line);
        }
        assertEquals(18, value("resource_cross_az_traffic_byte_sum", LABELS, "read"));
        assertEquals(22, value("resource_cross_az_traffic_byte_sum", LABELS, "write"));
        // A lower cost must not lower the counter.
        new ControllerSettings(kv).set(Map.of("read-cpu-ms-cost", 0.25)).join();
        report("", "total_cpu_time_ms: 4 sql_layer_cpu_time_ms: 4");
        assertEquals(11, value("resource_unit_sql_layer_request_unit_sum", NAMED, ""));
    }

    @Test
    void peaksCoverTheLastFullPeriod() throws Exception {
        report("", "r_r_u: 5 w_r_u: 1");
        report("", "r_r_u: 6");
        now += 1_000;
        report("", "r_r_u: 7 w_r_u: 2");
        now += 20_000;
        assertEquals(11, value("resource_unit_read_request_unit_max_per_sec", LABELS, ""));
        assertEquals(2, value("resource_unit_write_request_unit_max_per_sec", LABELS, ""));
        now += 20_000;
        assertEquals(0, value("resource_unit_read_request_unit_max_per_sec", LABELS, ""));
    }

    @Test
    void gaugesFollowSettingsAndServiceLimits() throws Exception {
        assertEquals(40, value("resource_unit_available_ru", NAMED, ""));
        assertEquals(3, value("server_group_config", LABELS, "priority"));
        assertEquals(100, value("server_group_config", LABELS, "ru_per_sec"));
        assertEquals(200, value("server_group_config", LABELS, "ru_capacity"));
        assertNull(value("resource_unit_override_settings", LABELS, "fill_rate"));
        groups.setServiceLimit(7, 10).join();
        for (int i = 0; i < 10; i++) {
            now += 1_000;
            report("ru_items { request_r_u { value: 500 } }", "");
            groups.shareLimits();
        }
        assertTrue(value("resource_unit_sampled_request_unit_per_sec", LABELS, "") > 10);
        assertEquals(10, value("resource_unit_service_limit", "keyspace_name=\"web\"", ""));
        assertEquals(10, value("resource_unit_override_settings", LABELS, "fill_rate"));
        groups.setServiceLimit(7, 0).join();
        assertFalse(metrics.scrape().contains("service_limit"));
    }

    @Test
    void seriesEndWithIdlenessTheGroupAndTheLeadership() throws Exception {
        report("", "r_r_u: 1");
        assertTrue(metrics.scrape().contains("_sum{"));
        now += 21 * 60_000;
        assertFalse(metrics.scrape().contains("_sum{"));
        report("", "r_r_u: 1");
        groups.delete(SHOP).join();
        assertFalse(metrics.scrape().contains("shop"));
        add(new GroupId(8, "orphan"));
        assertFalse(metrics.scrape().contains("orphan"));
        groups.endTerm();
        assertEquals("", metrics.scrape());
    }

    @Test
    void ofTooManyGroupsTheBusyOnesAreReported() throws Exception {
        for (int i = 0; i < ResourceGroupMetrics.GROUPS_MAX; i++) {
            add(new GroupId(7, "a" + i));
        }
        report("", "r_r_u: 1");
        assertEquals(1, value("resource_unit_read_request_unit_sum", NAMED, "tp"));
        assertEquals(
                ResourceGroupMetrics.GROUPS_MAX,
                metrics.scrape().lines().filter(line -> line.contains("unit_per_sec{")).count());
    }
}
