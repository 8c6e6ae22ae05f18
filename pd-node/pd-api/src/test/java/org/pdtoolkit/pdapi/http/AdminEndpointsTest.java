package org.pdtoolkit.pdapi.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.cluster.assembly.ClusterReaders;
import org.pdtoolkit.cluster.operator.Explanations;
import org.pdtoolkit.cluster.operator.OperatorControl;
import org.pdtoolkit.cluster.operator.RegionRequests;
import org.pdtoolkit.cluster.operator.SchedulerRequests;
import org.pdtoolkit.cluster.region.RegionStatistics;
import org.pdtoolkit.cluster.rule.LabelRequests;
import org.pdtoolkit.cluster.rule.RuleRequests;
import org.pdtoolkit.cluster.store.StoreChanges;
import org.pdtoolkit.cluster.store.StoreDirectory;
import org.pdtoolkit.cluster.store.StoreQueries;
import org.pdtoolkit.cluster.support.ScriptedPlacement;
import org.pdtoolkit.cluster.support.ScriptedScheduling;
import org.pdtoolkit.net.port.HttpCall;
import org.pdtoolkit.net.port.HttpReply;
import org.pdtoolkit.net.rest.GoTimes;
import org.pdtoolkit.net.rest.Router;
import org.pdtoolkit.net.work.AdapterTimer;
import org.pdtoolkit.pdapi.http.operator.ExplainEndpoints;
import org.pdtoolkit.pdapi.http.operator.OperatorEndpoints;
import org.pdtoolkit.pdapi.http.operator.SchedulerConfigEndpoints;
import org.pdtoolkit.pdapi.http.operator.SchedulerEndpoints;
import org.pdtoolkit.pdapi.http.region.HotEndpoints;
import org.pdtoolkit.pdapi.http.region.RegionSchedulingEndpoints;
import org.pdtoolkit.pdapi.http.rule.LabelEndpoints;
import org.pdtoolkit.pdapi.http.rule.RuleEndpoints;
import org.pdtoolkit.pdapi.http.store.StoreEndpoints;
import org.pdtoolkit.placement.keys.KeyPath;
import org.pdtoolkit.schedule.option.Setting;
import org.pdtoolkit.schedule.region.Peer;
import org.pdtoolkit.schedule.region.PeerRole;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.wire.metapb.NodeState;
import org.pdtoolkit.wire.metapb.Store;

/**
 * Tests the HTTP endpoints that control scheduling. Most expected responses were recorded from PD.
 */
class AdminEndpointsTest {
    private static final long NOW = 1_700_000_000_000L;

    private final ScriptedPlacement placement = new ScriptedPlacement();
    private final ScriptedScheduling cluster =
            new ScriptedScheduling(new ClusterReaders(() -> NOW));
    private final AdapterTimer timer = new AdapterTimer();
    private final Router router = new Router();

    @BeforeEach
    void open() {
        placement.bootstrapped = true;
        cluster.with(KeyPath.CONFIG, Bytes.utf8("{}"));
        for (long id = 1; id <= 3; id++) {
            Store store =
                    Store.newBuilder()
                            .setId(id)
                            .setAddress("127.0.0.1:" + id)
                            .setVersion("8.5.0")
                            .setNodeState(NodeState.Serving)
                            .setLastHeartbeat(System.currentTimeMillis() * 1_000_000)
                            .build();
            cluster.with(KeyPath.storePath(id), Bytes.wrap(store.toByteArray()));
        }
        Peer leader = new Peer(11, 2, PeerRole.VOTER, false);
        List<Peer> peers = List.of(leader, new Peer(12, 3, PeerRole.VOTER, false));
        cluster.submitHeartbeat(
                Region.builder(117).peers(peers).leader(leader).reported(true).build());
        StoreDirectory stores = new StoreDirectory(cluster);
        StoreChanges changes = new StoreChanges(cluster, stores);
        new StoreEndpoints(placement, new StoreQueries(cluster, stores), changes).addTo(router);
        new RuleEndpoints(placement, new RuleRequests(cluster, () -> NOW), Runnable::run)
                .addTo(router);
        new LabelEndpoints(placement, cluster, new LabelRequests(cluster), () -> NOW, Runnable::run)
                .addTo(router);
        RegionRequests requests = new RegionRequests(cluster, timer);
        new RegionSchedulingEndpoints(placement, cluster, requests).addTo(router);
        GoTimes times = new GoTimes(() -> NOW, () -> 0);
        SchedulerRequests schedulers = new SchedulerRequests(cluster);
        new OperatorEndpoints(placement, new OperatorControl(cluster, times::text), times)
                .addTo(router);
        new SchedulerEndpoints(placement, schedulers, times).addTo(router);
        new SchedulerConfigEndpoints(schedulers).addTo(router);
        new HotEndpoints(placement, new RegionStatistics(cluster), times, Runnable::run)
                .addTo(router);
        new ExplainEndpoints(placement, new Explanations(cluster)).addTo(router);
    }

    @AfterEach
    void close() {
        timer.close();
    }

    private String answer(String method, String path, String body) {
        HttpCall call =
                new HttpCall(
                        method,
                        "/pd/api/v1" + path,
                        List.of(),
                        body.getBytes(StandardCharsets.UTF_8),
                        new InetSocketAddress(0),
                        new CompletableFuture<>());
        HttpReply reply = router.route(call, call.rawPath()).toCompletableFuture().join();
        return reply.status() + " " + new String(reply.body(), StandardCharsets.UTF_8).strip();
    }

    @Test
    void theStoreListHasUnregisteredStoresIfThereAreAnyOrOnRequest() {
        String none = "200 {\"count\": 0,\"stores\": []";
        answers("GET /stores?state=2", "", none + "}");
        answers("GET /stores?state=2&unregistered", "", none + ",\"unregistered_stores\": []}");
        new StoreDirectory(cluster).onUnregisteredHeartbeat(-1);
        answers(
                "GET /stores?state=2",
                "",
                none
                        + ",\"unregistered_stores\": [{\"id\": 18446744073709551615,"
                        + "\"connected\": true,\"region_count\": 0}]}");
    }

    private void answers(String request, String body, String answer) {
        String[] parts = request.split(" ");
        String actual = answer(parts[0], parts[1], body);
        assertEquals(answer, actual.replaceAll("\\n *", ""), request + " " + body);
    }

    @Test
    void storesAreLabelledAndWeighed() {
        answers("POST /store/1/label", "{\"disk\":\"x\"}", "200 \"The store's label is updated.\"");
        answers("DELETE /store/1/label", "\"d\"", "500 \"the label key d does not exist\"");
        answers(
                "POST /store/99/label",
                "{\"a\":\"b\"}",
                "500 \"[PD:cluster:ErrInvalidStoreID]invalid store id 99, not found\"");
        answers(
                "POST /store/1/weight",
                "{\"leader\":2,\"region\":3}",
                "200 \"The store's weight is updated.\"");
        answers(
                "POST /store/99/weight",
                "{\"leader\":1,\"region\":1}",
                "500 \"[PD:core:ErrStoreNotFound]store 99 not found\"");
    }

    @Test
    void explanationsNameTheSettingWithItsValue() {
        cluster.with(KeyPath.CONFIG, Bytes.utf8("{\"schedule\":{\"replica-schedule-limit\":0}}"));
        String region = answer("GET", "/explain/region/117", "");
        assertTrue(region.contains("\"replica-schedule-limit (0) reached\""), region);
    }

    @Test
    void explanationsNameTheSchedulerThatBlocksLeaders() {
        answer("POST", "/schedulers", "{\"name\":\"evict-leader-scheduler\",\"store_id\":1}");
        answer("POST", "/schedulers", "{\"name\":\"grant-leader-scheduler\",\"store_id\":2}");
        String evicted = answer("GET", "/explain/store/1", "");
        assertTrue(
                evicted.contains("cannot receive leaders: evict-leader-scheduler is set"), evicted);
        String granted = answer("GET", "/explain/store/2", "");
        assertTrue(
                granted.contains("transfer leaders out: grant-leader-scheduler is set"), granted);
    }

    @Test
    void scatteringAnUnknownRegionNamesItsId() {
        answers(
                "POST /regions/scatter",
                "{\"regions_id\":[9999]}",
                "500 \"[PD:region:ErrRegionNotFound]region 9999 not found\"");
    }

    @Test
    void operatorsAreStartedAndCancelled() {
        String missing = "500 \"[PD:operator:ErrOperatorNotFound]operator not found\"";
        String transfer = "{\"name\":\"transfer-leader\",\"region_id\":117,\"to_store_id\":";
        answers("GET /operators", "", "200 []");
        answers("GET /operators?kind=leader", "", "200 null");
        answers("GET /operators/117", "", missing);
        answers("POST /operators", transfer + "1}", "500 \"region has no voter in store 1\"");
        answers("POST /operators", transfer + "3}", "200 \"The operator is created.\"");
        answers("DELETE /operators/117", "", "200 \"The pending operator is canceled.\"");
        answers("DELETE /operators/117", "", missing);
    }

    @Test
    void rulesAndLabelsAreChecked() {
        String rule = "{\"group_id\":\"g1\",\"id\":\"r9\",\"role\":\"boss\",\"count\":1}";
        answers(
                "POST /config/rule",
                rule,
                "400 \"[PD:placement:ErrRuleContent]invalid rule content, invalid role boss\"");
        answers("GET /region/id/117/label/nosuch", "", "200 \"\"");
        answers(
                "POST /config/region-label/rule",
                "{\"id\":\"\",\"labels\":[{\"key\":\"k\",\"value\":\"v\"}]}",
                "400 \"[PD:region:ErrRegionRuleContent]invalid region rule content,"
                        + " empty rule id\"");
    }

    @Test
    void bodiesAreNotParsedWhilePlacementRulesAreDisabled() {
        String off =
                "412 \"[PD:placement:ErrPlacementDisabled]placement rules feature is disabled\"";
        cluster.scheduling
                .cluster()
                .settings(
                        cluster.scheduling
                                .cluster()
                                .settings()
                                .with(Setting.ENABLE_PLACEMENT_RULES, false));
        for (String page :
                List.of(
                        "rule",
                        "rules",
                        "rules/batch",
                        "rule_group",
                        "placement-rule",
                        "placement-rule/b")) {
            answers("POST /config/" + page, "x", off);
        }
    }

    @Test
    void nullValuesAreTreatedAsEmpty() {
        answers(
                "DELETE /store/1/label",
                "null",
                "400 {\"code\": \"input\",\"msg\": \" does not match format"
                        + " \\\"^[$]?[A-Za-z0-9]([-A-Za-z0-9_./]*[A-Za-z0-9])?$\\\"\","
                        + "\"data\": {}}");
        answers(
                "POST /operators",
                "{\"name\":\"scatter-regions\",\"start_key\":\"zz\"}",
                "400 \"region_ids is invalid\"");
    }

    @Test
    void hotRegionsAndRangesHaveSchedulersOfTheirOwn() {
        String config = "/scheduler-config/grant-hot-region-scheduler/config";
        answers(
                "POST /schedulers",
                "{\"name\":\"grant-hot-region-scheduler\",\"store-leader-id\":\"1\","
                        + "\"store-id\":\"2\"}",
                "400 \"balance-hot-region-scheduler is running, please remove it first\"");
        answers(
                "DELETE /schedulers/balance-hot-region-scheduler",
                "",
                "200 \"The scheduler is removed.\"");
        answers(
                "POST /schedulers",
                "{\"name\":\"grant-hot-region-scheduler\",\"store-leader-id\":\"1\","
                        + "\"store-id\":\"2\"}",
                "200 \"The scheduler is created.\"");
        answers(
                "GET /scheduler-config/grant-hot-region-scheduler/list",
                "",
                "200 {\"store-id\": [2,1],\"store-leader-id\": 1}");
        answers(
                "POST " + config,
                "{\"store-leader-id\":\"x\",\"store-id\":\"2\"}",
                "400 {\"class\": 0,\"code\": 0,\"message\": \"invalid data, must 8 bytes, but"
                        + " %d\",\"rfccode\": \"PD:typeutil:ErrBytesToUint64\"}");

        String job = "\"rule\":\"leader-scatter\",\"start-key\":\"a,c\",\"end-key\":\"b,d\"";
        answers(
                "POST /schedulers",
                "{\"name\":\"balance-range-scheduler\"," + job + ",\"engine\":\"tikv\"}",
                "400 \"[PD:apiutil:ErrOptionNotExist]the option alias does not exist\"");
        String range = "{\"name\":\"balance-range-scheduler\",\"engine\":\"tikv\"," + job;
        answers(
                "POST /schedulers",
                range + ",\"alias\":\"t\",\"timeout\":5}",
                "400 \"[PD:apiutil:ErrOptionTypeInvalid]the type of option timeout is invalid\"");
        answers(
                "POST /schedulers",
                range.replace("b,d", "b") + ",\"alias\":\"t\"}",
                "400 \"[PD:common:ErrInvalidArgument]invalid argument for a,c: b\"");
        answers(
                "POST /schedulers",
                range + ",\"alias\":\"t\"}",
                "200 \"The scheduler is created.\"");
        answers("POST /schedulers", range + ",\"alias\":\"u\"}", "200 null");
        String jobs = "/scheduler-config/balance-range-scheduler/job";
        answers("PUT " + jobs, range + ",\"alias\":\"u\"}", "400 \"job already exists\"");
        answers("DELETE " + jobs, "", "400 \"job-id is required\"");
        answers("DELETE " + jobs + "?job-id=x", "", "400 \"invalid job-id\"");
        answers("DELETE " + jobs + "?job-id=1", "", "200 null");
        String shown = answer("GET", "/scheduler-config/balance-range-scheduler/list", "");
        assertEquals(2, shown.split("\"job-id\"").length - 1, shown);
        assertTrue(shown.contains("\"status\": \"cancelled\""), shown);
    }
}
