package org.pdtoolkit.tests.monitoring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.DoublePredicate;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pdtoolkit.net.support.MetricText;
import org.pdtoolkit.tests.process.EtcdSession;
import org.pdtoolkit.tests.process.NodeProcess;
import org.pdtoolkit.tests.process.ProcessCluster;
import org.pdtoolkit.tests.support.Await;
import org.pdtoolkit.tests.support.ClusterSpec;
import org.pdtoolkit.wire.etcdserverpb.LeaseGrantRequest;
import org.pdtoolkit.wire.etcdserverpb.LeaseRevokeRequest;
import org.pdtoolkit.wire.etcdserverpb.MemberAddRequest;
import org.pdtoolkit.wire.etcdserverpb.MemberPromoteRequest;
import org.pdtoolkit.wire.etcdserverpb.MemberRemoveRequest;
import org.pdtoolkit.wire.etcdserverpb.PutRequest;
import org.pdtoolkit.wire.etcdserverpb.RangeRequest;

/**
 * Moves the metrics of real members with real events, and checks the shipped queries against their
 * series.
 */
@Tag("long")
class MetricsProcessTest {
    private static final ByteString KEY = ByteString.copyFromUtf8("key");
    private static final Pattern SELECTOR = Pattern.compile("(\\w+)\\{([^}]*)}");
    private static final Pattern MATCHER = Pattern.compile("(\\w+)=~?\"([^\"]*)\"");

    /** Families without series in this cluster. Other tests move them. */
    private static final Set<String> ABSENT =
            Set.of(
                    "pd_gc_lag_seconds",
                    "pd_internal_errors_total",
                    "pd_tls_certificate_expiry_timestamp_seconds",
                    "pd_tls_client_certificate_expiry_timestamp_seconds",
                    "pd_tls_files_refused",
                    "resource_manager_resource_unit_active_request_unit_sum");

    /** promtool's remarks on names that are PD's and must stay. */
    private static final Pattern NAMES_OF_PD =
            Pattern.compile(
                    "pd_scheduler_hot_peers_summary .* type 'summary'"
                            + "|resource_manager_\\w+_per_sec .* abbreviated units");

    @TempDir Path directory;
    @AutoClose private ProcessCluster cluster;

    @BeforeEach
    void create() {
        ClusterSpec spec =
                ClusterSpec.named(List.of("m0"), directory)
                        .flags("--strict-reconfig-check=false", "--tick-interval=100ms")
                        .flags("--election-interval=1s", "--snapshot-count=10")
                        .flags("--snapshot-catchup-entries=1");
        cluster = new ProcessCluster(spec);
    }

    private String url(int member) {
        return cluster.clientUrl("m" + member);
    }

    /** Starts m1, which m0 has added. */
    private NodeProcess startSecond() {
        String both = cluster.spec().initialCluster() + ",m1=" + cluster.peerUrl("m1");
        return cluster.start("m1", both, "--initial-cluster-state=existing");
    }

    private String scrape(int member) {
        try (InputStream in = URI.create(url(member) + "/metrics").toURL().openStream()) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            // The member is still starting.
            return "";
        }
    }

    private double value(int member, String series) {
        return MetricText.read(scrape(member)).getOrDefault(series, Double.NaN);
    }

    private void await(int member, String series, DoublePredicate wanted) {
        Await.until(series + " of m" + member, () -> wanted.test(value(member, series)));
    }

    private long addLearner(EtcdSession etcd) {
        await(0, "service_member_role{service=\"PD\"}", role -> role == 1);
        for (int i = 0; i < 30; i++) {
            assertTrue(etcd.kv().put(PutRequest.newBuilder().setKey(KEY).build()).hasHeader());
        }
        MemberAddRequest add =
                MemberAddRequest.newBuilder()
                        .addPeerURLs(cluster.peerUrl("m1"))
                        .setIsLearner(true)
                        .build();
        return etcd.cluster().memberAdd(add).getMember().getID();
    }

    @Test
    void eventsMoveTheMetricsThatTheShippedQueriesRead() throws Exception {
        NodeProcess first = cluster.start("m0");
        try (EtcdSession etcd = EtcdSession.anonymous(url(0))) {
            long id = addLearner(etcd);
            NodeProcess second = startSecond();
            NodeProcess stores =
                    cluster.addStores(
                            "--stores=4", "--regions=400", "--heartbeat=1", "--region-heartbeat=1");
            stores.start();
            String to = "{To=\"" + Long.toHexString(id) + "\"}";
            long own =
                    etcd.kv()
                            .range(RangeRequest.newBuilder().setKey(KEY).build())
                            .getHeader()
                            .getMemberId();
            String from = "{From=\"" + Long.toHexString(own) + "\"}";
            String pair = "{Local=\"%x\",Remote=\"%x\"}".formatted(own, id);

            await(1, "etcd_server_is_learner", learner -> learner == 1);
            assertEquals(0, value(0, "etcd_server_is_learner"));
            await(0, "etcd_network_active_peers" + pair, up -> up == 1);
            for (String name :
                    List.of(
                            "peer_sent_bytes_total",
                            "peer_round_trip_time_seconds_count",
                            "snapshot_send_success",
                            "snapshot_send_total_duration_seconds_sum")) {
                await(0, "etcd_network_" + name + to, sum -> sum > 0);
            }
            for (String name :
                    List.of(
                            "peer_received_bytes_total",
                            "snapshot_receive_success",
                            "snapshot_receive_total_duration_seconds_sum")) {
                await(1, "etcd_network_" + name + from, sum -> sum > 0);
            }
            assertTrue(value(0, "etcd_debugging_snap_save_total_duration_seconds_count") > 0);
            leasesAreCounted(etcd);
            String scrape = shippedQueriesMatchSeries();
            stores.close();

            double late = value(0, "etcd_server_heartbeat_send_failures_total");
            first.pause();
            Thread.sleep(500);
            first.resume();
            await(0, "etcd_server_heartbeat_send_failures_total", count -> count > late);

            second.kill();
            await(0, "etcd_network_active_peers" + pair, up -> up == 0);
            assertTrue(value(0, "etcd_network_disconnected_peers_total" + pair) > 0);
            await(0, "etcd_network_peer_sent_failures_total" + to, count -> count > 0);
            assertTrue(
                    etcd.cluster()
                            .memberRemove(MemberRemoveRequest.newBuilder().setID(id).build())
                            .hasHeader());
            Await.until(
                    "no series of the removed member",
                    () -> !scrape(0).contains(Long.toHexString(id)));
            // promtool exits with 3 for remarks on style, and with 1 for invalid input.
            for (String remark :
                    MonitoringFiles.promtool(3, scrape, "check", "metrics").lines().toList()) {
                assertTrue(NAMES_OF_PD.matcher(remark).matches(), remark);
            }
        }
    }

    @Test
    @Tag("long")
    void readsWithoutAQuorumAreCounted() {
        cluster.start("m0");
        try (EtcdSession etcd = EtcdSession.anonymous(url(0))) {
            MemberPromoteRequest promote =
                    MemberPromoteRequest.newBuilder().setID(addLearner(etcd)).build();
            NodeProcess second = startSecond();
            Await.until("a promotion", () -> isPromoted(etcd, promote));
            await(1, "etcd_server_is_learner", learner -> learner == 0);
            double slow = value(0, "etcd_server_slow_read_indexes_total");
            double failed = value(0, "etcd_server_read_indexes_failed_total");
            second.kill();
            assertThrows(
                    StatusRuntimeException.class,
                    () -> etcd.kv().range(RangeRequest.newBuilder().setKey(KEY).build()));
            await(0, "etcd_server_slow_read_indexes_total", count -> count > slow);
            await(0, "etcd_server_read_indexes_failed_total", count -> count > failed);
        }
    }

    private static boolean isPromoted(EtcdSession etcd, MemberPromoteRequest request) {
        try {
            return etcd.cluster().memberPromote(request).hasHeader();
        } catch (StatusRuntimeException e) {
            // The learner has not caught up yet.
            return false;
        }
    }

    private void leasesAreCounted(EtcdSession etcd) {
        double granted = value(0, "etcd_debugging_lease_granted_total");
        double revoked = value(0, "etcd_debugging_lease_revoked_total");
        long lease =
                etcd.lease().leaseGrant(LeaseGrantRequest.newBuilder().setTTL(600).build()).getID();
        assertTrue(value(0, "etcd_debugging_lease_granted_total") > granted);
        assertTrue(
                etcd.lease()
                        .leaseRevoke(LeaseRevokeRequest.newBuilder().setID(lease).build())
                        .hasHeader());
        assertTrue(value(0, "etcd_debugging_lease_revoked_total") > revoked);
    }

    /** Starts to drain a store, checks every selector, and returns a scrape. */
    private String shippedQueriesMatchSeries() throws Exception {

        // Read the id, because it depends on the number of elections so far.
        Pattern store = Pattern.compile("store=\"(\\d+)\",type=\"store_up_count\"} 1");
        Await.until("four stores", () -> store.matcher(scrape(0)).results().count() == 4);
        String id = store.matcher(scrape(0)).results().findFirst().orElseThrow().group(1);
        HttpURLConnection delete =
                (HttpURLConnection)
                        URI.create(url(0) + "/pd/api/v1/store/" + id).toURL().openConnection();
        delete.setRequestMethod("DELETE");
        assertEquals(200, delete.getResponseCode());
        List<String> queries = new ArrayList<>(MonitoringFiles.dashboardQueries());
        MonitoringFiles.alerts().forEach(alert -> queries.add(alert.get("expr").asText()));
        Set<String> unmatched = new TreeSet<>();
        queries.forEach(query ->
                SELECTOR.matcher(query).results().forEach(found -> unmatched.add(found.group())));
        String page = Files.readString(Path.of("../docs/METRICS.md"));
        ABSENT.forEach(name -> assertTrue(page.contains("`" + name + "`"), name));
        // Prometheus itself adds "up" and "ALERTS".
        unmatched.removeIf(selector ->
                selector.matches("(up|ALERTS)\\{.*")
                        || ABSENT.contains(selector.substring(0, selector.indexOf('{'))));
        Await.value(
                "a series for each selector",
                Duration.ofMillis(200),
                () -> {
                    Set<String> series = MetricText.read(scrape(0)).keySet();
                    unmatched.removeIf(
                            selector -> series.stream().anyMatch(one -> matches(selector, one)));
                    return unmatched;
                },
                Set::isEmpty);
        String scrape = scrape(0);
        assertEquals(
                List.of(),
                scrape.lines()
                        .filter(line -> line.startsWith("# TYPE "))
                        .map(line -> line.split(" ", -1)[2])
                        .filter(name -> !page.contains("`" + name + "`"))
                        .toList(),
                "families that METRICS.md lacks");
        return scrape;
    }

    /** Evaluates a selector, without the labels that Prometheus adds to a target's series. */
    private static boolean matches(String selector, String series) {
        String name = selector.substring(0, selector.indexOf('{'));
        if (!series.equals(name) && !series.startsWith(name + "{")) {
            return false;
        }
        for (MatchResult label : MATCHER.matcher(selector).results().toList()) {
            String pair = ".*[{,]" + label.group(1) + "=\"(" + label.group(2) + ")\".*";
            if (!label.group(1).matches("job|cluster") && !series.matches(pair)) {
                return false;
            }
        }
        return true;
    }
}
