package org.pdtoolkit.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.CallOptions;
import io.grpc.stub.ClientCalls;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.wire.JsonTree;
import org.pdtoolkit.wire.etcdserverpb.AuthGrpc;
import org.pdtoolkit.wire.etcdserverpb.AuthUserListRequest;
import org.pdtoolkit.wire.pdpb.AllocIDRequest;
import org.pdtoolkit.wire.pdpb.PDGrpc;
import org.pdtoolkit.wire.pdpb.RequestHeader;
import org.pdtoolkit.wire.pdpb.TsoRequest;

/**
 * The expected state of a cluster written by an earlier release, as recorded in {@code
 * *-cluster.json} and {@code *-expected.json}.
 */
final class ReleasedState {
    private static final String V1 = "/pd/api/v1/";

    private final Object expected;
    private final Object keys;

    /**
     * Loads the expected state.
     *
     * @param sibling any file in the release's directory
     */
    ReleasedState(Path sibling, String backend) throws IOException {
        expected = json(sibling.resolveSibling(backend + "-cluster.json"));
        keys = json(sibling.resolveSibling(backend + "-expected.json"));
    }

    static Object json(Path file) throws IOException {
        return JsonTree.parse(Bytes.wrap(Files.readAllBytes(file)));
    }

    static Object at(Object tree, String... names) {
        Object value = tree;
        for (String name : names) {
            value = ((Map<?, ?>) value).get(name);
        }
        return value;
    }

    static List<?> list(Object tree, String... names) {
        return (List<?>) at(tree, names);
    }

    static Bytes base64(Object tree, String name) {
        return Bytes.wrap(Base64.getDecoder().decode((String) at(tree, name)));
    }

    /**
     * Starts a node on the data directory and checks that it serves all of the expected state,
     * including the regions.
     */
    void assertServed(Path data, String backend) {
        try (EmbeddedCluster node = EmbeddedCluster.single(data, "--storage=" + backend)) {
            assertRecords(node);
            List<Object> regions = new ArrayList<>();
            for (Object region : list(node.get(V1 + "regions"), "regions")) {
                Map<Object, Object> shown = new HashMap<>((Map<?, ?>) region);
                shown.put(
                        "peers",
                        list(region, "peers").stream().map(peer -> at(peer, "id")).toList());
                regions.add(shown);
            }
            assertMatches(at(expected, "regions"), regions);
            assertAllocatesAbove(node, 0, 0);
        }
    }

    /** Checks all replicated state, which is everything except the regions. */
    void assertRecords(EmbeddedCluster node) {
        Map<String, Object> served = new HashMap<>();
        served.put("cluster", at(node.get(V1 + "cluster"), "id"));
        served.put("stores", stores(node));
        served.put("limits", node.get(V1 + "stores/limit"));
        Object config = node.get(V1 + "config");
        served.put(
                "settings",
                List.of(at(config, "schedule"), at(config, "replication", "location-labels")));
        served.put("rules", node.get(V1 + "config/rules"));
        served.put("rule_groups", node.get(V1 + "config/rule_groups"));
        served.put(
                "label_rules",
                list(node.get(V1 + "config/region-label/rules")).stream()
                        .map(rule -> at(rule, "id"))
                        .toList());
        served.put(
                "evicted",
                at(
                        node.get(V1 + "scheduler-config/evict-leader-scheduler/list"),
                        "store-id-ranges"));
        served.put("keyspaces", at(node.get("/pd/api/v2/keyspaces"), "keyspaces"));
        Object gc = node.get(V1 + "gc/safepoint");
        served.put("gc", at(gc, "service_gc_safe_points"));
        served.put("gc_safe_point", at(gc, "gc_safe_point"));
        served.put(
                "resource_group",
                at(
                        node.get("/resource-manager/api/v1/config/group/batch"),
                        "r_u_settings",
                        "r_u",
                        "settings"));
        for (Map.Entry<?, ?> part : ((Map<?, ?>) expected).entrySet()) {
            if (!part.getKey().equals("regions")) {
                assertMatches(part.getValue(), served.get((String) part.getKey()));
            }
        }

        AuthUserListRequest users = AuthUserListRequest.getDefaultInstance();
        assertEquals(
                List.of("bob"),
                node.rpc(channel -> AuthGrpc.newBlockingStub(channel).userList(users))
                        .getUsersList());
        String audit = JsonTree.encode(node.get(V1 + "audit")).toUtf8();
        assertTrue(audit.contains("leader-schedule-limit"), audit);
    }

    private static List<Object> stores(EmbeddedCluster node) {
        List<Object> stores = new ArrayList<>();
        for (Object store : list(node.get(V1 + "stores"), "stores")) {
            assertNotEquals(
                    "Down", at(store, "store", "state_name"), "this leader has just started");
            Map<Object, Object> both = new HashMap<>((Map<?, ?>) at(store, "store"));
            both.putAll((Map<?, ?>) at(store, "status"));
            stores.add(both);
        }
        return stores;
    }

    /**
     * Checks that new ids exceed the last reserved id by more than {@code ids}, and that new
     * timestamps exceed the stored upper bound by {@code seconds}.
     */
    void assertAllocatesAbove(EmbeddedCluster node, long ids, long seconds) {
        RequestHeader header =
                RequestHeader.newBuilder().setClusterId((Long) at(expected, "cluster")).build();
        AllocIDRequest request = AllocIDRequest.newBuilder().setHeader(header).build();
        long id = node.rpc(channel -> PDGrpc.newBlockingStub(channel).allocID(request)).getId();
        assertTrue(id > stored("alloc_id") + ids, "id " + id);
        TsoRequest tso = TsoRequest.newBuilder().setHeader(header).setCount(1).build();
        long millis =
                node.rpc(channel ->
                                ClientCalls.blockingServerStreamingCall(
                                                channel,
                                                PDGrpc.getTsoMethod(),
                                                CallOptions.DEFAULT,
                                                tso)
                                        .next())
                        .getTimestamp()
                        .getPhysical();
        assertTrue(
                millis > stored("timestamp") / 1_000_000 + seconds * 1_000, "timestamp " + millis);
    }

    private long stored(String path) {
        Bytes key = Bytes.utf8("/pd/" + at(expected, "cluster") + "/" + path);
        return list(keys, "kvs").stream()
                .filter(pair -> base64(pair, "key").equals(key))
                .map(pair -> base64(pair, "value").toLong())
                .findFirst()
                .orElseThrow();
    }

    private static void assertMatches(Object wanted, Object served) {
        assertTrue(matches(wanted, served), () -> "expected " + wanted + ", got " + served);
    }

    /**
     * Compares JSON values leniently: objects may have more fields than were recorded, and lists
     * may be in any order.
     */
    private static boolean matches(Object wanted, Object served) {
        if (wanted instanceof Map<?, ?> fields) {
            return served instanceof Map<?, ?> all
                    && fields.entrySet().stream()
                            .allMatch(field -> matches(field.getValue(), all.get(field.getKey())));
        }
        if (wanted instanceof List<?> items) {
            return served instanceof List<?> all
                    && all.size() == items.size()
                    && items.stream()
                            .allMatch(item -> all.stream().anyMatch(one -> matches(item, one)));
        }
        return wanted.equals(served);
    }
}
