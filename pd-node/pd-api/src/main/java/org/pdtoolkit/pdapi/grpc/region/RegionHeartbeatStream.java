package org.pdtoolkit.pdapi.grpc.region;

import com.google.protobuf.InvalidProtocolBufferException;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.netty.buffer.ByteBuf;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import org.pdtoolkit.cluster.region.RegionHeartbeatDecoder;
import org.pdtoolkit.cluster.region.RegionMessages;
import org.pdtoolkit.cluster.replication.ReplicationMode;
import org.pdtoolkit.cluster.store.StoreDirectory;
import org.pdtoolkit.net.grpc.UnaryResponses;
import org.pdtoolkit.net.port.WireStream;
import org.pdtoolkit.pdapi.grpc.Headers;
import org.pdtoolkit.pdapi.grpc.PdChecks;
import org.pdtoolkit.placement.PdScheduling;
import org.pdtoolkit.schedule.cluster.PeerIds;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.region.RegionValidator;
import org.pdtoolkit.wire.ClusterErrors;
import org.pdtoolkit.wire.ErrorCatalogue;
import org.pdtoolkit.wire.GoText;
import org.pdtoolkit.wire.pdpb.RegionHeartbeatRequest;
import org.pdtoolkit.wire.pdpb.RegionHeartbeatResponse;

/**
 * Serves one {@code RegionHeartbeat} stream. Heartbeats are not acknowledged; the stream carries
 * only commands and errors back to the store.
 *
 * <p>An invalid region does not close the stream. The stream closes if this member cannot accept
 * heartbeats. It stays open while there is no PD leader, when the store would find none to
 * reconnect to. If this member wins again, {@link StoreReconnects} closes it.
 *
 * <p>Heartbeats are read directly from the transport; see {@link WireStream}. If they arrive faster
 * than they are processed, they queue here until flow control blocks the store.
 *
 * <p>Source: {@code RegionHeartbeat} in PD's {@code server/grpc_service.go}.
 *
 * <p>Heartbeats arrive on the connection's event loop; {@link #send} may be called from any thread.
 */
final class RegionHeartbeatStream implements StreamObserver<byte[]> {
    private static final long NANOS_PER_MILLI = 1_000_000;

    /**
     * Interval at which this stream registers again with {@link HeartbeatStreams}, which sends a
     * store's commands on its most recently registered stream.
     */
    private static final long BIND_NANOS = 60_000 * NANOS_PER_MILLI;

    /**
     * Maximum heartbeats processed in one event loop task. TSO requests share the event loops and
     * must not wait for long batches.
     */
    private static final int BATCH_SIZE = 32;

    private final PdChecks checks;
    private final PeerIds ids;
    private final PdScheduling cluster;
    private final StoreDirectory stores;
    private final HeartbeatStreams streams;
    private final ReplicationMode replication;
    private final ServerCallStreamObserver<RegionHeartbeatResponse> client;

    /**
     * Heartbeats that are waiting for their event loop task to run, or for capacity in the
     * heartbeat queue.
     */
    private final Queue<byte[]> waiting = new ArrayDeque<>();

    /** The reusable decoder, which holds the most recent heartbeat. */
    private final RegionHeartbeatDecoder report = new RegionHeartbeatDecoder();

    private boolean bound;
    private long boundNanos;

    /** Whether the stream is closed. Written only while holding the lock of {@code this}. */
    private volatile boolean ended;

    RegionHeartbeatStream(
            PdChecks checks,
            PdScheduling cluster,
            StoreDirectory stores,
            HeartbeatStreams streams,
            ReplicationMode replication,
            ServerCallStreamObserver<RegionHeartbeatResponse> client,
            Optional<WireStream> wire) {
        this.checks = checks;
        this.ids = checks.idPool();
        this.cluster = cluster;
        this.stores = stores;
        this.streams = streams;
        this.replication = replication;
        this.client = client;
        client.setOnCancelHandler(() -> {
            drain(BATCH_SIZE);
            canceled();
        });
        client.disableAutoRequest();
        afterLoad(() -> client.request(1));
        wire.ifPresent(stream ->
                stream.readAll((data, from, until) -> enqueue(stream, data, from, until)));
    }

    /**
     * Sends a response. Returns false if the stream is closed or the store is not reading from it.
     */
    synchronized boolean send(RegionHeartbeatResponse message) {
        if (ended || !client.isReady()) {
            return false;
        }
        client.onNext(message);
        return true;
    }

    @Override
    public void onNext(byte[] message) {
        drain(Integer.MAX_VALUE);
        process(message);
        cluster.whenQueueHasCapacity(() -> client.request(1));
    }

    private boolean enqueue(WireStream stream, ByteBuf data, int from, int until) {
        byte[] message = new byte[until - from];
        data.getBytes(from, message);

        waiting.add(message);
        stream.retain(message.length);
        if (waiting.size() == 1) {
            afterLoad(() -> scheduleDrain(stream));
        }
        return true;
    }

    /** A loading leader leaves the heartbeats unread: a refusal would make the store reconnect. */
    private void afterLoad(Runnable read) {
        CompletableFuture<Void> load = checks.endOfLoad();
        if (load.isDone()) {
            read.run();
        } else {
            CompletableFuture<Void> unused = load.thenRun(read);
        }
    }

    private void scheduleDrain(WireStream stream) {
        cluster.whenQueueHasCapacity(() ->
                stream.nextTurn(() -> {
                    stream.release(drain(BATCH_SIZE));
                    if (!waiting.isEmpty()) {
                        scheduleDrain(stream);
                    }
                }));
    }

    /** Processes up to {@code count} queued heartbeats and returns their total size in bytes. */
    private int drain(int count) {
        int size = 0;
        for (int i = 0; i < count && !waiting.isEmpty(); i++) {
            byte[] message = waiting.poll();
            size += message.length;
            process(message);
        }
        return size;
    }

    private void process(byte[] message) {
        if (hasEnded() || bound && checks.leaderless()) {
            return;
        }
        if (!checks.bootstrapped()) {
            checks.leaderChangeRefusal().ifPresentOrElse(this::end, this::notBootstrapped);
            return;
        }
        try {
            report.read(message);
            handleHeartbeat();
        } catch (InvalidProtocolBufferException e) {
            end(Status.INTERNAL.withDescription("invalid region heartbeat: " + e.getMessage()));
        }
    }

    private void handleHeartbeat() throws InvalidProtocolBufferException {
        Optional<Status> refusal = checks.heartbeatRefusal(report.clusterId());
        if (refusal.isPresent()) {
            end(refusal.get());
            return;
        }
        Region region = report.region(cluster.regions().get(report.regionId()));
        // Report the heartbeat's ids to the id allocator before validation: even the ids in a
        // rejected heartbeat are in use and must not be allocated again.
        boolean idsAccepted = ids.observe(region);
        long storeId = report.storeId();
        if (!stores.contains(storeId)) {
            stores.onUnregisteredHeartbeat(storeId);
            end(ClusterErrors.REPORT_STORE_NOT_FOUND.status(Long.toUnsignedString(storeId)));
            return;
        }
        if (stores.removed(storeId)) {
            return;
        }
        if (!report.carried()) {
            bind(storeId);
            streams.received(storeId, report.intervalEnd());
        }
        if (report.regionId() == 0) {
            RegionHeartbeatRequest whole = report.message();
            streams.sendError(
                    whole.getLeader(), ClusterErrors.REPORT_INVALID.text(GoText.of(whole)));
        } else if (!report.hasPeers()) {
            RegionHeartbeatRequest whole = report.message();
            streams.sendError(
                    whole.getLeader(),
                    ClusterErrors.REPORT_WITHOUT_PEERS.text(GoText.trimmed(whole.getRegion())));
        } else {
            submit(
                    region,
                    idsAccepted ? RegionValidator.problem(region) : RegionValidator.ID_TOO_LARGE);
        }
    }

    /**
     * Submits a region heartbeat for processing, unless it is invalid.
     *
     * @param problem the reason to reject the region, or null if it is valid
     */
    private void submit(Region region, String problem) {
        if (problem != null) {
            String text = "id:" + Long.toUnsignedString(region.id()) + ": " + problem;
            streams.sendError(
                    RegionMessages.peer(region.leader()), ClusterErrors.REPORT_INVALID.text(text));
            return;
        }
        if (report.replicationStatus() != null) {
            ids.observe(report.replicationStatus().getStateId());
            replication.regionReported(region.id(), report.replicationStatus());
        }
        cluster.submitHeartbeat(region);
    }

    private void bind(long storeId) {
        long now = System.nanoTime();
        if (!bound || now - boundNanos > BIND_NANOS) {
            streams.bind(storeId, this);
            bound = true;
            boundNanos = now;
        }
    }

    boolean hasEnded() {
        return ended;
    }

    /**
     * Closes the stream with NOT_BOOTSTRAPPED. Followers respond this way too, because only the
     * leader regards the cluster as bootstrapped.
     */
    private synchronized void notBootstrapped() {
        if (!ended) {
            ended = true;
            ErrorCatalogue row = ErrorCatalogue.NOT_BOOTSTRAPPED;
            UnaryResponses.replyWithError(
                    client,
                    RegionHeartbeatResponse.newBuilder()
                            .setHeader(Headers.failure(checks.clusterId(), row, row.text()))
                            .build(),
                    row);
        }
        streams.unbind(this);
    }

    synchronized void end(Status status) {
        if (!ended) {
            ended = true;
            client.onError(status.asRuntimeException());
        }
        streams.unbind(this);
    }

    private synchronized void canceled() {
        ended = true;
        streams.unbind(this);
    }

    /**
     * Called when the store ends its side of the stream. Closes the call with the same error status
     * as PD; stores ignore that status.
     */
    @Override
    public void onCompleted() {
        drain(Integer.MAX_VALUE);
        end(ClusterErrors.STREAM_HALF_CLOSED.status());
    }

    @Override
    public void onError(Throwable failure) {
        canceled();
    }
}
