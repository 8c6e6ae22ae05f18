package org.pdtoolkit.pdapi.grpc.region;

import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.pdtoolkit.cluster.region.RegionMessages;
import org.pdtoolkit.cluster.region.RegionResponses;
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
import org.pdtoolkit.wire.pdpb.BatchScanRegionsRequest;
import org.pdtoolkit.wire.pdpb.GetRegionByIDRequest;
import org.pdtoolkit.wire.pdpb.GetRegionRequest;
import org.pdtoolkit.wire.pdpb.PDGrpc;
import org.pdtoolkit.wire.pdpb.QueryRegionRequest;
import org.pdtoolkit.wire.pdpb.RequestHeader;
import org.pdtoolkit.wire.pdpb.ScanRegionsRequest;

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
                .unaryEncoded(
                        PDGrpc.getGetRegionMethod(),
                        access,
                        counted("GetRegion", GetRegionRequest::getHeader, this::byKey))
                .unaryEncoded(
                        PDGrpc.getGetPrevRegionMethod(),
                        access,
                        counted("GetPrevRegion", GetRegionRequest::getHeader, this::before))
                .unaryEncoded(
                        PDGrpc.getGetRegionByIDMethod(),
                        access,
                        counted("GetRegionByID", GetRegionByIDRequest::getHeader, this::byId))
                .unaryEncoded(
                        PDGrpc.getScanRegionsMethod(),
                        access,
                        counted("ScanRegions", ScanRegionsRequest::getHeader, this::scan))
                .unaryEncoded(
                        PDGrpc.getBatchScanRegionsMethod(),
                        access,
                        counted(
                                "BatchScanRegions",
                                BatchScanRegionsRequest::getHeader,
                                this::batchScan))
                .stream(
                        PdCallTable.withEncodedResponses(PDGrpc.getQueryRegionMethod()),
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

    private byte[] byKey(GetRegionRequest request) {
        return response(
                regions().at(RegionMessages.bytes(request.getRegionKey())),
                request.getNeedBuckets());
    }

    private byte[] before(GetRegionRequest request) {
        return response(before(regions(), request), request.getNeedBuckets());
    }

    private static Region before(RegionReader regions, GetRegionRequest request) {
        Region at = regions.at(RegionMessages.bytes(request.getRegionKey()));
        return at == null ? null : regions.previous(at);
    }

    private byte[] byId(GetRegionByIDRequest request) {
        return response(regions().get(request.getRegionId()), request.getNeedBuckets());
    }

    /**
     * For a missing region, the leader returns an empty response. A follower returns an error,
     * because its cache may be behind.
     */
    private byte[] response(Region region, boolean needBuckets) {
        if (region == null) {
            requireLeader();
        }
        return RegionResponses.single(
                checks.header(), region, needBuckets && returnsBuckets(checks, cluster));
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

    private byte[] scan(ScanRegionsRequest request) {
        KeySpan span =
                new KeySpan(
                        RegionMessages.bytes(request.getStartKey()),
                        RegionMessages.bytes(request.getEndKey()));
        List<Region> found = regions().scan(span, request.getLimit());
        if (found.isEmpty()) {
            requireLeader();
        }
        return RegionResponses.scan(checks.header(), found);
    }

    private byte[] batchScan(BatchScanRegionsRequest request) {
        List<Region> found = BatchScan.run(regions(), request);
        if (found.isEmpty()) {
            requireLeader();
        }
        boolean buckets = request.getNeedBuckets() && returnsBuckets(checks, cluster);
        return RegionResponses.batchScan(checks.header(), found, buckets);
    }

    private StreamObserver<QueryRegionRequest> query(StreamObserver<byte[]> client) {
        return new QueryRegionStream(
                checks, cluster, inSync, counters, (ServerCallStreamObserver<byte[]>) client);
    }
}
