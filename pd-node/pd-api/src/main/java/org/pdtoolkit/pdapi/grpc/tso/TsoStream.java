package org.pdtoolkit.pdapi.grpc.tso;

import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.netty.buffer.ByteBuf;
import java.net.SocketAddress;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.pdtoolkit.kv.KvException;
import org.pdtoolkit.kv.group.Member;
import org.pdtoolkit.net.port.WireStream;
import org.pdtoolkit.pdapi.grpc.Headers;
import org.pdtoolkit.pdapi.grpc.LeaderChange;
import org.pdtoolkit.pdapi.grpc.PdChecks;
import org.pdtoolkit.placement.PdCluster;
import org.pdtoolkit.placement.PdDatacentres;
import org.pdtoolkit.placement.PdTimestamps;
import org.pdtoolkit.placement.PlacementError;
import org.pdtoolkit.placement.PlacementException;
import org.pdtoolkit.wire.ErrorCatalogue;
import org.pdtoolkit.wire.pdpb.TsoRequest;
import org.pdtoolkit.wire.pdpb.TsoResponse;

/**
 * One {@code Tso} stream. Each request gets one response, in request order.
 *
 * <p>The next request is read only after the previous one has its response. That keeps the order,
 * bounds the memory of a stream, and lets a request wait for the next millisecond on the timer
 * instead of blocking a thread. If the client stops reading responses, the server stops reading
 * requests.
 *
 * <p>On the fast path, ordinary requests bypass gRPC (see {@link WireStream}). The first request,
 * and any request that must wait, goes through gRPC.
 *
 * <p>Runs on the connection's event loop, and on the timer thread for retries. The monitor is
 * rarely contended and is held only briefly.
 */
final class TsoStream implements StreamObserver<TsoRequest> {
    static final int TRIES_MAX = 10;

    static final long RETRY_PAUSE_MILLIS = 50;

    private final PdCluster cluster;
    private final PdTimestamps timestamps;
    private final PdDatacentres datacentres;
    private final LeaderChange change;
    private final Headers headers;
    private final ScheduledExecutorService timer;
    private final TsoCounters counters;
    private final ServerCallStreamObserver<TsoResponse> client;
    private final Optional<WireStream> wire;
    private final TsoRelay relay;

    /** The open streams on which this member has allocated global timestamps. */
    private final Set<TsoStream> served;

    private final TsoMessages messages = new TsoMessages();

    /** Number of requests that gRPC has delivered. */
    private long delivered;

    private int tries;
    private long askedNanos;
    private boolean waiting;
    private boolean stalled;
    private boolean halfClosed;
    private boolean ended;

    /** Whether the last request that was refused had to wait for a leader. */
    private boolean held;

    TsoStream(
            PdCluster cluster,
            PdTimestamps timestamps,
            PdDatacentres datacentres,
            LeaderChange change,
            Headers headers,
            ScheduledExecutorService timer,
            TsoCounters counters,
            ServerCallStreamObserver<TsoResponse> client,
            Optional<WireStream> wire,
            TsoRelay relay,
            Set<TsoStream> served) {
        this.relay = relay;
        this.served = served;
        this.cluster = cluster;
        this.timestamps = timestamps;
        this.datacentres = datacentres;
        this.change = change;
        this.headers = headers;
        this.timer = timer;
        this.counters = counters;
        this.client = client;
        this.wire = wire;
        client.disableAutoRequest();
        client.setOnReadyHandler(this::onReady);
        client.setOnCancelHandler(this::onCancel);
        client.request(1);
    }

    @Override
    public synchronized void onNext(TsoRequest request) {
        delivered++;
        if (!ended) {
            tries = 0;
            askedNanos = System.nanoTime();
            serve(request);
        }
    }

    @Override
    public synchronized void onCompleted() {
        halfClosed = true;
        if (!waiting && !ended) {
            markEnded();
            client.onCompleted();
        }
    }

    @Override
    public void onError(Throwable failure) {
        onCancel();
    }

    private synchronized void onCancel() {
        markEnded();
    }

    private void markEnded() {
        ended = true;
        served.remove(this);
    }

    /**
     * Ends an idle stream after a leader change. PD's Go client then finds the new leader before
     * its next request, whereas TiDB backs off for up to 500 ms after a request that fails.
     */
    synchronized void onSuccessor() {
        if (!ended && !waiting && change.otherLeader().isPresent()) {
            endAsFollower();
        }
    }

    /** Ends an idle stream if it belongs to one of these connections. */
    synchronized void endIfOn(Set<SocketAddress> connections, Status status) {
        if (!ended && !waiting && connections.contains(relay.clientAddress())) {
            markEnded();
            client.onError(status.asRuntimeException());
        }
    }

    private void endAsFollower() {
        markEnded();
        client.onError(ErrorCatalogue.TSO_NOT_LEADER.namedStatus().asRuntimeException());
    }

    private synchronized void onReady() {
        if (stalled && !ended) {
            stalled = false;
            client.request(1);
        }
    }

    private synchronized void readFromWire(WireStream stream) {
        if (!ended && !waiting && !halfClosed) {
            stream.read(
                    delivered, (data, from, until) -> serveOnFastPath(stream, data, from, until));
        }
    }

    /** Serves a request on the fast path. Returns false to leave it to gRPC. */
    private synchronized boolean serveOnFastPath(
            WireStream stream, ByteBuf data, int from, int until) {
        long begin = System.nanoTime();
        if (ended
                || !messages.read(data, from, until)
                || messages.clusterId() != cluster.clusterId()
                || messages.clusterId() == 0
                || !stream.isWritable()) {
            return false;
        }
        long last;
        try {
            last = timestamps.allocateTimestamps(messages.count());
        } catch (PlacementException refused) {
            return false;
        }
        ByteBuf answer = stream.newResponseBuffer(TsoMessages.ANSWER_BYTES_MAX);
        messages.write(answer, last);
        stream.send(answer);

        counters.recordSuccess(messages.count(), System.nanoTime() - begin);
        return true;
    }

    private void serve(TsoRequest request) {
        long clusterId = cluster.clusterId();
        if (clusterId == 0) {
            if (!hold(request)) {
                end(ErrorCatalogue.SERVER_NOT_STARTED.status());
            }
            return;
        }
        if (request.getHeader().getClusterId() != clusterId) {
            Optional<Status> refusal =
                    PdChecks.clusterIdRefusal(clusterId, request.getHeader().getClusterId());
            refusal.ifPresent(this::end);
            return;
        }
        long count = Integer.toUnsignedLong(request.getCount());
        if (isLocal(request)) {
            serveLocal(request, count);
            return;
        }
        long last;
        try {
            last = timestamps.allocateTimestamps(count);
        } catch (PlacementException refused) {
            if (refused.error() == PlacementError.TSO_SHARED) {
                serveGlobal(request, count);
            } else {
                onRefused(request, count, refused);
            }
            return;
        }
        served.add(this);
        respond(request, last, 0);
    }

    /** Returns whether the request is for a Local TSO allocator and Local TSO is enabled. */
    private boolean isLocal(TsoRequest request) {
        return !request.getDcLocationBytes().isEmpty()
                && datacentres.localTsoEnabled()
                && !request.getDcLocation().equals(TsoMessages.GLOBAL);
    }

    private void serveLocal(TsoRequest request, long count) {
        long last;
        try {
            last = datacentres.allocateTimestamps(request.getDcLocation(), count);
        } catch (PlacementException refused) {
            onRefused(request, count, refused);
            return;
        }
        respond(request, last, PdDatacentres.SUFFIX_BITS);
    }

    /**
     * Serves a global timestamp request while Local TSO is enabled. Such a request must synchronize
     * with the allocators of all dc-locations. Does not block.
     */
    private void serveGlobal(TsoRequest request, long count) {
        waiting = true;
        var unused =
                timestamps
                        .allocateGlobalTimestamps(count)
                        .whenComplete((last, failure) ->
                                onGlobalTimestamp(request, count, last, failure));
    }

    private synchronized void onGlobalTimestamp(
            TsoRequest request, long count, Long last, Throwable failure) {
        if (ended) {
            return;
        }
        if (failure == null) {
            respond(request, last, 0);
        } else if (KvException.unwrapped(failure) instanceof PlacementException refused) {
            onRefused(request, count, refused);
        } else {
            end(ErrorCatalogue.PLACEMENT_FAILED.status(failure.getMessage()));
        }
    }

    private void respond(TsoRequest request, long last, int suffixBits) {
        counters.recordSuccess(
                Integer.toUnsignedLong(request.getCount()), System.nanoTime() - askedNanos);
        client.onNext(
                TsoResponse.newBuilder()
                        .setHeader(headers.success(cluster.clusterId()))
                        .setCount(request.getCount())
                        .setTimestamp(TimestampMessages.builder(last).setSuffixBits(suffixBits))
                        .build());
        takeNext();
        if (!datacentres.localTsoEnabled()) {
            wire.ifPresent(stream -> stream.later(() -> readFromWire(stream)));
        }
    }

    private void takeNext() {
        waiting = false;
        if (halfClosed) {
            markEnded();
            client.onCompleted();
        } else if (client.isReady()) {
            client.request(1);
        } else {
            stalled = true;
        }
    }

    private void onRefused(TsoRequest request, long count, PlacementException refused) {
        switch (refused.error()) {
            case TSO_NOT_READY, TSO_EXHAUSTED -> {
                tries++;
                if (tries < TRIES_MAX) {
                    counters.recordRetry();
                    waiting = true;
                    retryLater(request);
                    return;
                }
            }
            case NOT_LEADER, NOT_LEADER_ANYMORE -> {
                // Wait for the leader change to finish and retry once: clients may already have
                // been directed to this member as the next leader.
                if (hold(request) || relay(request)) {
                    return;
                }
            }
            default -> {
                // Other errors are not retried.
            }
        }
        end(row(refused, count).namedStatus(textArgument(refused, count)));
    }

    /** Retries a request after the leader change, unless it has been retried. */
    private boolean hold(TsoRequest request) {
        if (tries++ > 0) {
            return false;
        }
        waiting = true;
        CompletableFuture<Void> changed = change.awaitLeader();
        held = !changed.isDone();
        CompletableFuture<Void> unused = changed.thenRun(() -> retry(request));
        return true;
    }

    private boolean relay(TsoRequest request) {
        Optional<Member> leader = change.otherLeader();
        if (!(held || served.contains(this)) || leader.isEmpty() || datacentres.localTsoEnabled()) {
            return false;
        }
        CompletableFuture<Void> unused =
                relay.ask(leader.get(), request).thenAccept(this::onRelayed);
        return true;
    }

    private synchronized void onRelayed(TsoResponse response) {
        if (ended) {
            return;
        }
        if (response == null) {
            end(ErrorCatalogue.TSO_NOT_LEADER.namedStatus());
            return;
        }
        client.onNext(response);
        if (halfClosed) {
            takeNext();
        } else {
            endAsFollower();
        }
    }

    private void retryLater(TsoRequest request) {
        try {
            timer.schedule(() -> retry(request), RETRY_PAUSE_MILLIS, TimeUnit.MILLISECONDS);
        } catch (RejectedExecutionException stopping) {
            end(ErrorCatalogue.SERVER_NOT_STARTED.status());
        }
    }

    private synchronized void retry(TsoRequest request) {
        if (!ended) {
            serve(request);
        }
    }

    private void end(Status status) {
        markEnded();
        counters.recordFailure();
        client.onError(status.asRuntimeException());
    }

    private static Object textArgument(PlacementException refused, long count) {
        return switch (refused.error()) {
            case TSO_COUNT_INVALID -> count;
            default -> refused.getMessage();
        };
    }

    private static ErrorCatalogue row(PlacementException refused, long count) {
        return switch (refused.error()) {
            case NOT_LEADER -> ErrorCatalogue.TSO_NOT_LEADER;
            case NOT_LEADER_ANYMORE -> ErrorCatalogue.TSO_NOT_LEADER_ANYMORE;
            case TSO_NOT_READY -> ErrorCatalogue.TSO_NOT_READY;
            case TSO_EXHAUSTED -> ErrorCatalogue.TSO_EXHAUSTED;
            case TSO_COUNT_INVALID ->
                    count == 0 ? ErrorCatalogue.TSO_COUNT_ZERO : ErrorCatalogue.TSO_COUNT_TOO_LARGE;
            case TSO_SHARED, TSO_NOT_AGREED -> ErrorCatalogue.TSO_NOT_AGREED;
            case DATACENTRE_NOT_FOUND -> ErrorCatalogue.ALLOCATOR_NOT_FOUND;
            case NOT_ALLOCATOR -> ErrorCatalogue.NOT_ALLOCATOR;
            case ALREADY_BOOTSTRAPPED,
                    NOT_BOOTSTRAPPED,
                    TXN_CONFLICT,
                    ID_EXHAUSTED,
                    TOO_MANY_DATACENTRES,
                    MEMBER_NOT_FOUND,
                    STORE ->
                    ErrorCatalogue.PLACEMENT_FAILED;
        };
    }
}
