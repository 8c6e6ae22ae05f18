package org.pdtoolkit.tests.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ConnectivityState;
import io.grpc.MethodDescriptor;
import io.grpc.StatusException;
import io.grpc.stub.BlockingClientCall;
import io.grpc.stub.ClientCalls;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.pdtoolkit.tests.support.Await;
import org.pdtoolkit.tests.support.TestHttp;
import org.pdtoolkit.wire.etcdserverpb.KVGrpc;
import org.pdtoolkit.wire.etcdserverpb.LeaseGrantRequest;
import org.pdtoolkit.wire.etcdserverpb.LeaseGrpc;
import org.pdtoolkit.wire.etcdserverpb.LeaseKeepAliveRequest;
import org.pdtoolkit.wire.etcdserverpb.PutRequest;
import org.pdtoolkit.wire.etcdserverpb.WatchCreateRequest;
import org.pdtoolkit.wire.etcdserverpb.WatchGrpc;
import org.pdtoolkit.wire.etcdserverpb.WatchRequest;
import org.pdtoolkit.wire.etcdserverpb.WatchResponse;
import org.pdtoolkit.wire.pdpb.GetMembersResponse;
import org.pdtoolkit.wire.pdpb.GetRegionRequest;
import org.pdtoolkit.wire.pdpb.PDGrpc;
import org.pdtoolkit.wire.pdpb.RequestHeader;
import org.pdtoolkit.wire.pdpb.TsoRequest;
import org.pdtoolkit.wire.resource_manager.ResourceManagerGrpc;
import org.pdtoolkit.wire.resource_manager.TokenBucketsRequest;

/**
 * One client of each kind, each on its own thread. Like the real clients, they leave a member that
 * refuses their connection, and not one that fails their requests.
 */
final class FailoverClients implements AutoCloseable {
    enum Kind {
        TIMESTAMPS,
        LOCAL_TIMESTAMPS,
        ROUTES,
        TOKENS,
        ETCD_WRITES,
        GATEWAY,
        WATCHES,
        LEASES,
        HTTP,
        PROXY_GRPC,
        PROXY_HTTP
    }

    /** The request timeout of PD's Go client. */
    static final Duration TIMEOUT = Duration.ofSeconds(3);

    /** The datacentre of all members. */
    static final String ZONE = "dc-1";

    private static final ByteString KEY = ByteString.copyFromUtf8("/watched");

    /**
     * The time from the start of the first failed request to the end of the last, and its error.
     */
    record Loss(long fromNanos, long untilNanos, String error) {
        Duration duration() {
            return Duration.ofNanos(untilNanos - fromNanos);
        }
    }

    private final PdEndpoints pd;
    private final String proxy;
    private final RequestHeader header;
    private final TestHttp http;
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final Map<Kind, Loss> losses = new ConcurrentHashMap<>();
    private final Map<Kind, Integer> streaks = new ConcurrentHashMap<>();

    /** The open watch of each member. Only the thread of the watches uses this. */
    private final Map<Channel, BlockingClientCall<WatchRequest, WatchResponse>> watches =
            new HashMap<>();

    FailoverClients(PdEndpoints pd, String proxy, TestHttp http) {
        this.http = http;
        this.pd = pd;
        this.proxy = proxy;
        header = RequestHeader.newBuilder().setClusterId(pd.clusterId()).build();
        for (Kind kind : Kind.values()) {
            threads.execute(() -> repeat(kind));
        }
    }

    /**
     * Waits until each kind has succeeded several times with each member, and returns the losses.
     */
    Map<Kind, Loss> settle() {
        await(Kind.values());
        Map<Kind, Loss> found = new TreeMap<>(losses);
        losses.clear();
        return found;
    }

    /** Waits until these kinds have succeeded several times in a row. */
    void await(Kind... kinds) {
        streaks.clear();
        Await.value(
                "requests without failures",
                () -> Map.copyOf(losses),
                lost -> Stream.of(kinds).allMatch(kind -> streaks.getOrDefault(kind, 0) >= 30));
    }

    private void repeat(Kind kind) {
        for (int turn = 0; !threads.isShutdown(); turn++) {
            List<String> urls = new ArrayList<>(pd.urls());
            Collections.rotate(urls, turn);
            long begin = System.nanoTime();
            try {
                request(kind, urls);
                streaks.merge(kind, 1, Integer::sum);
            } catch (Exception | AssertionError e) {
                streaks.put(kind, 0);
                losses.merge(
                        kind,
                        new Loss(begin, System.nanoTime(), e.toString()),
                        (first, last) ->
                                new Loss(first.fromNanos(), last.untilNanos(), last.error()));
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(100));
        }
    }

    private void request(Kind kind, List<String> urls) throws Exception {
        switch (kind) {
            case TIMESTAMPS -> timestamp(leader(urls), "");
            case LOCAL_TIMESTAMPS -> timestamp(allocator(urls), ZONE);
            case ROUTES ->
                    assertTrue(
                            call(
                                            leader(urls),
                                            PDGrpc.getGetRegionMethod(),
                                            GetRegionRequest.newBuilder().setHeader(header).build())
                                    .hasRegion());
            case TOKENS ->
                    call(
                            leader(urls),
                            ResourceManagerGrpc.getAcquireTokenBucketsMethod(),
                            TokenBucketsRequest.getDefaultInstance());
            case ETCD_WRITES -> put(connected(urls));
            case GATEWAY ->
                    assertTrue(
                            urls.stream()
                                    .anyMatch(url ->
                                            serves(
                                                    "POST",
                                                    url + "/v3/kv/put",
                                                    "{\"key\":\"Zw==\"}")));
            case WATCHES -> watch(urls);
            case LEASES -> renewLease(connected(urls));
            case HTTP -> assertTrue(urls.stream().anyMatch(this::listsStores));
            case PROXY_GRPC -> put(pd.channel(proxy));
            case PROXY_HTTP -> assertTrue(listsStores(proxy));
        }
    }

    private void timestamp(Channel allocator, String zone) {
        TsoRequest request =
                TsoRequest.newBuilder().setHeader(header).setCount(1).setDcLocation(zone).build();
        assertEquals(1, call(allocator, PDGrpc.getTsoMethod(), request).getCount());
    }

    private Channel allocator(List<String> urls) {
        return pd.channel(members(urls).getTsoAllocatorLeadersOrThrow(ZONE).getClientUrls(0));
    }

    private static <Q, A> A call(Channel channel, MethodDescriptor<Q, A> method, Q request) {
        return ClientCalls.blockingUnaryCall(
                channel,
                method,
                CallOptions.DEFAULT.withDeadlineAfter(TIMEOUT.toSeconds(), TimeUnit.SECONDS),
                request);
    }

    private Channel leader(List<String> urls) {
        return pd.channel(members(urls).getLeader().getClientUrls(0));
    }

    private GetMembersResponse members(List<String> urls) {
        return urls.stream()
                .flatMap(url -> pd.members(url).stream())
                .filter(GetMembersResponse::hasLeader)
                .findFirst()
                .orElseThrow();
    }

    private Channel connected(List<String> urls) {
        return urls.stream()
                .map(pd::channel)
                .filter(channel -> channel.getState(true) == ConnectivityState.READY)
                .findFirst()
                .orElseThrow();
    }

    private static long put(Channel channel) {
        return call(channel, KVGrpc.getPutMethod(), PutRequest.newBuilder().setKey(KEY).build())
                .getHeader()
                .getRevision();
    }

    private static void renewLease(Channel channel) {
        long id =
                call(
                                channel,
                                LeaseGrpc.getLeaseGrantMethod(),
                                LeaseGrantRequest.newBuilder().setTTL(600).build())
                        .getID();
        assertTrue(
                call(
                                        channel,
                                        LeaseGrpc.getLeaseKeepAliveMethod(),
                                        LeaseKeepAliveRequest.newBuilder().setID(id).build())
                                .getTTL()
                        > 0);
    }

    /** A watch must deliver a write or end; etcd's client resumes one that ends. */
    private void watch(List<String> urls) throws InterruptedException, TimeoutException {
        Channel channel = connected(urls);
        try {
            if (!watches.containsKey(channel)) {
                watches.put(channel, WatchGrpc.newBlockingV2Stub(channel).watch());
                watches.get(channel)
                        .write(
                                WatchRequest.newBuilder()
                                        .setCreateRequest(
                                                WatchCreateRequest.newBuilder()
                                                        .setKey(KEY)
                                                        .setStartRevision(1))
                                        .build());
            }
            long revision = put(leader(urls));
            WatchResponse response;
            do {
                response = watches.get(channel).read(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
            } while (response.getEventsList().stream()
                    .noneMatch(event -> event.getKv().getModRevision() >= revision));
        } catch (StatusException ended) {
            watches.remove(channel);
        }
    }

    private boolean listsStores(String url) {
        return serves("GET", url + "/pd/api/v1/stores", "");
    }

    /**
     * PD's HTTP client waits 30 s for a response, and tries the next member after an error. A dead
     * member costs it no time, so a late error counts as a loss.
     */
    private boolean serves(String method, String url, String body) {
        long begin = System.nanoTime();
        boolean served;
        try {
            served =
                    http.send(
                                            TestHttp.request(method, url, body)
                                                    .timeout(
                                                            method.equals("GET")
                                                                    ? Duration.ofSeconds(30)
                                                                    : TIMEOUT))
                                    .statusCode()
                            == 200;
        } catch (UncheckedIOException e) {
            served = false;
        }
        assertTrue(served || System.nanoTime() - begin < TIMEOUT.toNanos(), url + " failed late");
        return served;
    }

    @Override
    public void close() {
        threads.shutdownNow();
    }
}
