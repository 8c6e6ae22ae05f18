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
        ROUTES,
        TOKENS,
        ETCD_WRITES,
        WATCHES,
        LEASES,
        HTTP,
        PROXY_GRPC,
        PROXY_HTTP
    }

    /** The request timeout of PD's Go client. */
    static final Duration TIMEOUT = Duration.ofSeconds(3);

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
    private final TestHttp http = TestHttp.plain();
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final Map<Kind, Loss> losses = new ConcurrentHashMap<>();
    private final Map<Kind, Integer> streaks = new ConcurrentHashMap<>();

    /** The open watch of each member. Only the thread of the watches uses this. */
    private final Map<Channel, BlockingClientCall<WatchRequest, WatchResponse>> watches =
            new HashMap<>();

    FailoverClients(PdEndpoints pd, String proxy) {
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
        streaks.clear();
        Await.value(
                "requests without failures",
                () -> Map.copyOf(losses),
                lost ->
                        Stream.of(Kind.values())
                                .allMatch(kind -> streaks.getOrDefault(kind, 0) >= 30));
        Map<Kind, Loss> found = new TreeMap<>(losses);
        losses.clear();
        return found;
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
            case TIMESTAMPS ->
                    assertEquals(
                            1,
                            call(
                                            leader(urls),
                                            PDGrpc.getTsoMethod(),
                                            TsoRequest.newBuilder()
                                                    .setHeader(header)
                                                    .setCount(1)
                                                    .build())
                                    .getCount());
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
            case WATCHES -> watch(urls);
            case LEASES -> renewLease(connected(urls));
            case HTTP -> assertTrue(urls.stream().anyMatch(this::listsStores));
            case PROXY_GRPC -> put(pd.channel(proxy));
            case PROXY_HTTP -> assertTrue(listsStores(proxy));
        }
    }

    private static <Q, A> A call(Channel channel, MethodDescriptor<Q, A> method, Q request) {
        return ClientCalls.blockingUnaryCall(
                channel,
                method,
                CallOptions.DEFAULT.withDeadlineAfter(TIMEOUT.toSeconds(), TimeUnit.SECONDS),
                request);
    }

    private Channel leader(List<String> urls) {
        return pd.channel(
                urls.stream()
                        .flatMap(url -> pd.members(url).stream())
                        .filter(GetMembersResponse::hasLeader)
                        .findFirst()
                        .orElseThrow()
                        .getLeader()
                        .getClientUrls(0));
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

    /**
     * PD's HTTP client waits 30 s for a response, and tries the next member after an error. A dead
     * member costs it no time, so a late error counts as a loss.
     */
    private boolean listsStores(String url) {
        long begin = System.nanoTime();
        boolean served;
        try {
            served =
                    http.send(
                                            TestHttp.request("GET", url + "/pd/api/v1/stores", "")
                                                    .timeout(Duration.ofSeconds(30)))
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
