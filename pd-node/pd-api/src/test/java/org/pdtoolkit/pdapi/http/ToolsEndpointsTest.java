package org.pdtoolkit.pdapi.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.cluster.access.AuditStore;
import org.pdtoolkit.cluster.access.ServiceMiddlewareStore;
import org.pdtoolkit.cluster.access.TidbCallers;
import org.pdtoolkit.cluster.maintenance.AllocatorReset;
import org.pdtoolkit.cluster.maintenance.MaintenanceTasks;
import org.pdtoolkit.cluster.maintenance.RestoreMarkers;
import org.pdtoolkit.cluster.support.MemoryKv;
import org.pdtoolkit.cluster.support.ScriptedPlacement;
import org.pdtoolkit.kv.Op;
import org.pdtoolkit.net.observe.MetricRegistry;
import org.pdtoolkit.net.port.HttpCall;
import org.pdtoolkit.net.port.HttpReply;
import org.pdtoolkit.net.rest.Router;
import org.pdtoolkit.net.work.AdapterTimer;
import org.pdtoolkit.net.work.Retry;
import org.pdtoolkit.pdapi.access.Audit;
import org.pdtoolkit.pdapi.access.AuditLog;
import org.pdtoolkit.pdapi.access.RateLimiter;
import org.pdtoolkit.pdapi.http.access.ServiceMiddlewareEndpoints;
import org.pdtoolkit.pdapi.http.maintenance.MaintenanceEndpoints;
import org.pdtoolkit.pdapi.http.maintenance.MarkerEndpoints;
import org.pdtoolkit.pdapi.http.maintenance.RestoreEndpoints;
import org.pdtoolkit.pdapi.http.region.CacheEndpoints;
import org.pdtoolkit.placement.PdRegionCache;
import org.pdtoolkit.placement.PdRestore;
import org.pdtoolkit.placement.PdRestore.ResetResult;

/**
 * Tests the endpoints that deployment and restore tools use. Most expected responses were recorded
 * from PD.
 */
class ToolsEndpointsTest {
    private static final long NOW = 1_700_000_000_000L;

    private final ScriptedPlacement placement = new ScriptedPlacement();
    private final MemoryKv kv = new MemoryKv();
    private final AtomicLong nanos = new AtomicLong();
    private final List<String> done = new ArrayList<>();
    private final MetricRegistry metrics = new MetricRegistry();
    @AutoClose private final AdapterTimer timer = new AdapterTimer();
    private final Router router = new Router();

    private final PdRestore restore =
            new PdRestore() {
                @Override
                public CompletableFuture<ResetResult> resetTimestamp(
                        long timestamp, long aheadMillis) {
                    done.add("tso " + timestamp);
                    return CompletableFuture.completedFuture(
                            timestamp < 100
                                    ? ResetResult.BEHIND
                                    : timestamp > aheadMillis
                                            ? ResetResult.TOO_FAR
                                            : ResetResult.DONE);
                }

                @Override
                public CompletableFuture<Void> advanceIdsPast(long id) {
                    done.add("id " + id);
                    return CompletableFuture.completedFuture(null);
                }
            };

    private final PdRegionCache cache =
            new PdRegionCache() {
                @Override
                public CompletableFuture<Boolean> removeRegion(long id, boolean onDisk) {
                    done.add("region " + id + " " + onDisk);
                    return CompletableFuture.completedFuture(id == 5);
                }

                @Override
                public CompletableFuture<Void> removeAllRegions() {
                    done.add("all regions");
                    return CompletableFuture.completedFuture(null);
                }
            };

    @BeforeEach
    void open() {
        placement.bootstrapped = true;
        RateLimiter guard = new RateLimiter(new ServiceMiddlewareStore(kv), nanos::get);
        AuditLog log =
                new AuditLog(
                        new AuditStore(kv, kv::key, timer), new Retry(timer, 1, 1_000), nanos::get);
        new ServiceMiddlewareEndpoints(
                        placement,
                        guard,
                        new Audit(
                                log,
                                new TidbCallers(kv),
                                "pd1",
                                () -> NOW,
                                timer,
                                1_000,
                                () -> false),
                        "GetRegion"::equals,
                        metrics)
                .addTo(router);
        new MaintenanceEndpoints(new MaintenanceTasks(kv, () -> NOW)).addTo(router);
        new RestoreEndpoints(
                        placement, new AllocatorReset(restore, new RestoreMarkers(kv), () -> 1_000))
                .addTo(router);
        new MarkerEndpoints(new RestoreMarkers(kv)).addTo(router);
        new CacheEndpoints(placement, cache, cache::removeAllRegions).addTo(router);
        new MicroserviceEndpoints(placement).addTo(router);
    }

    private String answer(String request, String body) {
        String[] parts = request.split(" ");
        HttpCall call =
                new HttpCall(
                        parts[0],
                        "/pd/api/" + parts[1],
                        List.of(),
                        body.getBytes(StandardCharsets.UTF_8),
                        new InetSocketAddress(0),
                        new CompletableFuture<>());
        HttpReply reply = router.route(call, call.rawPath()).toCompletableFuture().join();
        return reply.status() + " " + new String(reply.body(), StandardCharsets.UTF_8).strip();
    }

    private void answers(String request, String body, String answer) {
        String actual = answer(request, body).replaceAll("\n *", "");
        boolean json = actual.endsWith("}") || actual.endsWith("]");
        assertEquals(answer, json ? actual.replace("\": ", "\":") : actual, request + " " + body);
    }

    @Test
    void requestsAreTimed() {
        answer("GET v1/service-middleware/config", "");
        String count = "pd_service_audit_handling_seconds_count{service=\"%s\",method=\"HTTP\",";
        assertTrue(
                metrics.scrape().contains(count.formatted("GetServiceMiddlewareConfig")),
                metrics::scrape);
    }

    @Test
    void oneMaintenanceTaskRunsAtATime() {
        String task =
                "{\"type\":\"upgrade\",\"id\":\"t1\",\"start_timestamp\":1700000000,"
                        + "\"description\":\"rolling\"}";
        String none = "404 \"No maintenance task is running for this type\"";
        answers("GET v2/maintenance", "", "404 \"No maintenance task is running\"");
        answers(
                "PUT v2/maintenance/upgrade/t1",
                "rolling",
                "200 \"Maintenance task started successfully.\"");
        answers("GET v2/maintenance", "", "200 [" + task + "]");
        answers("GET v2/maintenance/upgrade", "", "200 " + task);
        answers("GET v2/maintenance/other", "", none);
        answers(
                "PUT v2/maintenance/other/t2",
                "",
                "409 {\"error\":\"Another maintenance task is already running\","
                        + "\"existing_task\":"
                        + task
                        + "}");
        answers(
                "DELETE v2/maintenance/upgrade/t9",
                "",
                "409 {\"error\":\"Task ID does not match the current task\",\"existing_task\":"
                        + task
                        + "}");
        answers("DELETE v2/maintenance/other/t1", "", none);
        answers(
                "DELETE v2/maintenance/upgrade/t1",
                "",
                "200 \"Maintenance task deleted successfully.\"");
        answers("DELETE v2/maintenance/upgrade/t1", "", none);
    }

    /** A move by 0.9.0 has left pd-server's lock, and its JSON unless the type is "task". */
    @ParameterizedTest
    @CsvSource({"tikv, 5, kernel", "task, 0, ''"})
    void aTaskInPdServersFormCanBeShownAndEnded(String type, long start, String description) {
        String task =
                "{\"type\":\"%s\",\"id\":\"7\",\"start_timestamp\":%d,\"description\":\"%s\"}"
                        .formatted(type, start, description);
        store("maintenance/" + type, task);
        store("maintenance/task", type + "/7");

        answers("GET v2/maintenance", "", "200 [" + task + "]");
        assertTrue(answer("PUT v2/maintenance/other/8", "").startsWith("409"));
        assertTrue(answer("DELETE v2/maintenance/" + type + "/7", "").startsWith("200"));
        assertEquals(0, kv.read(Op.Range.of(kv.key("maintenance/" + type))).join().count());
        assertTrue(answer("PUT v2/maintenance/other/8", "").startsWith("200"));
    }

    private void store(String path, String value) {
        Op put = Op.Put.of(kv.key(path), Bytes.utf8(value));
        kv.write(Op.Txn.when(List.of(), List.of(put))).join();
    }

    @Test
    void resetTsAdvancesWithinBoundsOrByForce() {
        String refusal = "403 \"[PD:tso:ErrResetUserTimestamp]reset user timestamp failed, ";
        String route = "POST v1/admin/reset-ts";
        String lifted = "200 \"Reset ts successfully.\"";
        answers(route, "{}", "400 \"invalid tso value\"");
        answers(route, "{\"tso\":500}", "400 \"invalid tso value\"");
        answers(
                route,
                "{\"tso\":\"500\",\"force-use-larger\":1}",
                "400 \"invalid force-use-larger value\"");
        answers(route, "{\"tso\":\"500\"}", lifted);
        answers(route, "{\"tso\":\"1\"}", refusal + "the specified ts is smaller than now\"");
        answers(route, "{\"tso\":\"2000\"}", refusal + "the specified ts is too larger than now\"");
        answers(route, "{\"tso\":\"1\",\"force-use-larger\":true}", lifted);
        answers(route, "{\"tso\":\"2000\",\"force-use-larger\":true}", lifted);
    }

    @Test
    void theBaseIdIsSetOnlyDuringARestore() {
        String route = "POST v1/admin/base-alloc-id";
        answers(
                route,
                "{\"id\":\"9\"}",
                "403 can only recover alloc id when recovering mark marked");
        answers("POST v1/admin/cluster/markers/snapshot-recovering", "", "200 ");
        answers(route, "{}", "400 invalid id value");
        answers(route, "{\"id\":\"x\"}", "400 strconv.ParseUint: parsing \"x\": invalid syntax");
        answers(route, "{\"id\":\"9\"}", "200 ");
        assertEquals(List.of("id 9"), done);
    }

    @Test
    void regionsAreRemovedFromTheCache() {
        answers(
                "DELETE v1/admin/cache/region/7",
                "",
                "200 \"The region is removed from server cache.\"");
        answers(
                "DELETE v1/admin/storage/region/7",
                "",
                "400 \"failed to get target region from cache\"");
        answers(
                "DELETE v1/admin/storage/region/5",
                "",
                "200 \"The region is removed from server cache and region meta storage.\"");
        answers(
                "DELETE v1/admin/cache/regions",
                "",
                "200 \"All regions are removed from server cache.\"");
        assertEquals(
                List.of("region 7 false", "region 7 true", "region 5 true", "all regions"), done);
    }

    @Test
    void configuredRateLimitsAreEnforced() {
        String route = "POST v1/service-middleware/config/rate-limit";
        String version = "GET v2/ms/members/tso";
        answers(route, "{\"type\":\"path\"}", "400 The path is empty.");
        answers(
                route,
                "{\"type\":\"label\",\"label\":\"SetRateLimitConfig\",\"qps\":1}",
                "400 This service is in allow list whose config can not be changed.");
        answers(
                route,
                "{\"type\":\"path\",\"path\":\"/pd/api/v1/admin/cache/regions\","
                        + "\"method\":\"DELETE\",\"qps\":1}",
                "200 Rate limiter is updated.");
        answers(
                "GET v1/service-middleware/config",
                "",
                "200 {\"audit\":{\"enable-audit\":\"true\"},"
                        + "\"rate-limit\":{\"enable-rate-limit\":\"true\",\"limiter-config\":"
                        + "{\"DeleteAllRegionCache\":"
                        + "{\"QPS\":1,\"QPSBurst\":1,\"ConcurrencyLimit\":0}}},"
                        + "\"grpc-rate-limit\":{\"enable-grpc-rate-limit\":\"true\","
                        + "\"grpc-limiter-config\":{}}}");
        String limited = "DELETE v1/admin/cache/regions";
        String answered = "200 \"All regions are removed from server cache.\"";
        answers(limited, "", answered);
        answers(limited, "", "429 Too Many Requests");
        nanos.addAndGet(1_000_000_000);
        answers(limited, "", answered);
        answers(limited, "", "429 Too Many Requests");
        answers(
                "POST v1/service-middleware/config",
                "{\"enable-rate-limit\":\"false\"}",
                "200 The service-middleware config is updated.");
        answers(limited, "", answered);
        answers(version, "", "404 \"not support microservice\"");
        answers(
                route,
                "{\"type\":\"label\",\"label\":\"DeleteAllRegionCache\",\"qps\":0}",
                "200 Rate limiter is deleted.");
    }

    @Test
    void invalidRateLimitRequestsAreRejected() {
        String config = "POST v1/service-middleware/config";
        answers(config, "{\"nosuch.a\":\"1\"}", "400 config prefix nosuch not found");
        answers(config, "{\"audit.nosuch\":\"1\"}", "400 config item nosuch not found");
        answers(
                config,
                "{\"audit.enable-audit\":null}",
                "200 The service-middleware config is updated.");
        assertTrue(
                answer("GET v1/service-middleware/config", "")
                        .contains("\"enable-audit\": \"true\""),
                "null changes nothing");
        answers(
                config,
                "{\"enable-audit\":\"x\"}",
                "400 json: invalid use of ,string struct tag, trying to unmarshal \"x\" into bool");
        answers(
                config + "/grpc-rate-limit",
                "{\"label\":\"NoSuch\",\"qps\":5}",
                "400 There is no label matched.");
        answers(
                config + "/grpc-rate-limit",
                "{\"label\":\"GetRegion\"}",
                "200 gRPC limiter is not changed.");
    }
}
