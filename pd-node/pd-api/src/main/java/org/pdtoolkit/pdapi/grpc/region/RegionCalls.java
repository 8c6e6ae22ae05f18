package org.pdtoolkit.pdapi.grpc.region;

import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.pdtoolkit.cluster.region.RegionMessages;
import org.pdtoolkit.pdapi.grpc.Access;
import org.pdtoolkit.pdapi.grpc.PdCallTable;
import org.pdtoolkit.pdapi.grpc.PdCalls;
import org.pdtoolkit.pdapi.grpc.PdChecks;
import org.pdtoolkit.placement.PdScheduling;
import org.pdtoolkit.schedule.region.KeySpan;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.region.RegionReader;
import org.pdtoolkit.wire.ApiException;
import org.pdtoolkit.wire.ClusterErrors;
import org.pdtoolkit.wire.metapb.Buckets;
import org.pdtoolkit.wire.pdpb.BatchScanRegionsRequest;
import org.pdtoolkit.wire.pdpb.BatchScanRegionsResponse;
import org.pdtoolkit.wire.pdpb.GetRegionByIDRequest;
import org.pdtoolkit.wire.pdpb.GetRegionRequest;
import org.pdtoolkit.wire.pdpb.GetRegionResponse;
import org.pdtoolkit.wire.pdpb.PDGrpc;
import org.pdtoolkit.wire.pdpb.QueryRegionRequest;
import org.pdtoolkit.wire.pdpb.QueryRegionResponse;
import org.pdtoolkit.wire.pdpb.RequestHeader;
import org.pdtoolkit.wire.pdpb.ScanRegionsRequest;
import org.pdtoolkit.wire.pdpb.ScanRegionsResponse;

/**
 * gRPC calls with which clients locate regions. Each response is built from one snapshot of the
 * region cache. A follower serves the regions that it has synchronized from the leader.
 *
 * <p>Only the leader returns buckets, and only if the stores' configuration enables them.
 *
 * <p>Source: PD's {@code pkg/utils/grpcutil/cluster.go}.
 */
public final class RegionCalls implements PdCalls {

    private final PdChecks checks;
    private final PdScheduling cluster;
    private final BooleanSupplier inSync;
    private final RegionQueryMetrics counters;

    /**
     * Creates the handlers.
     *
     * @param inSync returns whether this member is a follower whose region cache has caught up with
     *     the leader's
     */
    public RegionCalls(
            PdChecks checks,
            PdScheduling cluster,
            BooleanSupplier inSync,
            RegionQueryMetrics counters) {
        this.checks = checks;
        this.cluster = cluster;
        this.inSync = inSync;
        this.counters = counters;
    }

    @Override
    public void addTo(PdCallTable table) {
        Access access = Access.BOOTSTRAPPED_OR_FOLLOWER;
        table
                .unary(
                        PDGrpc.getGetRegionMethod(),
                        access,
                        counted("GetRegion", GetRegionRequest::getHeader, this::byKey))
                .unary(
                        PDGrpc.getGetPrevRegionMethod(),
                        access,
                        counted("GetPrevRegion", GetRegionRequest::getHeader, this::before))
                .unary(
                        PDGrpc.getGetRegionByIDMethod(),
                        access,
                        counted("GetRegionByID", GetRegionByIDRequest::getHeader, this::byId))
                .unary(
                        PDGrpc.getScanRegionsMethod(),
                        access,
                        counted("ScanRegions", ScanRegionsRequest::getHeader, this::scan))
                .unary(
                        PDGrpc.getBatchScanRegionsMethod(),
                        access,
                        counted(
                                "BatchScanRegions",
                                BatchScanRegionsRequest::getHeader,
                                this::batchScan))
                .stream(
                        PDGrpc.getQueryRegionMethod(),
                        ServerCalls.asyncBidiStreamingCall(this::query));
    }

    private <Q, A> Function<Q, A> counted(
            String name, Function<Q, RequestHeader> header, Function<Q, A> handler) {
        return request ->
                counters.counted(name, header.apply(request), () -> handler.apply(request));
    }

    private RegionReader regions() {
        if (!inSync.getAsBoolean()) {
            requireLeader();
        }
        return cluster.regions();
    }

    private GetRegionResponse byKey(GetRegionRequest request) {
        return response(
                regions().at(RegionMessages.bytes(request.getRegionKey())),
                request.getNeedBuckets());
    }

    private GetRegionResponse before(GetRegionRequest request) {
        return response(before(regions(), request), request.getNeedBuckets());
    }

    private static Region before(RegionReader regions, GetRegionRequest request) {
        Region at = regions.at(RegionMessages.bytes(request.getRegionKey()));
        return at == null ? null : regions.previous(at);
    }

    private GetRegionResponse byId(GetRegionByIDRequest request) {
        return response(regions().get(request.getRegionId()), request.getNeedBuckets());
    }

    /**
     * For a missing region, the leader returns an empty response. A follower returns an error,
     * because its cache may be behind.
     */
    private GetRegionResponse response(Region region, boolean needBuckets) {
        if (region == null) {
            requireLeader();
            return GetRegionResponse.getDefaultInstance();
        }
        GetRegionResponse.Builder response =
                GetRegionResponse.newBuilder()
                        .setRegion(RegionMessages.region(region))
                        .addAllDownPeers(RegionMessages.downPeers(region))
                        .addAllPendingPeers(RegionMessages.pendingPeers(region));
        if (region.leader() != null) {
            response.setLeader(RegionMessages.peer(region.leader()));
        }
        if (needBuckets && returnsBuckets(checks, cluster)) {
            RegionMessages.buckets(region).ifPresent(response::setBuckets);
        }
        return response.build();
    }

    /** Returns whether a client that asks for buckets gets them from this member. */
    static boolean returnsBuckets(PdChecks checks, PdScheduling cluster) {
        return cluster.regions().bucketsEnabled() && checks.serving();
    }

    private void requireLeader() {
        if (!checks.serving()) {
            throw new ApiException(ClusterErrors.REGION_NOT_FOUND);
        }
    }

    private ScanRegionsResponse scan(ScanRegionsRequest request) {
        KeySpan span =
                new KeySpan(
                        RegionMessages.bytes(request.getStartKey()),
                        RegionMessages.bytes(request.getEndKey()));
        List<Region> found = regions().scan(span, request.getLimit());
        if (found.isEmpty()) {
            requireLeader();
        }
        ScanRegionsResponse.Builder response = ScanRegionsResponse.newBuilder();
        for (Region region : found) {
            org.pdtoolkit.wire.pdpb.Region message = RegionMessages.full(region);
            // Also fill region_metas and leaders, the only fields that old clients read.
            response.addRegions(message)
                    .addRegionMetas(message.getRegion())
                    .addLeaders(message.getLeader());
        }
        return response.build();
    }

    private BatchScanRegionsResponse batchScan(BatchScanRegionsRequest request) {
        List<Region> found = BatchScan.run(regions(), request);
        if (found.isEmpty()) {
            requireLeader();
        }
        BatchScanRegionsResponse.Builder response = BatchScanRegionsResponse.newBuilder();
        boolean withBuckets = request.getNeedBuckets() && returnsBuckets(checks, cluster);
        for (Region region : found) {
            org.pdtoolkit.wire.pdpb.Region message = RegionMessages.full(region);
            Optional<Buckets> buckets =
                    withBuckets ? RegionMessages.buckets(region) : Optional.empty();
            response.addRegions(
                    buckets.isEmpty()
                            ? message
                            : message.toBuilder().setBuckets(buckets.get()).build());
        }
        return response.build();
    }

    private StreamObserver<QueryRegionRequest> query(StreamObserver<QueryRegionResponse> client) {
        return new QueryRegionStream(
                checks,
                cluster,
                inSync,
                counters,
                (ServerCallStreamObserver<QueryRegionResponse>) client);
    }
}
