package org.pdtoolkit.pdapi.grpc.region;

import com.google.protobuf.Message;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import org.pdtoolkit.cluster.region.RegionMessages;
import org.pdtoolkit.cluster.region.RegionResponses;
import org.pdtoolkit.net.port.ClientMemory;
import org.pdtoolkit.net.port.LoopTurn;
import org.pdtoolkit.net.port.PortLimits;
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
 * <p>Long scans and bursts of short ones run on a pool, because the event loop that receives them
 * also serves timestamps.
 *
 * <p>Source: PD's {@code pkg/utils/grpcutil/cluster.go}.
 */
public final class RegionCalls implements PdCalls {
    /** The most regions that a scan on an event loop may read, which takes about 0.2 ms. */
    private static final int SHORT_SCAN_REGIONS = 256;

    /** The same limit for the ranges of a scan. Finding a range costs as much as eight regions. */
    private static final int SHORT_SCAN_RANGES = 16;

    private final PdChecks checks;
    private final PdScheduling cluster;
    private final BooleanSupplier inSync;
    private final RegionQueryMetrics counters;
    private final Executor scans;

    /**
     * Creates the handlers.
     *
     * @param inSync returns whether this member is a follower whose region cache has caught up with
     *     the leader's
     * @param scans runs the scans that leave the event loop; a scan that it rejects fails with
     *     RESOURCE_EXHAUSTED
     */
    public RegionCalls(
            PdChecks checks,
            PdScheduling cluster,
            BooleanSupplier inSync,
            RegionQueryMetrics counters,
            Executor scans) {
        this.checks = checks;
        this.cluster = cluster;
        this.inSync = inSync;
        this.counters = counters;
        this.scans = scans;
    }

    @Override
    public void addTo(PdCallTable table) {
        Access access = Access.BOOTSTRAPPED_OR_FOLLOWER;
        table.unaryEncoded(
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
                .unaryEncodedAsync(
                        PDGrpc.getScanRegionsMethod(),
                        access,
                        countedAsync("ScanRegions", ScanRegionsRequest::getHeader, this::scan))
                .unaryEncodedAsync(
                        PDGrpc.getBatchScanRegionsMethod(),
                        access,
                        countedAsync(
                                "BatchScanRegions",
                                BatchScanRegionsRequest::getHeader,
                                this::batchScan))
                .requestStream(
                        PdCallTable.withEncodedResponses(PDGrpc.getQueryRegionMethod()),
                        this::query);
    }

    private <Q, A> Function<Q, A> counted(
            String name, Function<Q, RequestHeader> header, Function<Q, A> handler) {
        return request ->
                counters.counted(name, header.apply(request), () -> handler.apply(request));
    }

    private <Q, A> Function<Q, CompletableFuture<A>> countedAsync(
            String name,
            Function<Q, RequestHeader> header,
            Function<Q, CompletableFuture<A>> handler) {
        return request ->
                counters.countedAsync(name, header.apply(request), () -> handler.apply(request));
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

    private CompletableFuture<byte[]> scan(ScanRegionsRequest request) {
        KeySpan span =
                new KeySpan(
                        RegionMessages.bytes(request.getStartKey()),
                        RegionMessages.bytes(request.getEndKey()));
        RegionReader regions = regions();
        boolean leader = checks.serving();
        int limit = request.getLimit();
        return run(
                request,
                isShort(regions, List.of(span), limit),
                () ->
                        encode(
                                verified(regions.scan(span, limit), leader),
                                found -> RegionResponses.scan(checks.header(), found),
                                2));
    }

    private CompletableFuture<byte[]> batchScan(BatchScanRegionsRequest request) {
        RegionReader regions = regions();
        boolean leader = checks.serving();
        List<KeySpan> spans = BatchScan.mergeRanges(request.getRangesList());
        boolean buckets = request.getNeedBuckets() && returnsBuckets(checks, cluster);
        return run(
                request,
                isShort(regions, spans, request.getLimit()),
                () ->
                        encode(
                                verified(BatchScan.run(regions, spans, request), leader),
                                found -> RegionResponses.batchScan(checks.header(), found, buckets),
                                1));
    }

    /**
     * Encodes a response, unless the heap has no room for it.
     *
     * @param copies how often the response has each region
     */
    private static byte[] encode(
            List<Region> regions, Function<List<Region>, byte[]> encoder, int copies) {
        if (regions.size() <= SHORT_SCAN_REGIONS) {
            return encoder.apply(regions);
        }
        ClientMemory.Reservation memory = ClientMemory.SCANS.account("a region scan").reservation();
        try {
            // The encoder's buffer is copied once.
            if (!memory.add(2 * copies * RegionResponses.expectedSize(regions))) {
                throw Status.RESOURCE_EXHAUSTED
                        .withDescription(
                                "no memory for a scan of "
                                        + regions.size()
                                        + " regions; pass a limit, or raise PD_NODE_HEAP")
                        .asRuntimeException();
            }
            return encoder.apply(regions);
        } finally {
            memory.close();
        }
    }

    /** Returns the result of a scan. Only the leader may report that there is no region. */
    private static List<Region> verified(List<Region> found, boolean leader) {
        if (found.isEmpty() && !leader) {
            throw new ApiException(ClusterErrors.REGION_NOT_FOUND);
        }
        return found;
    }

    /** Returns whether a scan is short enough for the event loop. */
    private static boolean isShort(RegionReader regions, List<KeySpan> spans, int limit) {
        if (spans.size() > SHORT_SCAN_RANGES) {
            return false;
        }
        return (limit > 0 && limit <= SHORT_SCAN_REGIONS)
                || spans.stream().mapToLong(regions::count).sum() <= SHORT_SCAN_REGIONS;
    }

    /**
     * Runs a short scan on this thread if its event loop has time, and other scans on the pool. A
     * large request is never queued: it is delivered on a worker, and would outlive its memory
     * permit if it were canceled.
     */
    private CompletableFuture<byte[]> run(Message request, boolean isShort, Supplier<byte[]> scan) {
        if ((isShort && LoopTurn.hasTime())
                || request.getSerializedSize() > PortLimits.SMALL_REQUEST_BYTES) {
            return CompletableFuture.completedFuture(scan.get());
        }
        try {
            return CompletableFuture.supplyAsync(scan, scans);
        } catch (RejectedExecutionException full) {
            throw Status.RESOURCE_EXHAUSTED
                    .withDescription("too many region scans are waiting; retry later")
                    .asRuntimeException();
        }
    }

    private StreamObserver<QueryRegionRequest> query(StreamObserver<byte[]> client) {
        return new QueryRegionStream(
                checks, cluster, inSync, counters, (ServerCallStreamObserver<byte[]>) client);
    }
}
