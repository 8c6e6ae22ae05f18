package org.pdtoolkit.tests.bench;

import com.google.protobuf.ByteString;
import com.google.protobuf.TextFormat;
import io.grpc.StatusException;
import io.grpc.stub.BlockingClientCall;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.pdtoolkit.tests.support.Await;
import org.pdtoolkit.wire.etcdserverpb.KVGrpc;
import org.pdtoolkit.wire.etcdserverpb.LeaseGrpc;
import org.pdtoolkit.wire.etcdserverpb.TxnRequest;
import org.pdtoolkit.wire.etcdserverpb.WatchGrpc;
import org.pdtoolkit.wire.metapb.Region;
import org.pdtoolkit.wire.pdpb.PDGrpc;
import org.pdtoolkit.wire.pdpb.RegionHeartbeatRequest;
import org.pdtoolkit.wire.pdpb.RegionHeartbeatResponse;
import org.pdtoolkit.wire.pdpb.ReportBucketsRequest;
import org.pdtoolkit.wire.pdpb.ReportBucketsResponse;
import org.pdtoolkit.wire.pdpb.StoreHeartbeatRequest;
import org.pdtoolkit.wire.resource_manager.ResourceManagerGrpc;
import org.pdtoolkit.wire.v3lockpb.LockGrpc;

/** The data of the {@link Cases}, and the cases that take more than one expression. */
final class CaseSteps {
    /** The stores of the scene with many regions. The first leads every 20th region. */
    static final int STORES = 20;

    static final long LEASE = 1;
    static final String GROUP =
            "group { name: 'g%d' mode: RUMode r_u_settings { r_u { settings {"
                    + " fill_rate: 1%06d } } } }";
    static final String TOKENS =
            """
            target_request_period_ms: 5000 client_unique_id: 1
            requests { resource_group_name: 'g%d' ru_items { request_r_u { value: 10 } }
                       consumption_since_last_request { r_r_u: 10 } }
            """;
    static final String COMPARE_AND_PUT =
            """
            compare { key: '/k/%1$07d' target: VERSION result: GREATER version: 0 }
            success { request_put { key: '/k/%1$07d' value: '%2$0100d' } }
            """;

    private static final int TIFLASH_TABLES = 100_000;
    private static final int PUTS_PER_TXN = 125;
    private static final int RULES_PER_REQUEST = 50;

    /** One in this many regions is scanned or scattered. */
    private static final int SHARE = 50;

    /** Added to the ids of a region and its peers, for the region that is split off. */
    private static final long NEW_IDS = 1_000_000_000;

    private CaseSteps() {}

    /** Returns the item of a run. Consecutive runs take items that are far apart. */
    static int spread(CaseClient client, int run) {
        return (int) (run * 7_919L % client.size);
    }

    static long now() {
        return System.currentTimeMillis() << 18;
    }

    static ByteString key(CaseClient client, int index) {
        return client.loader().boundary(index);
    }

    static Region region(CaseClient client, int index) {
        return client.loader().heartbeat(index).getRegion();
    }

    static void fillRegions(CaseClient client) throws Exception {
        client.bootstrap(client.size, STORES);
        // With a rule for a table, the regions no longer all have the same rules.
        client.http("POST", "config/placement-rule?partial=true", "[" + bundle(105, 1) + "]");
        awaitGauges(client);
    }

    static void fillStores(CaseClient client) throws Exception {
        client.bootstrap(10 * client.size, client.size);
        awaitGauges(client);
    }

    /** Waits for the first sample of the gauges, which are a large part of the metrics. */
    private static void awaitGauges(CaseClient client) {
        String last = "store=\"" + client.loader().stores() + "\",type=\"region_score\"";
        Timing.poll("the stores' gauges", () -> client.http("GET", "/metrics", "").contains(last));
    }

    static void fillRules(CaseClient client) throws Exception {
        client.bootstrap(100, 3);
        for (int from = 0; from < client.size; from += RULES_PER_REQUEST) {
            int until = Math.min(from + RULES_PER_REQUEST, client.size);
            client.http(
                    "POST",
                    "config/rules/batch",
                    ScaleClient.array(from / 2, until / 2, i -> tiflashRule(i, 1)));
            client.http(
                    "POST",
                    "config/placement-rule?partial=true",
                    ScaleClient.array(from / 2, until / 2, i -> bundle(i, 1)));
            client.http(
                    "PATCH",
                    "config/region-label/rules",
                    "{\"sets\":" + ScaleClient.array(from, until, i -> labelRule(i, 1)) + "}");
        }
    }

    /** Returns a rule whose index is the version, so that each write changes it. */
    private static String rule(String group, String role, int table, int version) {
        return ScaleClient.rule(
                        group, "table-" + table, role, 3, ScaleClient.range(table, table + 1))
                .replace("\"index\":80", "\"index\":" + version)
                .replace("\"zone\",\"host\"", "\"zone\"");
    }

    /** Returns a rule with the action that a batch needs. Its table has no bundle. */
    static String tiflashRule(int table, int version) {
        return rule("tiflash", "learner", TIFLASH_TABLES + table, version)
                .replaceFirst("\\{", "{\"action\":\"add\",");
    }

    static String bundle(int table, int version) {
        String group = "policy-" + table;
        return """
        {"group_id":"%s","group_index":40,"group_override":true,"rules":[%s]}\
        """
                .formatted(group, rule(group, "voter", table, version));
    }

    static String labelRule(int table, int version) {
        return ScaleClient.labelRule(
                        "schema/db/t" + table, "[{" + ScaleClient.range(table, table + 1) + "}]")
                .replace("\"test\"", "\"v" + version + "\"");
    }

    static void fillTenants(CaseClient client) throws Exception {
        client.bootstrap(100, 3);
        // The resource manager starts after the leader.
        Await.success(
                "resource groups",
                () -> client.rpc(ResourceManagerGrpc.getListResourceGroupsMethod(), ""),
                RuntimeException.class::isInstance);
        for (int i = 0; i < client.size; i++) {
            client.http("POST", "/pd/api/v2/keyspaces", "{\"name\":\"k" + i + "\"}");
            client.rpc(ResourceManagerGrpc.getAddResourceGroupMethod(), GROUP, i, 999_999);
            holdSafePoint(client, i);
        }
    }

    static boolean holdSafePoint(CaseClient client, int service) throws Exception {
        String request = "service_id: 'cdc-%d' TTL: 3600 safe_point: %d";
        return client.rpc(PDGrpc.getUpdateServiceGCSafePointMethod(), request, service, now())
                        .getTTL()
                > 0;
    }

    static void fillKeys(CaseClient client) throws Exception {
        client.bootstrap(100, 3);
        client.rpc(LeaseGrpc.getLeaseGrantMethod(), "ID: %d TTL: 3600", LEASE);
        ByteString value = ByteString.copyFromUtf8("v".repeat(100));
        for (int from = 0; from < client.size; from += PUTS_PER_TXN) {
            TxnRequest.Builder txn = TxnRequest.newBuilder();
            for (int i = from; i < Math.min(from + PUTS_PER_TXN, client.size); i++) {
                txn.addSuccessBuilder()
                        .getRequestPutBuilder()
                        .setKey(ByteString.copyFromUtf8("/k/%07d".formatted(i)))
                        .setValue(value);
            }
            client.send(KVGrpc.getTxnMethod(), txn.build());
        }
    }

    static boolean putAndDelete(CaseClient client, int run) throws Exception {
        client.rpc(KVGrpc.getPutMethod(), "key: '/d/%d'", run);
        return client.rpc(KVGrpc.getDeleteRangeMethod(), "key: '/d/%d'", run).getDeleted() == 1;
    }

    static boolean grantAndRevoke(CaseClient client, int run) throws Exception {
        long id = LEASE + 1 + run;
        return client.rpc(LeaseGrpc.getLeaseGrantMethod(), "ID: %d TTL: 60", id).getTTL() == 60
                && client.rpc(LeaseGrpc.getLeaseRevokeMethod(), "ID: %d", id).hasHeader();
    }

    static boolean lockAndUnlock(CaseClient client, int run) throws Exception {
        String request = "name: '/lock/%d' lease: %d";
        ByteString key = client.rpc(LockGrpc.getLockMethod(), request, run, LEASE).getKey();
        return !key.isEmpty() && client.rpc(LockGrpc.getUnlockMethod(), "key: %s", key).hasHeader();
    }

    static boolean putAndWatch(CaseClient client, int run) throws Exception {
        if (run == 0) {
            client.rpc(WatchGrpc.getWatchMethod(), "create_request { key: '/w' }");
        }
        long revision = client.rpc(KVGrpc.getPutMethod(), "key: '/w'").getHeader().getRevision();
        return client.next(WatchGrpc.getWatchMethod()).getEvents(0).getKv().getModRevision()
                == revision;
    }

    /** Returns the query parameters for the key range of one table. */
    static String tableQuery(CaseClient client) {
        IntFunction<String> encoded =
                index ->
                        URLEncoder.encode(
                                key(client, index).toString(StandardCharsets.ISO_8859_1),
                                StandardCharsets.ISO_8859_1);
        return "start_key=" + encoded.apply(50) + "&end_key=" + encoded.apply(60);
    }

    static boolean accelerate(CaseClient client, int run) throws Exception {
        int table = (int) RegionLoader.FIRST_TABLE + 1 + run % 50;
        return client.http(
                        "POST",
                        "regions/accelerate-schedule",
                        "{" + ScaleClient.range(table, table + 1) + "}")
                .contains("ccelerate");
    }

    static boolean batchScan(CaseClient client, int run) throws Exception {
        int ranges = client.size / SHARE;
        String request =
                IntStream.range(0, ranges)
                        .map(i -> i * SHARE + 1 + run % (SHARE - 2))
                        .mapToObj(i ->
                                "ranges { start_key: '%s' end_key: '%s' } "
                                        .formatted(
                                                TextFormat.escapeBytes(key(client, i)),
                                                TextFormat.escapeBytes(key(client, i + 1))))
                        .collect(Collectors.joining());
        return client.rpc(PDGrpc.getBatchScanRegionsMethod(), "%s limit: %d", request, ranges)
                        .getRegionsCount()
                == ranges;
    }

    static boolean hotStoreHeartbeat(CaseClient client, int run) throws Exception {
        StoreHeartbeatRequest.Builder request = client.loader().storeHeartbeat(run % 3).toBuilder();
        long now = System.currentTimeMillis() / 1_000;
        request.getStatsBuilder()
                .getIntervalBuilder()
                .setStartTimestamp(now - 10)
                .setEndTimestamp(now);
        for (int i = 0; i < client.size / 100; i++) {
            request.getStatsBuilder()
                    .addPeerStatsBuilder()
                    .setRegionId(RegionLoader.id(i * STORES + run % 3))
                    .setReadBytes(1 << 27)
                    .setReadKeys(1 << 20);
        }
        return !client.send(PDGrpc.getStoreHeartbeatMethod(), request.build())
                .getClusterVersion()
                .isEmpty();
    }

    /** Reports the buckets of 100 regions, until the server has closed the stream. */
    static boolean reportBuckets(CaseClient client, int run) throws Exception {
        List<ReportBucketsRequest> requests = new ArrayList<>();
        List<Long> load = List.of(1L << 20);
        for (int i = 101; i <= 200; i++) {
            ReportBucketsRequest.Builder request =
                    ReportBucketsRequest.newBuilder().setHeader(client.loader().header());
            request.getBucketsBuilder()
                    .setRegionId(RegionLoader.id(i))
                    .setVersion(1L + run)
                    .setPeriodInMs(10_000)
                    .addKeys(key(client, i))
                    .addKeys(key(client, i + 1))
                    .getStatsBuilder()
                    .addAllReadBytes(load)
                    .addAllReadKeys(load)
                    .addAllReadQps(load)
                    .addAllWriteBytes(load)
                    .addAllWriteKeys(load)
                    .addAllWriteQps(load);
            requests.add(request.build());
        }
        client.timed(() -> {
            BlockingClientCall<ReportBucketsRequest, ReportBucketsResponse> stream =
                    PDGrpc.newBlockingV2Stub(client.channel()).reportBuckets();
            for (ReportBucketsRequest request : requests) {
                stream.write(request);
            }
            stream.halfClose();
            try {
                return stream.read(Await.SECONDS, TimeUnit.SECONDS);
            } catch (StatusException e) {
                // PD ends the stream with this error.
                if (!"EOF".equals(e.getStatus().getDescription())) {
                    throw e;
                }
                return null;
            }
        });
        // A server may close the stream before it has applied the reports.
        String path = "region/id/" + RegionLoader.id(200);
        Await.until(
                "the buckets in " + path,
                () -> client.untimed(() -> client.http("GET", path, "")).contains("\"buckets\""));
        return true;
    }

    /** Reports a new epoch of ten regions of the first store, until a lookup returns the last. */
    static boolean regionHeartbeats(CaseClient client, int run) throws Exception {
        List<RegionHeartbeatRequest> requests = new ArrayList<>();
        for (int i = 0; i < 10; i++) {
            RegionHeartbeatRequest.Builder request =
                    client.loader().heartbeat((21 + i) * STORES, run);
            request.getRegionBuilder().getRegionEpochBuilder().setConfVer(100L + run);
            requests.add(request.build());
        }
        long id = requests.getLast().getRegion().getId();
        long from = System.nanoTime();
        return client.timed(() -> {
            for (RegionHeartbeatRequest request : requests) {
                client.heartbeats().write(request);
            }
            while (client.rpc(PDGrpc.getGetRegionByIDMethod(), "region_id: %d", id)
                            .getRegion()
                            .getRegionEpoch()
                            .getConfVer()
                    != 100L + run) {
                if (Timing.millisSince(from) > Await.MILLIS) {
                    return false;
                }
            }
            return true;
        });
    }

    /** Scatters regions of one store. The stores do not execute the operators. */
    static boolean scatter(CaseClient client, int run) throws Exception {
        client.untimed(() -> client.http("DELETE", "operators", ""));
        List<Long> ids =
                IntStream.range(0, client.size / SHARE)
                        .mapToObj(i -> RegionLoader.id(client.size / 2 + i * STORES + 10))
                        .toList();
        String request = "regions_id: %s group: 'g%d' skip_store_limit: true";
        return client.rpc(PDGrpc.getScatterRegionMethod(), request, ids, run)
                        .getFinishedPercentage()
                >= 90;
    }

    /** Scatters regions before the first run, and returns a region that has an operator. */
    static long scattered(CaseClient client, int run) throws Exception {
        if (run == 0) {
            client.untimed(() -> scatter(client, -1));
            client.scattered =
                    Long.parseLong(
                            Programs.last(
                                    "\\(kind:.*?region:(\\d+)",
                                    client.untimed(() -> client.http("GET", "operators", ""))));
        }
        return client.scattered;
    }

    /** Splits a region of the first store, which executes the command at once. */
    static boolean split(CaseClient client, int run) throws Exception {
        RegionHeartbeatRequest whole = client.loader().heartbeat((1 + run) * STORES);
        ByteString middle = whole.getRegion().getStartKey().concat(ByteString.copyFromUtf8("m"));
        RegionHeartbeatRequest.Builder right = whole.toBuilder();
        right.getRegionBuilder()
                .setStartKey(middle)
                .getRegionEpochBuilder()
                .setVersion(whole.getRegion().getRegionEpoch().getVersion() + 1);
        RegionHeartbeatRequest.Builder left = right.clone();
        left.getRegionBuilder()
                .setId(NEW_IDS + whole.getRegion().getId())
                .setStartKey(whole.getRegion().getStartKey())
                .setEndKey(middle);
        left.getRegionBuilder()
                .getPeersBuilderList()
                .forEach(peer -> peer.setId(NEW_IDS + peer.getId()));
        left.getLeaderBuilder().setId(NEW_IDS + whole.getLeader().getId());
        BlockingClientCall<RegionHeartbeatRequest, RegionHeartbeatResponse> stream =
                client.heartbeats();
        // A heartbeat binds the stream to its store.
        stream.write(whole);
        Timing.sleep(run == 0 ? 500 : 0);
        FutureTask<Boolean> store =
                new FutureTask<>(() -> {
                    RegionHeartbeatResponse command;
                    do {
                        command = stream.read(Await.SECONDS, TimeUnit.SECONDS);
                    } while (!command.hasSplitRegion()
                            || command.getRegionId() != whole.getRegion().getId());
                    return stream.write(left.build()) && stream.write(right.build());
                });
        Thread.ofPlatform().daemon().start(store);
        return client.rpc(PDGrpc.getSplitRegionsMethod(), "split_keys: %s retry_limit: 3", middle)
                                .getFinishedPercentage()
                        == 100
                && store.get();
    }
}
