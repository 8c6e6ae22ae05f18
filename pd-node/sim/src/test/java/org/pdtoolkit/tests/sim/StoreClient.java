package org.pdtoolkit.tests.sim;

import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import java.util.List;
import java.util.function.Consumer;
import org.pdtoolkit.tools.simulator.StoreModel;
import org.pdtoolkit.wire.metapb.Peer;
import org.pdtoolkit.wire.metapb.Region;
import org.pdtoolkit.wire.metapb.RegionEpoch;
import org.pdtoolkit.wire.metapb.Store;
import org.pdtoolkit.wire.pdpb.AllocIDRequest;
import org.pdtoolkit.wire.pdpb.AllocIDResponse;
import org.pdtoolkit.wire.pdpb.AskBatchSplitRequest;
import org.pdtoolkit.wire.pdpb.AskBatchSplitResponse;
import org.pdtoolkit.wire.pdpb.BootstrapRequest;
import org.pdtoolkit.wire.pdpb.BootstrapResponse;
import org.pdtoolkit.wire.pdpb.ErrorType;
import org.pdtoolkit.wire.pdpb.GetGCSafePointRequest;
import org.pdtoolkit.wire.pdpb.GetGCSafePointResponse;
import org.pdtoolkit.wire.pdpb.PDGrpc;
import org.pdtoolkit.wire.pdpb.PutStoreRequest;
import org.pdtoolkit.wire.pdpb.PutStoreResponse;
import org.pdtoolkit.wire.pdpb.RecoveryPlan;
import org.pdtoolkit.wire.pdpb.RegionHeartbeatRequest;
import org.pdtoolkit.wire.pdpb.RegionHeartbeatResponse;
import org.pdtoolkit.wire.pdpb.ReportBatchSplitRequest;
import org.pdtoolkit.wire.pdpb.ReportBatchSplitResponse;
import org.pdtoolkit.wire.pdpb.RequestHeader;
import org.pdtoolkit.wire.pdpb.ResponseHeader;
import org.pdtoolkit.wire.pdpb.SplitID;
import org.pdtoolkit.wire.pdpb.StoreHeartbeatRequest;
import org.pdtoolkit.wire.pdpb.StoreHeartbeatResponse;
import org.pdtoolkit.wire.pdpb.StoreStats;
import org.pdtoolkit.wire.replication_modepb.DRAutoSync;
import org.pdtoolkit.wire.replication_modepb.DRAutoSyncState;
import org.pdtoolkit.wire.replication_modepb.RegionReplicationState;

/**
 * One store's connection to PD: registration, store heartbeats, splits and the region heartbeat
 * stream. The first store also bootstraps the cluster.
 */
final class StoreClient extends Client {
    private final Members members;
    private final StoreModel model;
    private final ServerInvariants invariants;
    private final int number;

    /** The store's metadata; null until PD has allocated its id. */
    private Store meta;

    /** The region to bootstrap with; null for other stores and after the bootstrap. */
    private Region first;

    private boolean registered;
    private boolean destroyed;

    /** Whether PD refused the last heartbeat because it has no record of this store. */
    private boolean unknown;

    /** The highest GC safe point received since the store started. */
    private long safePoint;

    private long startSeconds = world.wallMillis() / 1_000;

    private long clusterId;
    private Stream stream;

    /** The dr-auto-sync status that PD last sent; null in majority mode. */
    private DRAutoSync drStatus;

    /** Until this time the store runs but cannot reach PD. */
    long isolatedUntil;

    /** Until this time the store sends store heartbeats but no region heartbeats. */
    long mutedUntil;

    StoreClient(
            World world,
            Members members,
            StoreModel model,
            ServerInvariants invariants,
            int number,
            long heartbeatNanos) {
        super(world, members.nodes, heartbeatNanos);
        this.members = members;
        this.model = model;
        this.invariants = invariants;
        this.number = number;
    }

    /** Returns the store id, or 0 if the store has none yet. */
    long id() {
        return meta == null ? 0 : meta.getId();
    }

    /** Returns whether the store has an id and this zone label. */
    boolean isInZone(String zone) {
        return meta != null
                && meta.getLabelsList().stream()
                        .anyMatch(label ->
                                label.getKey().equals("zone") && label.getValue().equals(zone));
    }

    boolean isDestroyed() {
        return destroyed;
    }

    /** Stops the store forever, which loses its data. */
    void destroy() {
        destroyed = true;
        halt();
        stop();
    }

    void halt() {
        model.setRunning(id(), false);
        stream = null;
    }

    void restart() {
        if (!destroyed && !model.isRunning(id())) {
            model.setRunning(id(), true);
            registered = false;
            unknown = false;
            safePoint = 0;
            startSeconds = world.wallMillis() / 1_000;
        }
    }

    boolean isUnknownToPd() {
        return unknown && !destroyed;
    }

    private boolean reachesPd() {
        return world.now() >= isolatedUntil && (meta == null || model.isRunning(id()));
    }

    private RequestHeader header() {
        return RequestHeader.newBuilder().setClusterId(clusterId).build();
    }

    @Override
    protected void next(Node target) {
        ServerProcess leader = members.leader();
        if (leader != null) {
            clusterId = leader.driver.clusterId();
            advance();
        }
        scheduleNext();
    }

    private void advance() {
        if (meta == null) {
            allocateIds();
        } else if (first != null) {
            bootstrap();
        } else if (!registered) {
            register();
        } else {
            heartbeat(StoreHeartbeatRequest.newBuilder().setStats(model.stats(id())));
            pollSafePoint();
        }
    }

    /** Polls the GC safe point. Like TiKV, ignores an error and cannot accept a lower value. */
    private void pollSafePoint() {
        long seen = safePoint;
        rpc(
                PDGrpc.getGetGCSafePointMethod(),
                GetGCSafePointResponse.class,
                GetGCSafePointRequest.newBuilder().setHeader(header()).build(),
                response -> {
                    if (response == null || response.getHeader().hasError()) {
                        world.count("gc.poll failed");
                    } else if (registered) {
                        invariants.gc.onPolled(id(), seen, response.getSafePoint());
                        safePoint = Math.max(safePoint, response.getSafePoint());
                    }
                });
    }

    /** Calls the leader. {@code outcome} receives null if the call fails or times out. */
    private <Q extends Message, A> void rpc(
            MethodDescriptor<Q, A> method, Class<A> type, Q request, Consumer<A> outcome) {
        Node target = members.leaderOr(null);
        if (target != null && reachesPd()) {
            call(
                    target,
                    () -> members.process(target).call(method, type, request),
                    (response, failure) -> outcome.accept(reachesPd() ? response : null));
        } else {
            world.at(0, "no connection", () -> outcome.accept(null));
        }
    }

    /** A follower, or a member without data, responds that the cluster is not bootstrapped. */
    @Override
    protected boolean isService(Object result) {
        Message response = (Message) result;
        Object header =
                response.getField(response.getDescriptorForType().findFieldByName("header"));
        return ((ResponseHeader) header).getError().getType() != ErrorType.NOT_BOOTSTRAPPED;
    }

    private void allocateIds() {
        rpc(
                PDGrpc.getAllocIDMethod(),
                AllocIDResponse.class,
                AllocIDRequest.newBuilder().setHeader(header()).setCount(3).build(),
                response -> {
                    if (response != null && !response.getHeader().hasError() && meta == null) {
                        onIds(response.getId());
                        advance();
                    }
                });
    }

    private void onIds(long last) {
        invariants.onIds(last - 2, last, "store number " + number);
        meta = model.addStore(last, number);
        if (number == 1) {
            first =
                    Region.newBuilder()
                            .setId(last - 1)
                            .setRegionEpoch(RegionEpoch.newBuilder().setVersion(1).setConfVer(1))
                            .addPeers(Peer.newBuilder().setId(last - 2).setStoreId(last))
                            .build();
        }
    }

    private void bootstrap() {
        rpc(
                PDGrpc.getBootstrapMethod(),
                BootstrapResponse.class,
                BootstrapRequest.newBuilder()
                        .setHeader(header())
                        .setStore(meta)
                        .setRegion(first)
                        .build(),
                response -> {
                    ErrorType error =
                            response == null ? null : response.getHeader().getError().getType();
                    if (first != null
                            && (error == ErrorType.OK || error == ErrorType.ALREADY_BOOTSTRAPPED)) {
                        model.addFirstRegion(first);
                        first = null;
                        advance();
                    }
                });
    }

    private void register() {
        Store started = meta.toBuilder().setStartTimestamp(startSeconds).build();
        rpc(
                PDGrpc.getPutStoreMethod(),
                PutStoreResponse.class,
                PutStoreRequest.newBuilder().setHeader(header()).setStore(started).build(),
                response -> {
                    if (response != null && accepted(response.getHeader())) {
                        registered = true;
                        advance();
                    }
                });
    }

    private void heartbeat(StoreHeartbeatRequest.Builder request) {
        long sent = world.now();
        if (drStatus != null) {
            request.getDrAutosyncStatusBuilder()
                    .setState(drStatus.getState())
                    .setStateId(drStatus.getStateId());
        }
        rpc(
                PDGrpc.getStoreHeartbeatMethod(),
                StoreHeartbeatResponse.class,
                request.setHeader(header()).build(),
                response -> {
                    if (response == null || !accepted(response.getHeader())) {
                        return;
                    }
                    if (!request.hasStoreReport()) {
                        invariants.onStoreHeard(id(), sent);
                    }
                    drStatus =
                            response.getReplicationStatus().hasDrAutoSync()
                                    ? response.getReplicationStatus().getDrAutoSync()
                                    : null;
                    if (response.hasRecoveryPlan()) {
                        recover(response.getRecoveryPlan());
                    }
                });
    }

    private boolean accepted(ResponseHeader response) {
        if (response.getError().getType() == ErrorType.STORE_TOMBSTONE) {
            destroy();
        } else if (response.getError().getMessage().contains("not found")) {
            // PD's data is older than this store. TiKV registers only when it starts.
            unknown = true;
            invariants.onUnknownStore(id());
        }
        unknown &= response.hasError();
        return !response.hasError();
    }

    private void recover(RecoveryPlan plan) {
        invariants.onRecoveryPlan(plan);
        heartbeat(
                StoreHeartbeatRequest.newBuilder()
                        .setStats(StoreStats.newBuilder().setStoreId(id()))
                        .setStoreReport(model.execute(id(), plan)));
    }

    void askSplit(Region region, int count, Consumer<List<SplitID>> granted) {
        rpc(
                PDGrpc.getAskBatchSplitMethod(),
                AskBatchSplitResponse.class,
                AskBatchSplitRequest.newBuilder()
                        .setHeader(header())
                        .setRegion(region)
                        .setSplitCount(count)
                        .build(),
                response -> {
                    List<SplitID> ids = response == null ? List.of() : response.getIdsList();
                    ids.forEach(invariants::onSplitIds);
                    granted.accept(ids);
                });
    }

    void reportSplit(List<Region> parts) {
        rpc(
                PDGrpc.getReportBatchSplitMethod(),
                ReportBatchSplitResponse.class,
                ReportBatchSplitRequest.newBuilder()
                        .setHeader(header())
                        .addAllRegions(parts)
                        .build(),
                response -> {});
    }

    /**
     * Opens a stream to the leader if there is none. Some regions then report only when their next
     * heartbeat is due, which leaves a new leader with an incomplete view.
     */
    void connect(ServerProcess leader) {
        if (registered && reachesPd() && (!isReady() || stream.server != leader)) {
            stream = new Stream(leader);
            double share = world.chance(0.85) ? 0.9 : 0;
            model.reportRegions(id(), () -> world.chance(share));
        }
    }

    /** Returns whether the region heartbeat stream is open. */
    boolean isReady() {
        return stream != null && !stream.closed && stream.server.isAlive() && reachesPd();
    }

    void send(RegionHeartbeatRequest.Builder heartbeat) {
        if (drStatus != null && drStatus.getState() == DRAutoSyncState.SYNC_RECOVER) {
            // The model has no replication lag, so a region is in sync immediately.
            heartbeat
                    .getReplicationStatusBuilder()
                    .setState(RegionReplicationState.INTEGRITY_OVER_LABEL)
                    .setStateId(drStatus.getStateId());
        }
        stream.send(heartbeat.setHeader(header()).build());
    }

    private final class Stream {
        private final ServerProcess server;
        private final Lane requests = new Lane(world, "region heartbeat", 100 * World.MILLI);
        private final Lane responses = new Lane(world, "command", 100 * World.MILLI);
        private GrpcCall<?, ?> call;
        private boolean closed;

        Stream(ServerProcess server) {
            this.server = server;
        }

        void send(RegionHeartbeatRequest heartbeat) {
            requests.execute(() -> server.enter(() -> deliver(heartbeat)));
        }

        private void deliver(RegionHeartbeatRequest heartbeat) {
            if (call == null) {
                call =
                        server.open(
                                PDGrpc.getRegionHeartbeatMethod(),
                                RegionHeartbeatResponse.class,
                                command -> responses.execute(() -> execute(command)));
            }
            if (!closed) {
                call.send(heartbeat);
                closed = call.closed().isDone();
            }
        }

        private void execute(RegionHeartbeatResponse command) {
            if (reachesPd() && !command.getHeader().hasError()) {
                model.execute(command);
                invariants.checkTombstones();
            }
        }
    }
}
