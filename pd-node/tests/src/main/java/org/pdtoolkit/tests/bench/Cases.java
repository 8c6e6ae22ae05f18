package org.pdtoolkit.tests.bench;

import static org.pdtoolkit.tests.bench.CaseSteps.STORES;
import static org.pdtoolkit.tests.bench.CaseSteps.key;
import static org.pdtoolkit.tests.bench.CaseSteps.region;
import static org.pdtoolkit.tests.bench.CaseSteps.spread;

import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.grpc.health.v1.HealthGrpc;
import java.util.List;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.pdtoolkit.wire.etcdserverpb.ClusterGrpc;
import org.pdtoolkit.wire.etcdserverpb.KVGrpc;
import org.pdtoolkit.wire.etcdserverpb.LeaseGrpc;
import org.pdtoolkit.wire.etcdserverpb.MaintenanceGrpc;
import org.pdtoolkit.wire.keyspacepb.KeyspaceGrpc;
import org.pdtoolkit.wire.meta_storagepb.MetaStorageGrpc;
import org.pdtoolkit.wire.pdpb.PDGrpc;
import org.pdtoolkit.wire.resource_manager.ResourceManagerGrpc;

/**
 * The table of the benchmark {@code cases}: the RPCs and routes that TiKV, TiDB and BR call
 * regularly, and the pdctl commands that list. The cases of a scene share a cluster, in this order.
 */
final class Cases {
    /** One run of a case. Returns whether the response is right. */
    interface Step {
        boolean run(CaseClient client, int run) throws Exception;
    }

    /** Fills a new cluster. */
    interface Fill {
        void accept(CaseClient client) throws Exception;
    }

    /**
     * A call or command.
     *
     * @param compared false if pd-server or pd-ctl has no equivalent
     * @param runsMax the limit for a case that uses up its data
     */
    record Case(String name, Step step, boolean compared, int runsMax) {
        Case oursOnly() {
            return new Case(name, step, false, runsMax);
        }

        Case named(String other) {
            return new Case(other, step, compared, runsMax);
        }

        Case atMost(int runs) {
            return new Case(name, step, compared, runs);
        }
    }

    /** A cluster with a small or a large number of the items that the scene is named after. */
    record Scene(String name, int small, int large, Fill fill, List<Case> cases) {}

    /** Checks a response in text, given the size of the scene. */
    private interface Check {
        boolean test(String text, int size);
    }

    private static final String START_KEY = "\"start_key\"";
    private static final String ADDRESS = "\"address\"";
    private static final String GROUP_ID = "\"group_id\"";
    private static final Check COUNTS_ALL =
            (text, size) ->
                    Programs.last("\"count\": *(\\d+)", text).equals(Integer.toString(size));
    private static final Check NO_REGIONS = (text, size) -> COUNTS_ALL.test(text, 0);

    static final List<Scene> SCENES =
            List.of(
                    new Scene(
                            "regions",
                            10_000,
                            100_000,
                            CaseSteps::fillRegions,
                            Stream.of(
                                            regionCalls(),
                                            regionRoutes(),
                                            regionCommands(),
                                            regionChanges())
                                    .flatMap(List::stream)
                                    .toList()),
                    new Scene(
                            "stores",
                            100,
                            1_000,
                            CaseSteps::fillStores,
                            Stream.of(storeCalls(), storeRoutes()).flatMap(List::stream).toList()),
                    new Scene("rules", 1_000, 10_000, CaseSteps::fillRules, rules()),
                    new Scene(
                            "tenants",
                            100,
                            1_000,
                            CaseSteps::fillTenants,
                            Stream.of(safePoints(), tenants()).flatMap(List::stream).toList()),
                    new Scene("keys", 10_000, 1_000_000, CaseSteps::fillKeys, keys()));

    private Cases() {}

    private static List<Case> regionCalls() {
        return List.of(
                call(
                        "Tso",
                        (c, i) ->
                                c.rpc(PDGrpc.getTsoMethod(), "count: 1")
                                                .getTimestamp()
                                                .getPhysical()
                                        > 0),
                call(
                        "GetRegion",
                        (c, i) ->
                                c.rpc(
                                                        PDGrpc.getGetRegionMethod(),
                                                        "region_key: %s",
                                                        key(c, spread(c, i)))
                                                .getRegion()
                                                .getId()
                                        == RegionLoader.id(spread(c, i))),
                call(
                        "GetPrevRegion",
                        (c, i) ->
                                c.rpc(PDGrpc.getGetPrevRegionMethod(), "region_key: %s", key(c, 51))
                                                .getRegion()
                                                .getId()
                                        == RegionLoader.id(50)),
                call(
                        "GetRegionByID",
                        (c, i) ->
                                c.rpc(
                                                PDGrpc.getGetRegionByIDMethod(),
                                                "region_id: %d",
                                                RegionLoader.id(spread(c, i)))
                                        .hasLeader()),
                call(
                        "ScanRegions, 128",
                        (c, i) ->
                                c.rpc(
                                                        PDGrpc.getScanRegionsMethod(),
                                                        "start_key: %s limit: 128",
                                                        key(c, spread(c, i) / 2))
                                                .getRegionsCount()
                                        == 128),
                call(
                        "ScanRegions, all",
                        (c, i) ->
                                c.rpc(PDGrpc.getScanRegionsMethod(), "").getRegionsCount()
                                        == c.size),
                call("BatchScanRegions, 2% of all", CaseSteps::batchScan),
                call(
                                "QueryRegion",
                                (c, i) ->
                                        c.rpc(
                                                                PDGrpc.getQueryRegionMethod(),
                                                                "keys: %s",
                                                                key(c, spread(c, i)))
                                                        .getRegionsByIdCount()
                                                == 1)
                        .oursOnly());
    }

    private static List<Case> regionRoutes() {
        return List.of(
                get("regions", each(START_KEY)),
                get("regions/count", COUNTS_ALL),
                get("regions/store/1", each(START_KEY, STORES)),
                get("regions/key?limit=16&key=t", has(START_KEY)),
                get("region/id/" + RegionLoader.id(50), has(START_KEY)),
                get("region/key/t", has(START_KEY)),
                get("regions/sibling/" + RegionLoader.id(50), has(START_KEY)),
                get("regions/writeflow", has(START_KEY)),
                get("regions/check/miss-peer", NO_REGIONS),
                get("regions/check/extra-peer", NO_REGIONS),
                get("regions/check/down-peer", NO_REGIONS),
                get("regions/replicated?startKey=&endKey=", has("REPLICATED")),
                get("stats/region", COUNTS_ALL),
                get("stats/region?count", COUNTS_ALL),
                call(
                        "GET stats/region, one table",
                        (c, i) ->
                                COUNTS_ALL.test(
                                        c.http(
                                                "GET",
                                                "stats/region?" + CaseSteps.tableQuery(c),
                                                ""),
                                        CaseClient.REGIONS_PER_TABLE)),
                get("hotspot/regions/read", has("as_leader")),
                get("hotspot/regions/write", has("as_leader")),
                get("/metrics", has("pd_cluster_")));
    }

    private static List<Case> regionCommands() {
        return List.of(
                pdctl("region", each(START_KEY)),
                pdctl("region --jq .regions[].id", each("\n")),
                pdctl("region scan", each(START_KEY)),
                pdctl("region store 1", each(START_KEY, STORES)),
                pdctl("region keys --format=raw t u 100", has(START_KEY)),
                pdctl("region sibling " + RegionLoader.id(50), has(START_KEY)),
                pdctl("region check miss-peer", NO_REGIONS),
                pdctl("region range-holes", (text, size) -> text.strip().matches("null|\\[]")),
                pdctl("region topread", has(START_KEY)),
                pdctl("region topwrite", has(START_KEY)),
                pdctl("region topsize", has(START_KEY)),
                pdctl("region topkeys", has(START_KEY)),
                pdctl("region topconfver", has(START_KEY)),
                pdctl("region topversion", has(START_KEY)),
                pdctl("region topcpu", has(START_KEY)),
                pdctl("hot read", has("as_leader")),
                pdctl("hot write", has("as_leader")),
                pdctl("hot history 0 9999999999999", has("history_hot_region")),
                pdctl("table", has("\"regions\"")).oursOnly(),
                pdctl("region map", has("\"regions\"")).oursOnly(),
                pdctl("store ok-to-stop 1 --no-wait", has("true")).oursOnly());
    }

    private static List<Case> regionChanges() {
        return List.of(
                call("StoreHeartbeat, 1% of the regions hot", CaseSteps::hotStoreHeartbeat),
                call("ReportBuckets, 100", CaseSteps::reportBuckets),
                call(
                        "AskBatchSplit, 10",
                        (c, i) ->
                                c.rpc(
                                                        PDGrpc.getAskBatchSplitMethod(),
                                                        "region { %s } split_count: 10",
                                                        region(c, 5))
                                                .getIdsCount()
                                        == 10),
                call(
                        "ReportBatchSplit",
                        (c, i) ->
                                c.rpc(
                                                PDGrpc.getReportBatchSplitMethod(),
                                                "regions { %s } regions { %s }",
                                                region(c, 5),
                                                region(c, 6))
                                        .hasHeader()),
                call("POST regions/accelerate-schedule", CaseSteps::accelerate),
                call("RegionHeartbeat, 10 changes", CaseSteps::regionHeartbeats),
                call("ScatterRegion, 2% of all", CaseSteps::scatter),
                call(
                        "GetOperator",
                        (c, i) -> {
                            long id = CaseSteps.scattered(c, i);
                            return c.rpc(PDGrpc.getGetOperatorMethod(), "region_id: %d", id)
                                            .getRegionId()
                                    == id;
                        }),
                withOperators(get("operators", has("scatter-region"))),
                withOperators(pdctl("operator show", has("scatter-region"))),
                call("SplitRegions", CaseSteps::split).atMost(20));
    }

    private static List<Case> storeCalls() {
        return List.of(
                rpc(PDGrpc.getGetMembersMethod(), "", r -> r.hasLeader()),
                rpc(PDGrpc.getGetClusterInfoMethod(), "", r -> r.getServiceModesCount() == 1),
                rpc(PDGrpc.getIsBootstrappedMethod(), "", r -> r.getBootstrapped()),
                rpc(PDGrpc.getAllocIDMethod(), "", r -> r.getId() > 0),
                rpc(PDGrpc.getGetStoreMethod(), "store_id: 7", r -> r.getStore().getId() == 7),
                call(
                        "GetAllStores",
                        (c, i) ->
                                c.rpc(PDGrpc.getGetAllStoresMethod(), "").getStoresCount()
                                        == c.size),
                call(
                        "PutStore",
                        (c, i) ->
                                c.rpc(
                                                PDGrpc.getPutStoreMethod(),
                                                "store { %s }",
                                                RegionLoader.store(spread(c, i)))
                                        .hasHeader()),
                call(
                        "StoreHeartbeat",
                        (c, i) ->
                                !c.send(
                                                PDGrpc.getStoreHeartbeatMethod(),
                                                c.loader().storeHeartbeat(spread(c, i)))
                                        .getClusterVersion()
                                        .isEmpty()),
                rpc(
                        PDGrpc.getReportMinResolvedTSMethod(),
                        "store_id: 7 min_resolved_ts: 1%2$09d",
                        r -> r.hasHeader()),
                rpc(PDGrpc.getGetMinTSMethod(), "", r -> r.getTimestamp().getPhysical() > 0),
                rpc(PDGrpc.getGetExternalTimestampMethod(), "", r -> r.hasHeader()),
                rpc(HealthGrpc.getCheckMethod(), "", r -> r.getStatus().name().equals("SERVING"))
                        .named("Health Check"));
    }

    private static List<Case> storeRoutes() {
        return List.of(
                get("stores", each(ADDRESS)),
                get("store/1", has(ADDRESS)),
                get("min-resolved-ts", has("min_resolved_ts")),
                get("min-resolved-ts?scope=cluster", has("stores_min_resolved_ts")),
                get("members", has("client_urls")),
                get("leader", has("client_urls")),
                get("health", has("true")),
                get("status", has("git_hash")),
                get("version", has("version")),
                get("cluster", has("max_peer_count")),
                get("config", has("max-replicas")),
                get("config/replicate", has("max-replicas")),
                get("config/schedule", has("leader-schedule-limit")),
                get("config/cluster-version", has("8.5")),
                get("schedulers", has("balance-leader")),
                get("/metrics", has("pd_cluster_")),
                pdctl("store", each(ADDRESS)),
                pdctl("store check up", each(ADDRESS)),
                pdctl("store limit", each("add-peer")),
                pdctl("label", has("zone")),
                pdctl("label store zone z1", each(ADDRESS, 3)),
                pdctl("hot store", has("bytes-write-rate")),
                pdctl("member", has("client_urls")),
                pdctl("health", has("true")),
                pdctl("scheduler show", has("balance-leader")),
                pdctl("config show all", has("max-replicas")),
                pdctl("min-resolved-ts", has("min_resolved_ts")),
                pdctl("member history", has("pd")).oursOnly(),
                pdctl("events --since 1h", has("store")).oursOnly(),
                write("POST config", "config/schedule", "{\"max-snapshot-count\":%d}"::formatted),
                write("POST store/1/label", "store/1", "{\"rack\":\"r%d\"}"::formatted),
                call(
                        "POST config?ttlSecond=300",
                        (c, i) ->
                                c.http(
                                                "POST",
                                                "config?ttlSecond=300",
                                                "{\"schedule.max-pending-peer-count\":%d}"
                                                        .formatted(100 + i))
                                        .contains("updated")),
                call(
                        "POST schedulers/NAME, pause",
                        (c, i) ->
                                c.http(
                                                "POST",
                                                "schedulers/balance-leader-scheduler",
                                                "{\"delay\":300}")
                                        .contains("success")),
                call(
                                "pdctl audit",
                                (c, i) -> {
                                    c.untimed(() ->
                                            c.http("POST", "store/1/label", "{\"rack\":\"a\"}"));
                                    return c.command("audit").contains("label");
                                })
                        .oursOnly());
    }

    /**
     * Half of the rules are in one group, as for TiFlash, and half in a group each, as for
     * policies.
     */
    private static List<Case> rules() {
        return List.of(
                get("config/rules", each(GROUP_ID)),
                get("config/rules/group/tiflash", each(GROUP_ID, 2)),
                get("config/rule/tiflash/table-100001", has(GROUP_ID)),
                get("config/rule_groups", each("\"id\"", 2)),
                get("config/placement-rule", each(START_KEY)),
                get("config/placement-rule/policy-1", has(START_KEY)),
                get("config/region-label/rules", each("rule_type")),
                call(
                        "GET config/region-label/rules/ids",
                        (c, i) ->
                                c.http("GET", "config/region-label/rules/ids", "[\"schema/db/t1\"]")
                                        .contains("rule_type")),
                pdctl("config placement-rules show", each(GROUP_ID)),
                pdctl("config placement-rules rule-group show", each("\"id\"", 2)),
                pdctl("config placement-rules rule-bundle get policy-1", has(START_KEY)),
                pdctl("config export", each("table-", 2)).oursOnly(),
                write(
                        "POST config/rule",
                        "config/rule/tiflash/table-100001",
                        n -> CaseSteps.tiflashRule(1, n)),
                write(
                        "POST config/rules/batch",
                        "config/rule/tiflash/table-100002",
                        n -> "[" + CaseSteps.tiflashRule(2, n) + "]"),
                write(
                        "POST config/placement-rule?partial=true",
                        "config/placement-rule/policy-1",
                        n -> "[" + CaseSteps.bundle(1, n) + "]"),
                write(
                        "POST config/region-label/rule",
                        "config/region-label/rule/schema%2Fdb%2Ft1",
                        n -> CaseSteps.labelRule(1, n)),
                write(
                        "PATCH config/region-label/rules",
                        "config/region-label/rule/schema%2Fdb%2Ft2",
                        n -> "{\"sets\":[" + CaseSteps.labelRule(2, n) + "]}"));
    }

    private static List<Case> safePoints() {
        return List.of(
                call(
                        "UpdateServiceGCSafePoint",
                        (c, i) -> CaseSteps.holdSafePoint(c, spread(c, i))),
                call(
                        "UpdateGCSafePoint",
                        (c, i) ->
                                c.rpc(PDGrpc.getUpdateGCSafePointMethod(), "safe_point: %d", 1 + i)
                                                .getNewSafePoint()
                                        == 1 + i),
                call(
                        "GetGCSafePoint",
                        (c, i) -> c.rpc(PDGrpc.getGetGCSafePointMethod(), "").hasHeader()),
                call("GetGCState", (c, i) -> c.rpc(PDGrpc.getGetGCStateMethod(), "").hasGcState())
                        .oursOnly(),
                get("gc/safepoint", each("service_id")),
                pdctl("service-gc-safepoint", each("service_id")),
                pdctl("gc-state all", each("barrier_id")).oursOnly());
    }

    /**
     * The size is the number of keyspaces, of resource groups and of services with a safe point.
     */
    private static List<Case> tenants() {
        return List.of(
                rpc(KeyspaceGrpc.getLoadKeyspaceMethod(), "name: 'k%d'", r -> r.hasKeyspace()),
                rpc(
                        KeyspaceGrpc.getGetAllKeyspacesMethod(),
                        "limit: 10",
                        r -> r.getKeyspacesCount() == 10),
                get("/pd/api/v2/keyspaces?limit=100", has("\"k1\"")),
                pdctl("keyspace list --limit 100", has("\"k1\"")),
                rpc(
                        ResourceManagerGrpc.getGetResourceGroupMethod(),
                        "resource_group_name: 'g%d'",
                        r -> r.hasGroup()),
                call(
                        "ListResourceGroups",
                        (c, i) ->
                                c.rpc(ResourceManagerGrpc.getListResourceGroupsMethod(), "")
                                                .getGroupsCount()
                                        > c.size),
                rpc(
                        ResourceManagerGrpc.getAcquireTokenBucketsMethod(),
                        CaseSteps.TOKENS,
                        r -> r.getResponsesCount() == 1),
                rpc(
                        ResourceManagerGrpc.getModifyResourceGroupMethod(),
                        CaseSteps.GROUP,
                        r -> r.getBody().equals("Success!")),
                pdctl("resource-manager config controller show", has("request-unit")),
                rpc(
                        PDGrpc.getStoreGlobalConfigMethod(),
                        "changes { name: 'source_id' value: '%d' }",
                        r -> !r.hasError()),
                rpc(
                        PDGrpc.getLoadGlobalConfigMethod(),
                        "names: 'source_id'",
                        r -> r.getItemsCount() == 1),
                rpc(
                                MetaStorageGrpc.getGetMethod(),
                                "key: 'resource_group/settings/g%d'",
                                r -> r.getKvsCount() == 1)
                        .named("MetaStorage Get"));
    }

    /** The etcd API, which pd-server serves from its embedded etcd. */
    private static List<Case> keys() {
        String all = "key: '/k/' range_end: '/k0' ";
        return List.of(
                rpc(KVGrpc.getRangeMethod(), "key: '/k/%07d'", r -> r.getKvsCount() == 1),
                rpc(KVGrpc.getRangeMethod(), all + "limit: 500", r -> r.getKvsCount() == 500)
                        .named("Range, 500 of all"),
                call(
                        "Range, count",
                        (c, i) ->
                                c.rpc(KVGrpc.getRangeMethod(), all + "count_only: true").getCount()
                                        == c.size),
                rpc(
                                KVGrpc.getRangeMethod(),
                                "key: '/k/0000' range_end: '/k/0001'",
                                r -> r.getKvsCount() == 1_000)
                        .named("Range, prefix of 1,000"),
                rpc(ClusterGrpc.getMemberListMethod(), "", r -> r.getMembersCount() > 0),
                rpc(MaintenanceGrpc.getStatusMethod(), "", r -> r.getLeader() != 0),
                pdctl("kv get /k/ --prefix --limit 1000", has("/k/0000999")).oursOnly(),
                rpc(
                        KVGrpc.getPutMethod(),
                        "key: '/k/%07d' value: '%0100d'",
                        r -> r.getHeader().getRevision() > 0),
                rpc(KVGrpc.getTxnMethod(), CaseSteps.COMPARE_AND_PUT, r -> r.getSucceeded()),
                call("Put and DeleteRange", CaseSteps::putAndDelete),
                call("Put until its watch event", CaseSteps::putAndWatch),
                call("LeaseGrant and LeaseRevoke", CaseSteps::grantAndRevoke),
                rpc(
                        LeaseGrpc.getLeaseKeepAliveMethod(),
                        "ID: " + CaseSteps.LEASE,
                        r -> r.getTTL() > 0),
                call("Lock and Unlock", CaseSteps::lockAndUnlock));
    }

    /** Returns an RPC whose request is a format with two arguments: an item, and the run. */
    private static <R extends Message> Case rpc(
            MethodDescriptor<? extends Message, R> method, String request, Predicate<R> check) {
        return call(
                method.getBareMethodName(),
                (c, i) -> check.test(c.rpc(method, request, spread(c, i), i)));
    }

    private static Case call(String name, Step step) {
        return new Case(name, step, true, Integer.MAX_VALUE);
    }

    private static Case get(String path, Check check) {
        return call("GET " + path, (c, i) -> check.test(c.http("GET", path, ""), c.size));
    }

    /** Returns a request whose body has a new number each time, which a GET must then return. */
    private static Case write(String request, String readPath, IntFunction<String> body) {
        String[] words = request.split(" ", 2);
        return call(
                request,
                (c, i) -> {
                    int number = 7_000_000 + i;
                    c.http(words[0], words[1], body.apply(number));
                    return c.untimed(() -> c.http("GET", readPath, ""))
                            .contains(Integer.toString(number));
                });
    }

    private static Case pdctl(String words, Check check) {
        return call("pdctl " + words, (c, i) -> check.test(c.command(words), c.size));
    }

    private static Case withOperators(Case listing) {
        return call(
                listing.name(),
                (c, i) -> CaseSteps.scattered(c, i) > 0 && listing.step().run(c, i));
    }

    private static Check has(String word) {
        return (text, size) -> text.contains(word);
    }

    private static Check each(String word) {
        return each(word, 1);
    }

    /** Expects the word at least once for this many items of the scene. */
    private static Check each(String word, int items) {
        Pattern pattern = Pattern.compile(word, Pattern.LITERAL);
        return (text, size) -> pattern.matcher(text).results().count() >= size / items;
    }
}
