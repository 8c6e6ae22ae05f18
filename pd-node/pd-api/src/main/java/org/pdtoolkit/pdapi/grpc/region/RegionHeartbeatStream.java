package org.pdtoolkit.pdapi.grpc.region;

import com.google.protobuf.InvalidProtocolBufferException;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.netty.buffer.ByteBuf;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.Queue;
import org.pdtoolkit.cluster.region.RegionMessages;
import org.pdtoolkit.cluster.region.RegionReport;
import org.pdtoolkit.cluster.replication.ReplicationMode;
import org.pdtoolkit.cluster.store.StoreDirectory;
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
 * One {@code RegionHeartbeat} stream. A report has no answer; only what PD has to tell the store is
 * sent. A bad report does not end the stream, that this member cannot take any does; but not while
 * no member leads: this member may well go on, and all stores would connect anew.
 *
 * <p>Reports are taken as they come off the wire, see {@link WireStream}. When more come than can
 * be dealt with they wait here, and in the end the store does.
 *
 * <p>Source: {@code RegionHeartbeat} in PD's {@code server/grpc_service.go}.
 *
 * <p>Thread: reports come on the connection's network loop; {@link #send} is for any.
 */
final class RegionHeartbeatStream implements StreamObserver<byte[]> {
    private static final long NANOS_PER_MILLI = 1_000_000;

    /** How long a stream stays the store's without a look at who reports on it. */
    private static final long BIND_NANOS = 60_000 * NANOS_PER_MILLI;

    /** Timestamps are given out on the same network loops, and must not wait for many reports. */
    private static final int AT_ONCE = 32;

    private final PdChecks checks;
    private final PeerIds ids;
    private final PdScheduling cluster;
    private final StoreDirectory stores;
    private final StoreStreams streams;
    private final ReplicationMode replication;
    private final ServerCallStreamObserver<RegionHeartbeatResponse> client;

    /** Reports that wait for their turn, or for room. */
    private final Queue<byte[]> waiting = new ArrayDeque<>();

    /** The one that came last. */
    private final RegionReport report = new RegionReport();

    private boolean bound;
    private long boundNanos;

    /** Guarded by this. */
    private boolean ended;

    RegionHeartbeatStream(
            PdChecks checks,
            PdScheduling cluster,
            StoreDirectory stores,
            StoreStreams streams,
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
        client.setOnCancelHandler(
                () -> {
                    catchUp(AT_ONCE);
                    canceled();
                });
        client.disableAutoRequest();
        client.request(1);
        wire.ifPresent(
                stream ->
                        stream.readAll(
                                (data, from, until) -> takeFromWire(stream, data, from, until)));
    }

    /** False when the store does not take it: the stream has ended, or is not read from. */
    synchronized boolean send(RegionHeartbeatResponse message) {
        if (ended || !client.isReady()) {
            return false;
        }
        client.onNext(message);
        return true;
    }

    @Override
    public void onNext(byte[] message) {
        catchUp(Integer.MAX_VALUE);
        take(message);
        cluster.whenRoom(() -> client.request(1));
    }

    private boolean takeFromWire(WireStream stream, ByteBuf data, int from, int until) {
        byte[] message = new byte[until - from];
        data.getBytes(from, message);

        waiting.add(message);
        stream.keep(message.length);
        if (waiting.size() == 1) {
            goOnWhenRoom(stream);
        }
        return true;
    }

    private void goOnWhenRoom(WireStream stream) {
        cluster.whenRoom(
                () ->
                        stream.nextTurn(
                                () -> {
                                    stream.release(catchUp(AT_ONCE));
                                    if (!waiting.isEmpty()) {
                                        goOnWhenRoom(stream);
                                    }
                                }));
    }

    /** Returns the size of what is dealt with. */
    private int catchUp(int count) {
        int size = 0;
        for (int i = 0; i < count && !waiting.isEmpty(); i++) {
            byte[] message = waiting.poll();
            size += message.length;
            take(message);
        }
        return size;
    }

    private void take(byte[] message) {
        if (hasEnded() || bound && checks.leaderless()) {
            return;
        }
        if (!checks.bootstrapped()) {
            notBootstrapped();
            return;
        }
        try {
            report.read(message);
            handleReport();
        } catch (InvalidProtocolBufferException e) {
            end(Status.INTERNAL.withDescription("invalid region heartbeat: " + e.getMessage()));
        }
    }

    private void handleReport() throws InvalidProtocolBufferException {
        Optional<Status> refusal = checks.reportRefusal(report.clusterId());
        if (refusal.isPresent()) {
            end(refusal.get());
            return;
        }
        Region region = report.region(cluster.regions().get(report.regionId()));
        // Before the checks: the ids in a refused report are in use too.
        boolean idsAccepted = ids.observe(region);
        long storeId = report.storeId();
        if (!stores.knows(storeId)) {
            end(ClusterErrors.REPORT_STORE_NOT_FOUND.status(Long.toUnsignedString(storeId)));
            return;
        }
        if (stores.removed(storeId)) {
            return;
        }
        bind(storeId);
        if (report.regionId() == 0) {
            RegionHeartbeatRequest whole = report.message();
            streams.refused(whole.getLeader(), ClusterErrors.REPORT_INVALID.text(GoText.of(whole)));
        } else if (!report.hasPeers()) {
            RegionHeartbeatRequest whole = report.message();
            streams.refused(
                    whole.getLeader(),
                    ClusterErrors.REPORT_WITHOUT_PEERS.text(GoText.trimmed(whole.getRegion())));
        } else {
            submit(
                    region,
                    idsAccepted ? RegionValidator.problem(region) : RegionValidator.ID_TOO_LARGE);
        }
    }

    /**
     * @param problem why the region is refused; null if it is valid
     */
    private void submit(Region region, String problem) {
        if (problem != null) {
            String text = "id:" + Long.toUnsignedString(region.id()) + ": " + problem;
            streams.refused(
                    RegionMessages.peer(region.leader()), ClusterErrors.REPORT_INVALID.text(text));
            return;
        }
        if (report.replicationStatus() != null) {
            ids.observe(report.replicationStatus().getStateId());
            replication.regionReported(region.id(), report.replicationStatus());
        }
        cluster.report(region);
    }

    private void bind(long storeId) {
        long now = System.nanoTime();
        if (!bound || now - boundNanos > BIND_NANOS) {
            streams.bind(storeId, this);
            bound = true;
            boundNanos = now;
        }
    }

    private synchronized boolean hasEnded() {
        return ended;
    }

    /** Followers answer so too: the cluster runs on the leader only. */
    private synchronized void notBootstrapped() {
        if (!ended) {
            ended = true;
            ErrorCatalogue row = ErrorCatalogue.NOT_BOOTSTRAPPED;
            client.onNext(
                    RegionHeartbeatResponse.newBuilder()
                            .setHeader(Headers.failure(checks.clusterId(), row, row.text()))
                            .build());
            client.onCompleted();
        }
        streams.ended(this);
    }

    private synchronized void end(Status status) {
        if (!ended) {
            ended = true;
            client.onError(status.asRuntimeException());
        }
        streams.ended(this);
    }

    private synchronized void canceled() {
        ended = true;
        streams.ended(this);
    }

    /** PD ends the stream so; stores do not look at it. */
    @Override
    public void onCompleted() {
        catchUp(Integer.MAX_VALUE);
        end(ClusterErrors.STREAM_HALF_CLOSED.status());
    }

    @Override
    public void onError(Throwable failure) {
        canceled();
    }
}
