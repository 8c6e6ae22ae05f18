package org.pdtoolkit.tests.robustness;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.grpc.CallOptions;
import io.grpc.Metadata;
import io.grpc.StatusRuntimeException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.net.support.RawHttp;
import org.pdtoolkit.schedule.scheduler.SchedulerType;
import org.pdtoolkit.tests.process.ProcessCluster;
import org.pdtoolkit.tests.support.Await;
import org.pdtoolkit.wire.JsonTree;
import org.pdtoolkit.wire.etcdserverpb.ClusterGrpc;
import org.pdtoolkit.wire.etcdserverpb.CompactionRequest;
import org.pdtoolkit.wire.etcdserverpb.DeleteRangeRequest;
import org.pdtoolkit.wire.etcdserverpb.KVGrpc;
import org.pdtoolkit.wire.etcdserverpb.Member;
import org.pdtoolkit.wire.etcdserverpb.MemberAddRequest;
import org.pdtoolkit.wire.etcdserverpb.MemberListRequest;
import org.pdtoolkit.wire.metapb.Peer;
import org.pdtoolkit.wire.metapb.Region;
import org.pdtoolkit.wire.metapb.RegionEpoch;
import org.pdtoolkit.wire.pdpb.PutStoreRequest;
import org.pdtoolkit.wire.pdpb.RegionHeartbeatRequest;
import org.pdtoolkit.wire.pdpb.StoreHeartbeatRequest;
import org.pdtoolkit.wire.pdpb.StoreStats;

/**
 * Creates the stores, regions and schedulers that generated requests refer to, and restores them
 * periodically. Otherwise the first accepted bad values would make most later requests fail early.
 * Responses are not checked: a failed restore only means that fewer generated requests are
 * accepted.
 */
final class Fixture {
    private static final String V1 = "/pd/api/v1";
    private static final String CONTROLLER = "/resource-manager/api/v1/config/controller";
    private static final List<String> SECTIONS =
            List.of(
                    "schedule",
                    "replication",
                    "pd-server",
                    "replication-mode",
                    "keyspace",
                    "micro-service",
                    "cluster-version");

    /**
     * The config settings that PD's HTTP API omits from responses while they have their default
     * value.
     */
    private static final Map<String, Object> HIDDEN =
            Map.of(
                    "schedule.halt-scheduling",
                    "false",
                    "schedule.store-balance-rate",
                    0L,
                    "schedule.disable-raft-learner",
                    "false");

    private static final String DEFAULT_RULES =
            """
            [{"group_id":"pd","rules":[\
            {"group_id":"pd","id":"default","role":"voter","count":3}]}]\
            """;

    private final ProcessCluster cluster;
    private final String listener;
    private final Map<?, ?> defaults;
    private String leader;

    /**
     * Creates the fixture.
     *
     * @param listener URL of a socket that this test owns
     */
    Fixture(ProcessCluster cluster, String listener) {
        this.cluster = cluster;
        this.listener = listener;
        this.leader = cluster.leaderUrl();
        http("POST", V1 + "/config", "{\"keyspace.wait-region-split\":false}");
        this.defaults = (Map<?, ?>) json(V1 + "/config");
    }

    /**
     * Returns a request generator ({@link Target}) for each setting of the cluster and its
     * schedulers.
     */
    List<Target> settings() {
        List<Target> targets = new ArrayList<>();
        BiConsumer<String, Object> general =
                (name, value) -> targets.add(HttpGenerator.setting(V1 + "/config", name, value));
        SECTIONS.forEach(section -> leaves(section, defaults.get(section), general));
        new TreeMap<>(HIDDEN).forEach(general);
        leaves("controller", json(CONTROLLER), general);
        List<String> routes = new ArrayList<>(List.of(V1 + "/config/schedule", CONTROLLER));
        for (SchedulerType type : SchedulerType.values()) {
            routes.add(V1 + "/scheduler-config/" + type.text() + "/list");
        }
        for (String route : routes) {
            if (json(route) instanceof Map<?, ?> shown && !shown.isEmpty()) {
                String writer = route.replace("/list", "/config");
                leaves(
                        "",
                        shown,
                        (name, value) -> targets.add(HttpGenerator.setting(writer, name, value)));
            }
        }
        return targets;
    }

    private static void leaves(String path, Object value, BiConsumer<String, Object> action) {
        if (value instanceof Map<?, ?> fields
                && !fields.isEmpty()
                && !path.matches("(.*\\.)?store-(limit|id-ranges)")) {
            fields.forEach((name, inner) ->
                    leaves(path.isEmpty() ? (String) name : path + "." + name, inner, action));
        } else {
            action.accept(path, value);
        }
    }

    /**
     * Restores the settings, stores, regions and schedulers. The stores get consecutive ids that
     * start at {@code firstStore}.
     */
    Values.World restore(long firstStore) {
        leader = cluster.leaderUrl();
        compact();
        http("POST", V1 + "/admin/unsafe/remove-failed-stores/abort", "");
        http("DELETE", V1 + "/admin/cluster/markers/snapshot-recovering", "");
        http("POST", V1 + "/config", "{\"replication.enable-placement-rules\":\"true\"}");
        http("POST", V1 + "/config", "{\"schedule.halt-scheduling\":\"false\"}");
        http("POST", V1 + "/config/placement-rule", DEFAULT_RULES);
        for (String section : SECTIONS) {
            Map<String, Object> settings = new LinkedHashMap<>();
            leaves(section, defaults.get(section), settings::put);
            http("POST", V1 + "/config", JsonTree.encode(settings).toUtf8());
        }
        http("DELETE", V1 + "/stores/remove-tombstone", "");
        addStores(firstStore);
        restoreRegions(firstStore);
        for (SchedulerType type : SchedulerType.values()) {
            http(
                    "POST",
                    V1 + "/schedulers",
                    """
                    {"name":"%1$s","store_id":%2$d,"store-leader-id":"%2$d","store-id":"%2$d",\
                    "start_key":"a","end_key":"z","range_name":"a","start-key":"a","end-key":"z",\
                    "engine":"tikv","rule":"leader-scatter","alias":"a"}\
                    """
                            .formatted(type.text(), firstStore + 4));
        }
        return new Values.World(cluster.header().getClusterId(), listener, firstStore, learner());
    }

    /**
     * Deletes the generated keys and compacts the MVCC history, so that a long run stays below the
     * storage quota.
     */
    private void compact() {
        KVGrpc.KVBlockingStub kv = KVGrpc.newBlockingStub(cluster.channel(leader));
        DeleteRangeRequest all =
                DeleteRangeRequest.newBuilder()
                        .setKey(RpcGenerator.KEY_PREFIX)
                        .setRangeEnd(ByteString.copyFrom(new byte[1]))
                        .build();
        try {
            long revision = kv.deleteRange(all).getHeader().getRevision();
            kv.compact(CompactionRequest.newBuilder().setRevision(revision).build());
        } catch (StatusRuntimeException e) {
            System.out.println("no compaction in this round: " + e.getStatus());
        }
    }

    private void addStores(long first) {
        for (long id = first; id < first + Values.STORES; id++) {
            rpc(
                    "PutStore",
                    List.of(
                            PutStoreRequest.newBuilder()
                                    .setHeader(cluster.header())
                                    .setStore(SmallHeaps.store(id))
                                    .build()));
            http("POST", V1 + "/store/" + id + "/state?state=Up", "");
            StoreStats.Builder stats =
                    StoreStats.newBuilder()
                            .setStoreId(id)
                            .setCapacity(1L << 40)
                            .setAvailable(1L << 39);
            rpc(
                    "StoreHeartbeat",
                    List.of(
                            StoreHeartbeatRequest.newBuilder()
                                    .setHeader(cluster.header())
                                    .setStats(stats)
                                    .build()));
        }
    }

    /**
     * Replaces all regions with the original ones. May be called from any thread, but not
     * concurrently with {@link #restore}.
     */
    void restoreRegions(long firstStore) {
        http("DELETE", V1 + "/admin/cache/regions", "");
        List<Message> heartbeats = new ArrayList<>();
        for (int i = 0; i < Values.REGIONS; i++) {
            Region.Builder region =
                    Region.newBuilder()
                            .setId(Values.FIRST_REGION + i)
                            .setStartKey(key(i))
                            .setEndKey(key(i + 1))
                            .setRegionEpoch(RegionEpoch.newBuilder().setConfVer(5).setVersion(5));
            for (int peer = 0; peer < 3; peer++) {
                region.addPeers(
                        Peer.newBuilder()
                                .setId(Values.peerId(i, peer))
                                .setStoreId(firstStore + peer));
            }
            heartbeats.add(
                    RegionHeartbeatRequest.newBuilder()
                            .setHeader(cluster.header())
                            .setRegion(region)
                            .setLeader(region.getPeers(0))
                            .setApproximateSize(96L << 20)
                            .build());
        }
        rpc("RegionHeartbeat", heartbeats);
    }

    private static ByteString key(int region) {
        return ByteString.copyFrom(HexFormat.of().parseHex(Values.key(region)));
    }

    /**
     * Returns the member id of a learner that is never started, adding one if necessary. Returns 1
     * if the cluster rejects the request.
     */
    private long learner() {
        ClusterGrpc.ClusterBlockingStub members =
                ClusterGrpc.newBlockingStub(cluster.channel(leader));
        try {
            for (Member member :
                    members.memberList(MemberListRequest.getDefaultInstance()).getMembersList()) {
                if (member.getIsLearner()) {
                    return member.getID();
                }
            }
            return members.memberAdd(
                            MemberAddRequest.newBuilder()
                                    .addPeerURLs(listener)
                                    .setIsLearner(true)
                                    .build())
                    .getMember()
                    .getID();
        } catch (StatusRuntimeException refused) {
            return 1;
        }
    }

    private void rpc(String method, List<Message> requests) {
        RawRpc.call(
                        cluster.channel(leader),
                        "pdpb.PD/" + method,
                        CallOptions.DEFAULT.withDeadlineAfter(Await.LIMIT),
                        new Metadata(),
                        requests.stream().map(Message::toByteArray).toList())
                .end()
                .join();
    }

    /** Sends a GET request and parses the response. Returns null if it is not a JSON object. */
    private Object json(String route) {
        RawHttp.Response answer = http("GET", route, "");
        return answer.body().startsWith("{") ? JsonTree.parse(Bytes.utf8(answer.body())) : null;
    }

    private RawHttp.Response http(String method, String target, String body) {
        return SmallHeaps.http(leader, method, target, body);
    }
}
