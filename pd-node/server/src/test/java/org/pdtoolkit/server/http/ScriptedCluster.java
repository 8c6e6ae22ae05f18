package org.pdtoolkit.server.http;

import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import org.pdtoolkit.cluster.support.ScriptedMembers;
import org.pdtoolkit.cluster.support.ScriptedPlacement;
import org.pdtoolkit.etcdapi.http.EtcdEndpoints;
import org.pdtoolkit.kv.group.Member;
import org.pdtoolkit.net.member.MemberDialer;
import org.pdtoolkit.net.observe.HealthChecks;
import org.pdtoolkit.net.observe.MetricRegistry;
import org.pdtoolkit.net.port.ClientPort;
import org.pdtoolkit.net.port.HttpHandler;
import org.pdtoolkit.net.port.HttpReply;
import org.pdtoolkit.net.port.NodeInfo;
import org.pdtoolkit.net.rest.AccessRules;
import org.pdtoolkit.net.rest.HttpApi;
import org.pdtoolkit.net.support.ClientPorts;
import org.pdtoolkit.net.support.FixedConsensus;
import org.pdtoolkit.net.support.FixedKv;
import org.pdtoolkit.pdapi.http.ClusterEndpoints;
import org.pdtoolkit.pdapi.http.ElectionEndpoints;
import org.pdtoolkit.pdapi.http.MemberClient;
import org.pdtoolkit.pdapi.http.PdApi;
import org.pdtoolkit.pdapi.http.member.AllocatorEndpoints;
import org.pdtoolkit.pdapi.http.member.MemberEndpoints;
import org.pdtoolkit.placement.WriteDrain;
import org.pdtoolkit.server.observe.NodeMetrics;
import org.pdtoolkit.server.observe.ProcessMetrics;

/**
 * Serves the HTTP API of several nodes on real ports. The test controls the leader and the member
 * list instead of running an election. pd1 is the initial leader.
 */
public final class ScriptedCluster implements AutoCloseable {
    private static final long BOOTSTRAP_NANOS = 1_700_000_000_123_456_700L;
    private static final long START_SECONDS = 1_700_000_000L;

    public static final class Node {
        final ScriptedPlacement placement = new ScriptedPlacement();
        final FixedConsensus consensus = new FixedConsensus();
        public final FixedKv kv = new FixedKv();
        final CompletableFuture<HttpApi> api = new CompletableFuture<>();
        ClientPort port;
        EtcdEndpoints router;
    }

    public final Map<String, Node> nodes = new LinkedHashMap<>();
    public final Set<String> alarms = ConcurrentHashMap.newKeySet();
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();

    /**
     * Starts the nodes.
     *
     * @param names the node names, in order of member ID
     */
    public static ScriptedCluster open(String... names) {
        ScriptedCluster cluster = new ScriptedCluster();
        for (String name : names) {
            Node node = new Node();
            HttpHandler late = call -> node.api.join().handle(call);
            node.port = ClientPorts.open(List.of(), late);
            cluster.nodes.put(name, node);
        }
        Map<String, Integer> priorities = new ConcurrentHashMap<>();
        List<Member> members = cluster.members();
        cluster.nodes.forEach((name, node) -> {
            node.placement.members = members;
            node.placement.priorities = priorities;
            node.placement.onTransfer = cluster::lead;
            node.api.complete(cluster.api(name, node));
        });
        cluster.lead("pd1");
        return cluster;
    }

    private HttpApi api(String name, Node node) {
        MetricRegistry metrics = new MetricRegistry();
        ProcessMetrics.register(metrics);
        NodeMetrics.register(metrics, node.consensus, "3.6.0");
        NodeMetrics.registerPd(metrics, node.placement, "9.0.0");
        NodeInfo info = new NodeInfo(name, "9.0.0", "c0ffee", "2026-01-02", START_SECONDS);
        HealthChecks checks = new HealthChecks(node.consensus, node.kv, () -> alarms);
        node.router = new EtcdEndpoints(checks, metrics);
        MemberClient client = new MemberClient(MemberDialer.ofClient(Optional.empty()), 0);
        return new HttpApi(
                AccessRules.DEFAULT,
                List.of(
                        node.router,
                        new MemberEndpoints(
                                node.placement,
                                node.placement,
                                node.placement,
                                new ScriptedMembers(this::remove),
                                client,
                                member -> CompletableFuture.completedFuture(null)),
                        new ElectionEndpoints(node.placement),
                        new AllocatorEndpoints(node.placement),
                        new ClusterEndpoints(
                                node.placement,
                                () -> info,
                                () -> 3,
                                () -> false,
                                () -> CompletableFuture.completedFuture(true))),
                call -> CompletableFuture.completedFuture(HttpReply.empty(418)),
                Optional.of(new PdApi(node.placement, new WriteDrain(), client, name, 0, timer)));
    }

    /** Removes a member from every node's member list. Returns false if no member has that ID. */
    private boolean remove(long id) {
        boolean found = false;
        for (Node node : nodes.values()) {
            List<Member> left = new ArrayList<>(node.placement.members);
            found |= left.removeIf(member -> member.id() == id);
            node.placement.members = left;
        }
        return found;
    }

    private List<Member> members() {
        List<Member> members = new ArrayList<>();
        nodes.forEach((name, node) ->
                members.add(
                        new Member(
                                // Member IDs above 2^53 and 2^63 test unsigned 64-bit
                                // handling.
                                0x9000_0000_0000_0001L + members.size(),
                                name,
                                List.of("http://127.0.0.1:1238" + members.size()),
                                List.of(url(node)),
                                false)));
        return members;
    }

    private static String url(Node node) {
        return "http://127.0.0.1:" + node.port.addresses().get(0).getPort();
    }

    public InetSocketAddress address(String name) {
        return nodes.get(name).port.addresses().get(0);
    }

    List<String> urls(String name) {
        return List.of(url(nodes.get(name)));
    }

    ScriptedPlacement placement(String name) {
        return nodes.get(name).placement;
    }

    void bootstrap() {
        nodes.values()
                .forEach(node -> {
                    node.placement.bootstrapped = true;
                    node.placement.bootstrapTimeNanos = BOOTSTRAP_NANOS;
                });
    }

    /**
     * Makes a member the leader on all nodes. An unknown name leaves the cluster without a leader.
     */
    void lead(String leader) {
        Optional<Member> member =
                members().stream().filter(candidate -> candidate.name().equals(leader)).findFirst();
        nodes.forEach((name, node) -> {
            node.placement.serving = name.equals(leader);
            node.placement.leader = member;
            node.placement.raftLeader = member;
        });
    }

    /** Replaces the placeholders in a recording with this cluster's values. */
    String fill(String recorded) {
        String text =
                recorded.replace(
                                "\"<CLUSTER_ID>\"",
                                Long.toUnsignedString(placement("pd1").clusterId))
                        .replace("\"<UNIX_SEC>\"", String.valueOf(START_SECONDS))
                        .replace("<TIME>", "2023-11-14T22:13:20.1234567Z")
                        .replace("<DEPLOY_DIR>", "/deploy")
                        .replace("<BUILD_TS>", "2026-01-02")
                        .replace("<GIT_HASH>", "c0ffee")
                        .replace("<ETCD_VERSION>", "3.6.0")
                        .replace("<VERSION>", "9.0.0");
        for (Member member : members()) {
            String name = member.name();
            String upper = name.toUpperCase(Locale.ROOT);
            text =
                    text.replace("\"<MEMBER_ID:" + name + ">\"", Long.toUnsignedString(member.id()))
                            .replace("<" + upper + "_URL>", member.clientUrls().get(0))
                            .replace("<" + upper + "_PEER_URL>", member.peerUrls().get(0));
        }
        return text;
    }

    @Override
    public void close() {
        nodes.values()
                .forEach(node -> {
                    node.port.close();
                    node.router.close();
                });
        timer.shutdownNow();
    }
}
