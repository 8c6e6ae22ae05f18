package org.pdtoolkit.tools.simulator;

import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.ClientResponseObserver;
import io.grpc.stub.StreamObserver;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import org.pdtoolkit.net.member.Destination;
import org.pdtoolkit.net.member.MemberConnections;
import org.pdtoolkit.wire.metapb.Region;
import org.pdtoolkit.wire.pdpb.AskBatchSplitRequest;
import org.pdtoolkit.wire.pdpb.AskBatchSplitResponse;
import org.pdtoolkit.wire.pdpb.GetGCSafePointRequest;
import org.pdtoolkit.wire.pdpb.GetGCSafePointResponse;
import org.pdtoolkit.wire.pdpb.GetMembersRequest;
import org.pdtoolkit.wire.pdpb.GetMembersResponse;
import org.pdtoolkit.wire.pdpb.PDGrpc;
import org.pdtoolkit.wire.pdpb.RegionHeartbeatRequest;
import org.pdtoolkit.wire.pdpb.RegionHeartbeatResponse;
import org.pdtoolkit.wire.pdpb.ReportBatchSplitRequest;
import org.pdtoolkit.wire.pdpb.ReportBatchSplitResponse;
import org.pdtoolkit.wire.pdpb.RequestHeader;
import org.pdtoolkit.wire.pdpb.ResponseHeader;
import org.pdtoolkit.wire.pdpb.StoreHeartbeatRequest;
import org.pdtoolkit.wire.pdpb.StoreHeartbeatResponse;
import org.pdtoolkit.wire.pdpb.StoreReport;
import org.pdtoolkit.wire.pdpb.StoreStats;

/**
 * The simulated stores' connection to the PD leader, with one region heartbeat stream per store.
 *
 * <p>Runs on the simulator thread; gRPC callbacks are posted to that thread.
 */
final class PdSession implements SimCluster.Pd, AutoCloseable {
    static final int CALL_SECONDS = 3;

    /** The timeout for the calls that the simulation cannot start without, such as Bootstrap. */
    static final int BOOTSTRAP_SECONDS = 30;

    private static final long RETRY_MILLIS = 100;

    /**
     * Where to ask for the members. Like TiKV, the stores keep only the list that they read last.
     */
    private List<String> urls;

    private final MemberConnections channels;
    private final Executor owner;
    private final Map<Long, ClientCallStreamObserver<RegionHeartbeatRequest>> streams =
            new HashMap<>();

    /** The streams that PD has ended. Like TiKV, a store notices that only when it next sends. */
    private final Set<StreamObserver<RegionHeartbeatRequest>> ended = new HashSet<>();

    private SimCluster world;
    private RecoveryExecutor recovery;
    private Channel leader;
    private RequestHeader header = RequestHeader.getDefaultInstance();

    /**
     * A counter that identifies the current connection, so that responses from earlier connections
     * are ignored.
     */
    private int connection;

    /** The last error response to each request of each store, so that it is logged only once. */
    private final Map<String, String> errors = new HashMap<>();

    private Consumer<String> errorLog = line -> {};

    /** The first response that would have made TiKV exit, or null. */
    private StoresException fatal;

    PdSession(List<String> urls, MemberConnections channels, Executor owner) {
        this.urls = urls;
        this.channels = channels;
        this.owner = owner;
    }

    void serve(SimCluster served) {
        world = served;
        recovery = new RecoveryExecutor(served);
    }

    /** Sets the listener for PD's error responses, which TiKV only logs. */
    void onErrorResponse(Consumer<String> log) {
        errorLog = log;
    }

    /** Throws if PD has sent a response that makes TiKV exit. */
    void throwIfFailed() {
        if (fatal != null) {
            throw fatal;
        }
    }

    boolean connected() {
        return leader != null;
    }

    /** Returns the client URLs of the members. */
    List<String> urls() {
        return urls;
    }

    RequestHeader header() {
        return header;
    }

    /**
     * Tries to connect to the PD leader, blocking for at most a few seconds per URL. Call {@link
     * #connected} afterwards to check for success.
     */
    void connect() {
        disconnect();
        for (String url : urls) {
            try {
                GetMembersResponse members =
                        PDGrpc.newBlockingStub(channels.to(Destination.at(url)))
                                .withDeadlineAfter(CALL_SECONDS, TimeUnit.SECONDS)
                                .getMembers(GetMembersRequest.getDefaultInstance());
                if (members.getLeader().getClientUrlsCount() > 0) {
                    urls =
                            members.getMembersList().stream()
                                    .flatMap(member -> member.getClientUrlsList().stream())
                                    .toList();
                    long clusterId = members.getHeader().getClusterId();
                    header = RequestHeader.newBuilder().setClusterId(clusterId).build();
                    leader =
                            channels.to(
                                    Destination.anyMember(
                                            0, members.getLeader().getClientUrlsList()));
                    return;
                }
            } catch (StatusRuntimeException unreachable) {
                // Try the next URL.
            }
        }
    }

    void disconnect() {
        connection++;
        leader = null;
        streams.values().forEach(stream -> stream.cancel("reconnecting to the PD leader", null));
        streams.clear();
        ended.clear();
    }

    /**
     * Makes a blocking call to the leader and retries across leader changes, so the call may be
     * executed twice. Used only to register stores and bootstrap the cluster.
     */
    <T> T callWithRetry(Function<PDGrpc.PDBlockingStub, T> call) {
        long end = millis() + TimeUnit.SECONDS.toMillis(BOOTSTRAP_SECONDS);
        while (true) {
            if (leader == null) {
                connect();
            }
            try {
                if (leader != null) {
                    return call.apply(blockingStub(BOOTSTRAP_SECONDS));
                }
            } catch (StatusRuntimeException failure) {
                if (failure.getStatus().getCode() != Status.Code.UNAVAILABLE || millis() > end) {
                    throw failure;
                }
                disconnect();
            }
            if (millis() > end) {
                throw new StoresException("PD has had no leader for " + BOOTSTRAP_SECONDS + " s");
            }
            pause();
        }
    }

    static void pause() {
        try {
            TimeUnit.MILLISECONDS.sleep(RETRY_MILLIS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new StoresException("interrupted");
        }
    }

    /** Returns a blocking stub with the given deadline. */
    PDGrpc.PDBlockingStub blockingStub(int seconds) {
        return PDGrpc.newBlockingStub(leader).withDeadlineAfter(seconds, TimeUnit.SECONDS);
    }

    private PDGrpc.PDStub asyncStub() {
        return PDGrpc.newStub(leader).withDeadlineAfter(CALL_SECONDS, TimeUnit.SECONDS);
    }

    /** Cancels a stopped store's heartbeat stream without a graceful close. */
    void forget(long storeId) {
        ClientCallStreamObserver<RegionHeartbeatRequest> stream = streams.remove(storeId);
        if (stream != null) {
            stream.cancel("the store has stopped", null);
        }
    }

    private ClientCallStreamObserver<RegionHeartbeatRequest> open(long storeId) {
        int opened = connection;
        CommandObserver orders = new CommandObserver(opened);
        PDGrpc.newStub(leader).regionHeartbeat(orders);
        streams.put(storeId, orders.requests);
        return orders.requests;
    }

    /** Receives PD's scheduling commands on a region heartbeat stream. */
    private final class CommandObserver
            implements ClientResponseObserver<RegionHeartbeatRequest, RegionHeartbeatResponse> {
        private final int opened;
        private ClientCallStreamObserver<RegionHeartbeatRequest> requests;

        CommandObserver(int opened) {
            this.opened = opened;
        }

        @Override
        public void beforeStart(ClientCallStreamObserver<RegionHeartbeatRequest> stream) {
            requests = stream;
        }

        @Override
        public void onNext(RegionHeartbeatResponse order) {
            owner.execute(() -> {
                if (opened == connection) {
                    world.execute(order, millis());
                }
            });
        }

        @Override
        public void onError(Throwable failure) {
            ended();
        }

        @Override
        public void onCompleted() {
            ended();
        }

        private void ended() {
            owner.execute(() -> {
                if (opened == connection && streams.containsValue(requests)) {
                    ended.add(requests);
                }
            });
        }
    }

    static long millis() {
        return System.nanoTime() / 1_000_000;
    }

    @Override
    public boolean report(SimRegion region) {
        if (leader == null) {
            return false;
        }
        long storeId = region.leader().getStoreId();
        ClientCallStreamObserver<RegionHeartbeatRequest> stream = streams.get(storeId);
        if (stream == null) {
            stream = open(storeId);
        }
        if (ended.contains(stream)) {
            disconnect();
            return false;
        }
        if (!stream.isReady()) {
            return false;
        }
        stream.onNext(
                world.heartbeats.region(region, millis(), unixSeconds()).setHeader(header).build());
        return true;
    }

    private static long unixSeconds() {
        return System.currentTimeMillis() / 1_000;
    }

    /** Sends a store heartbeat and polls the GC safe point for every running store. */
    void reportStores() {
        if (leader == null) {
            return;
        }
        Map<SimStore, StoreStats> running = world.heartbeats.stores(millis(), unixSeconds());
        running.forEach((store, stats) -> {
            send(store, StoreHeartbeatRequest.newBuilder().setStats(stats));
            pollSafePoint(store);
        });
    }

    /**
     * Requests the GC safe point. Like TiKV, a store has at most one request in flight, and
     * reconnects if it fails. A failed store heartbeat causes no reconnect.
     */
    private void pollSafePoint(SimStore store) {
        if (store.pollingSafePoint) {
            return;
        }
        store.pollingSafePoint = true;
        int asked = connection;
        asyncStub()
                .getGCSafePoint(
                        GetGCSafePointRequest.newBuilder().setHeader(header).build(),
                        new UnaryObserver<GetGCSafePointResponse>(
                                response -> onSafePoint(store, response),
                                failure -> {
                                    store.pollingSafePoint = false;
                                    // A timeout may be the fault of this process, which runs all
                                    // stores.
                                    if (asked == connection
                                            && failure.getCode() != Status.Code.DEADLINE_EXCEEDED) {
                                        disconnect();
                                    }
                                }));
    }

    private void onSafePoint(SimStore store, GetGCSafePointResponse response) {
        store.pollingSafePoint = false;
        if (store.alive() && succeeded(store, "GetGCSafePoint", response.getHeader())) {
            try {
                store.onSafePoint(response.getSafePoint());
            } catch (StoresException decreased) {
                fatal = decreased;
            }
        }
    }

    /** Returns whether a response has no error, and logs an error that differs from the last. */
    private boolean succeeded(SimStore store, String method, ResponseHeader response) {
        String request = "store " + store.number + ": " + method;
        if (!response.hasError()) {
            errors.remove(request);
            return true;
        }
        String message = response.getError().getMessage();
        if (!message.equals(errors.put(request, message))) {
            errorLog.accept(request + " failed: " + message);
        }
        return false;
    }

    private void send(SimStore store, StoreHeartbeatRequest.Builder heartbeat) {
        asyncStub()
                .storeHeartbeat(
                        heartbeat.setHeader(header).build(),
                        new UnaryObserver<StoreHeartbeatResponse>(
                                answer -> onStoreHeartbeatResponse(store, answer), failure -> {}));
    }

    /**
     * Handles a store heartbeat response. If it carries an unsafe recovery plan, executes the plan
     * and sends the store report immediately, because PD waits for the reports of all stores.
     */
    private void onStoreHeartbeatResponse(SimStore store, StoreHeartbeatResponse answer) {
        if (!succeeded(store, "StoreHeartbeat", answer.getHeader())) {
            return;
        }
        store.acknowledged = true;
        if (!answer.hasRecoveryPlan() || !store.alive()) {
            return;
        }
        StoreReport report = recovery.execute(store, answer.getRecoveryPlan(), millis());
        if (leader != null) {
            send(
                    store,
                    StoreHeartbeatRequest.newBuilder()
                            .setStats(
                                    StoreStats.newBuilder()
                                            .setStoreId(store.id)
                                            .setStartTime((int) store.startSeconds))
                            .setStoreReport(report));
        }
    }

    @Override
    public void askSplit(SimRegion region, List<ByteString> keys) {
        if (leader == null) {
            world.splitRefused(region);
            return;
        }
        asyncStub()
                .askBatchSplit(
                        AskBatchSplitRequest.newBuilder()
                                .setHeader(header)
                                .setRegion(region.meta())
                                .setSplitCount(keys.size())
                                .build(),
                        new UnaryObserver<AskBatchSplitResponse>(
                                answer -> {
                                    if (answer.getHeader().hasError()) {
                                        world.splitRefused(region);
                                    } else {
                                        world.splitGranted(region, keys, answer.getIdsList());
                                    }
                                },
                                failure -> world.splitRefused(region)));
    }

    @Override
    public void reportSplit(List<Region> regions) {
        if (leader != null) {
            asyncStub()
                    .reportBatchSplit(
                            ReportBatchSplitRequest.newBuilder()
                                    .setHeader(header)
                                    .addAllRegions(regions)
                                    .build(),
                            new UnaryObserver<ReportBatchSplitResponse>(
                                    ignored -> {}, failure -> {}));
        }
    }

    /** Posts the response of a unary call to the simulator thread. */
    private final class UnaryObserver<T> implements StreamObserver<T> {
        private final Consumer<T> answered;
        private final Consumer<Status> failed;

        UnaryObserver(Consumer<T> answered, Consumer<Status> failed) {
            this.answered = answered;
            this.failed = failed;
        }

        @Override
        public void onNext(T answer) {
            owner.execute(() -> answered.accept(answer));
        }

        @Override
        public void onError(Throwable failure) {
            owner.execute(() -> failed.accept(Status.fromThrowable(failure)));
        }

        @Override
        public void onCompleted() {
            // onNext has already handled the response.
        }
    }

    @Override
    public void close() {
        disconnect();
        channels.close();
    }
}
