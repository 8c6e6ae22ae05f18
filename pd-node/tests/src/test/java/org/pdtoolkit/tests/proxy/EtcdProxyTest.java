package org.pdtoolkit.tests.proxy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.KV;
import io.etcd.jetcd.KeyValue;
import io.etcd.jetcd.Lease;
import io.etcd.jetcd.Watch;
import io.etcd.jetcd.lease.LeaseKeepAliveResponse;
import io.etcd.jetcd.op.Cmp;
import io.etcd.jetcd.op.CmpTarget;
import io.etcd.jetcd.op.Op;
import io.etcd.jetcd.options.GetOption;
import io.etcd.jetcd.options.LeaseOption;
import io.etcd.jetcd.options.PutOption;
import io.etcd.jetcd.options.WatchOption;
import io.etcd.jetcd.support.CloseableClient;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import org.pdtoolkit.tests.process.EtcdSession;
import org.pdtoolkit.tests.process.NodeProcess;
import org.pdtoolkit.tests.process.ProcessCluster;
import org.pdtoolkit.tests.support.Await;
import org.pdtoolkit.tests.support.ClusterSpec;
import org.pdtoolkit.wire.etcdserverpb.ClusterGrpc;
import org.pdtoolkit.wire.etcdserverpb.MaintenanceGrpc;
import org.pdtoolkit.wire.etcdserverpb.Member;
import org.pdtoolkit.wire.etcdserverpb.MemberListRequest;
import org.pdtoolkit.wire.etcdserverpb.MemberRemoveRequest;
import org.pdtoolkit.wire.etcdserverpb.StatusRequest;
import org.pdtoolkit.wire.etcdserverpb.StatusResponse;

/**
 * Runs etcd clients through a proxy in front of three members. Each member is killed in turn, and
 * later replaced.
 */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("long")
class EtcdProxyTest {
    private static final int SECONDS = 60;
    private static final int CALL_SECONDS = 10;
    private static final int REMOVED = 11;
    private static final int LEASE_SECONDS = 10;
    private static final String[] QUICK = {
        "--proxy-refresh-interval=500ms", "--proxy-failure-wait=500ms"
    };

    @TempDir static Path directory;
    private static ProcessCluster cluster;

    private static ProxyClient proxy;
    private static Client client;

    @BeforeAll
    static void start() {
        cluster =
                new ProcessCluster(
                        ClusterSpec.of(3, directory)
                                .flags("--etcd-only", "--strict-reconfig-check=false"));
        cluster.start();
        proxy = proxy("proxy", "on").start();
        proxy.awaitEndpoints(Set.copyOf(cluster.clientUrls()));
        client = Client.builder().endpoints(proxy.url()).build();
    }

    private static ProxyClient proxy(String name, String mode) {
        return ProxyClient.plain(
                cluster,
                name,
                "--proxy=" + mode,
                cluster.spec().initialCluster(),
                QUICK[0],
                QUICK[1]);
    }

    @AfterAll
    static void stop() {
        client.close();

        cluster.close();
    }

    private static ByteSequence bytes(String text) {
        return ByteSequence.from(text, StandardCharsets.UTF_8);
    }

    private static <T> T get(CompletableFuture<T> future) throws Exception {
        return future.get(SECONDS, TimeUnit.SECONDS);
    }

    @Test
    @Order(1)
    void keysTransactionsAndLeasesPass() throws Exception {
        KV kv = client.getKVClient();
        ByteSequence key = bytes("key");
        long revision = get(kv.put(key, bytes("1"))).getHeader().getRevision();
        for (String url : cluster.clientUrls()) {
            try (Client direct = Client.builder().endpoints(url).build()) {
                KeyValue found = get(direct.getKVClient().get(key)).getKvs().get(0);
                assertEquals(revision, found.getModRevision());
                assertEquals(bytes("1"), found.getValue());
            }
        }
        Cmp first = new Cmp(key, Cmp.Op.EQUAL, CmpTarget.version(1));
        Op second = Op.put(key, bytes("2"), PutOption.DEFAULT);
        assertTrue(get(kv.txn().If(first).Then(second).commit()).isSucceeded());
        assertFalse(get(kv.txn().If(first).Then(second).commit()).isSucceeded());
        Lease leases = client.getLeaseClient();
        long lease = get(leases.grant(300)).getID();
        assertEquals(300, get(leases.keepAliveOnce(lease)).getTTL());
        get(leases.revoke(lease));
    }

    @Test
    @Order(1)
    void httpPasses() throws Exception {
        assertEquals(
                200,
                proxy.post("/v3/kv/put", "{\"key\":\"aA==\",\"value\":\"MQ==\"}").statusCode());
        String found = proxy.post("/v3/kv/range", "{\"key\":\"aA==\"}").body();
        assertTrue(found.contains("\"value\":\"MQ==\""), found);
        assertEquals(400, proxy.post("/v3/kv/range", "{}").statusCode());
        assertTrue(proxy.get("/version").body().contains("\"etcdserver\":"));
        assertTrue(proxy.get("/health").body().contains("\"health\":\"true\""));
        assertEquals(404, proxy.get("/nosuch").statusCode());
        assertTrue(proxy.get("/metrics").body().contains("\npd_proxy_endpoints 3"));
    }

    @Test
    @Order(1)
    void theProxyPersistsOnlyThePeerUrls() throws IOException {
        try (Stream<Path> files =
                Files.walk(cluster.dataDir("proxy")).filter(Files::isRegularFile)) {
            assertEquals(
                    List.of(cluster.dataDir("proxy").resolve("proxy/cluster")), files.toList());
        }
    }

    @Test
    @Order(2)
    void aReadOnlyProxyPassesReadsAndWatches() throws Exception {
        try (ProxyClient reader = proxy("reader", "readonly").start();
                Client readOnly = Client.builder().endpoints(reader.url()).build();
                EtcdSession session = EtcdSession.anonymous(reader.url())) {
            reader.awaitEndpoints(Set.copyOf(cluster.clientUrls()));
            Queue<String> seen = new ConcurrentLinkedQueue<>();
            long from =
                    get(client.getKVClient().put(bytes("r/0"), bytes("0")))
                            .getHeader()
                            .getRevision();
            Watch.Watcher watcher = watch(readOnly, "r/", from, seen);
            try (watcher) {
                get(client.getKVClient().put(bytes("r/1"), bytes("1")));
                Await.until("two events", () -> seen.size() == 2);
            }
            assertEquals(2, get(readOnly.getKVClient().get(bytes("r/"), prefix())).getCount());
            assertEquals(3, get(readOnly.getClusterClient().listMember()).getMembers().size());
            ReadOnlyRefusals.check(reader, session);
            assertEquals(2, get(client.getKVClient().get(bytes("r/"), prefix())).getCount());
        }
    }

    private static GetOption prefix() {
        return GetOption.builder().isPrefix(true).build();
    }

    /** Collects the key and revision of each event under a prefix as it arrives. */
    private static Watch.Watcher watch(
            Client of, String prefix, long from, Collection<String> seen) {
        WatchOption option = WatchOption.builder().isPrefix(true).withRevision(from).build();
        return of.getWatchClient()
                .watch(
                        bytes(prefix),
                        option,
                        response ->
                                response.getEvents()
                                        .forEach(event -> seen.add(text(event.getKeyValue()))),
                        failure -> System.out.println("watch of " + prefix + ": " + failure));
    }

    private static String text(KeyValue pair) {
        return pair.getKey() + "@" + pair.getModRevision();
    }

    @Test
    @Order(3)
    void anyMemberMayDieUnderLoad() throws Exception {
        KV kv = client.getKVClient();
        long from = get(kv.put(bytes("load/first"), bytes("1"))).getHeader().getRevision();
        List<String> seen = new ArrayList<>();
        Queue<String> events = new ConcurrentLinkedQueue<>();
        Lease leases = client.getLeaseClient();
        long lease = get(leases.grant(LEASE_SECONDS)).getID();
        AtomicInteger kept = new AtomicInteger();
        Watch.Watcher watcher = watch(client, "load/", from, events);
        CloseableClient keeper = leases.keepAlive(lease, counting(kept));
        WriteLoad load = new WriteLoad(kv, proxy, cluster.endpoints(), "load/").start();
        try (watcher;
                keeper;
                load) {
            load.awaitMore(50);
            Set<String> alive = new HashSet<>(cluster.clientUrls());
            long connected = get(kv.get(bytes("load/first"))).getHeader().getMemberId();
            alive.remove(killUnderLoad(url(connected), load));
            alive.remove(killUnderLoad(url(leader()), load));
            for (String other : alive) {
                killUnderLoad(other, load);
            }
            int before = kept.get();
            Await.until("lease kept alive", () -> kept.get() > before);
            assertTrue(get(leases.timeToLive(lease, LeaseOption.DEFAULT)).getTTL() > 0);
            load.close();
            String last = "load/last@" + putAtLast(kv, "load/last");
            Await.until("event of the last write", () -> events.contains(last));
            seen.addAll(events);
        }
        List<String> all =
                get(kv.get(bytes("load/"), newestLast())).getKvs().stream()
                        .map(EtcdProxyTest::text)
                        .toList();
        assertEquals(all, seen, "events must not be lost, duplicated or reordered");
        Set<String> keys =
                all.stream().map(t -> t.substring(0, t.indexOf('@'))).collect(Collectors.toSet());
        Set<String> lost = new HashSet<>(load.acknowledged());
        lost.removeAll(keys);
        assertEquals(Set.of(), lost);
    }

    private static GetOption newestLast() {
        return GetOption.builder()
                .isPrefix(true)
                .withSortField(GetOption.SortTarget.MOD)
                .withSortOrder(GetOption.SortOrder.ASCEND)
                .build();
    }

    private static StreamObserver<LeaseKeepAliveResponse> counting(AtomicInteger answers) {
        return new StreamObserver<>() {
            @Override
            public void onNext(LeaseKeepAliveResponse answer) {
                answers.incrementAndGet();
            }

            @Override
            public void onError(Throwable failure) {
                // Ignore the stream error; the test fails later because responses are missing.
            }

            @Override
            public void onCompleted() {
                // Ignore the end of the stream; the test fails later if responses are missing.
            }
        };
    }

    /** Kills a member, checks that both writers continue, and restarts the member. */
    private static String killUnderLoad(String url, WriteLoad load) {
        NodeProcess node = cluster.nodes().get(cluster.clientUrls().indexOf(url));
        node.kill();
        load.awaitMore(50);
        node.start();
        cluster.endpoints().awaitQuietly(node.name() + " back", Await.LIMIT, () -> answers(url));
        load.awaitMore(10);
        return url;
    }

    private static long putAtLast(KV kv, String key) throws Exception {
        return get(kv.put(bytes(key), bytes("v"))).getHeader().getRevision();
    }

    @Test
    @Order(4)
    void allMembersMayBeReplacedOneAfterTheOther() throws Exception {
        KV kv = client.getKVClient();
        get(kv.put(bytes("old"), bytes("1")));
        List<String> urls = new ArrayList<>(cluster.clientUrls());
        for (int i = 0; i < 3; i++) {
            urls.add(join("pd" + (4 + i)));
            proxy.awaitEndpoints(Set.copyOf(urls));
            remove("pd" + (1 + i), urls.get(0));
            urls.remove(0);
            proxy.awaitEndpoints(Set.copyOf(urls));
            get(kv.put(bytes("new"), bytes("" + i)));
        }
        proxy.process().kill();
        proxy.start().awaitEndpoints(Set.copyOf(urls));
        assertEquals(bytes("1"), get(kv.get(bytes("old"))).getKvs().get(0).getValue());
        assertEquals(bytes("2"), get(kv.get(bytes("new"))).getKvs().get(0).getValue());
    }

    /** Starts a member that joins through the proxy's URL. */
    private static String join(String name) {
        String url = cluster.clientUrl(name);
        NodeProcess node = cluster.start(name, "--join=" + proxy.url());
        node.awaitWhileAlive(name + " serving", () -> answers(url));
        return url;
    }

    /** Removes a member through the proxy, and waits for its process to exit. */
    private static void remove(String name, String url) {
        MemberRemoveRequest request =
                MemberRemoveRequest.newBuilder()
                        .setID(status(url).getHeader().getMemberId())
                        .build();
        members().memberRemove(request);
        assertEquals(REMOVED, cluster.node(name).await(SECONDS), cluster.node(name).output());
        assertEquals(3, list().size());
    }

    private static List<Member> list() {
        return members().memberList(MemberListRequest.getDefaultInstance()).getMembersList();
    }

    private static ClusterGrpc.ClusterBlockingStub members() {
        return ClusterGrpc.newBlockingStub(cluster.endpoints().channel(proxy.url()))
                .withDeadlineAfter(CALL_SECONDS, TimeUnit.SECONDS);
    }

    // ---- direct calls to the members

    private static StatusResponse status(String url) {
        return MaintenanceGrpc.newBlockingStub(cluster.endpoints().channel(url))
                .withDeadlineAfter(CALL_SECONDS, TimeUnit.SECONDS)
                .status(StatusRequest.getDefaultInstance());
    }

    private static boolean answers(String url) {
        try {
            status(url);
            return true;
        } catch (StatusRuntimeException notYet) {
            cluster.endpoints().channel(url).resetConnectBackoff();
            return false;
        }
    }

    private static long leader() {
        return status(
                        cluster.clientUrls().stream()
                                .filter(EtcdProxyTest::answers)
                                .findFirst()
                                .orElseThrow())
                .getLeader();
    }

    private static String url(long memberId) {
        return cluster.clientUrls().stream()
                .filter(url -> answers(url) && status(url).getHeader().getMemberId() == memberId)
                .findFirst()
                .orElseThrow();
    }
}
