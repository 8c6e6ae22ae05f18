package org.pdtoolkit.tests.bench;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import java.util.SplittableRandom;
import java.util.function.Supplier;
import org.pdtoolkit.wire.etcdserverpb.KVGrpc;
import org.pdtoolkit.wire.etcdserverpb.PutRequest;
import org.pdtoolkit.wire.etcdserverpb.PutResponse;
import org.pdtoolkit.wire.pdpb.BatchScanRegionsRequest;
import org.pdtoolkit.wire.pdpb.BatchScanRegionsResponse;
import org.pdtoolkit.wire.pdpb.GetRegionRequest;
import org.pdtoolkit.wire.pdpb.GetRegionResponse;
import org.pdtoolkit.wire.pdpb.KeyRange;
import org.pdtoolkit.wire.pdpb.PDGrpc;
import org.pdtoolkit.wire.pdpb.QueryRegionRequest;
import org.pdtoolkit.wire.pdpb.QueryRegionResponse;
import org.pdtoolkit.wire.pdpb.RequestHeader;
import org.pdtoolkit.wire.pdpb.ScanRegionsRequest;
import org.pdtoolkit.wire.pdpb.ScanRegionsResponse;
import org.pdtoolkit.wire.pdpb.TsoRequest;
import org.pdtoolkit.wire.pdpb.TsoResponse;

/** The gRPC workloads of {@link LoadBench}. */
final class Workloads {
    /** The number of regions that a scan returns. */
    private static final int SCAN_REGIONS = 128;

    private static final int BATCH_RANGES = 8;
    private static final int QUERY_KEYS = 16;
    private static final int VALUE_BYTES = 256;

    /** Enough different requests that the regions they touch do not fit into a CPU cache. */
    private static final int REQUESTS = 32_768;

    private Workloads() {}

    /** Returns the named load for a cluster that {@link RegionLoader} has filled. */
    static Workload named(String name, RequestHeader header, int regions) {
        SplittableRandom random = new SplittableRandom(1);
        return switch (name) {
            case "tso" ->
                    of(
                            PDGrpc.getTsoMethod(),
                            () ->
                                    TsoRequest.newBuilder()
                                            .setHeader(header)
                                            .setCount(1)
                                            .setDcLocation("global")
                                            .build(),
                            response -> TsoResponse.parseFrom(response).getCount() == 1);
            case "get-region" ->
                    of(
                            PDGrpc.getGetRegionMethod(),
                            () ->
                                    GetRegionRequest.newBuilder()
                                            .setHeader(header)
                                            .setRegionKey(key(random.nextInt(regions)))
                                            .build(),
                            response -> GetRegionResponse.parseFrom(response).hasLeader());
            case "scan-regions" ->
                    of(
                            PDGrpc.getScanRegionsMethod(),
                            () ->
                                    ScanRegionsRequest.newBuilder()
                                            .setHeader(header)
                                            .setStartKey(key(scanStart(random, regions)))
                                            .setLimit(SCAN_REGIONS)
                                            .build(),
                            response ->
                                    ScanRegionsResponse.parseFrom(response).getRegionsCount()
                                            == SCAN_REGIONS);
            case "batch-scan" ->
                    of(
                            PDGrpc.getBatchScanRegionsMethod(),
                            () -> batchScan(header, scanStart(random, regions)),
                            response ->
                                    BatchScanRegionsResponse.parseFrom(response).getRegionsCount()
                                            == SCAN_REGIONS);
            case "query-region" ->
                    of(
                            PDGrpc.getQueryRegionMethod(),
                            () -> query(header, random, regions),
                            response -> foundAll(QueryRegionResponse.parseFrom(response)));
            case "put" ->
                    of(
                            KVGrpc.getPutMethod(),
                            () ->
                                    PutRequest.newBuilder()
                                            .setKey(
                                                    ByteString.copyFromUtf8(
                                                            "/bench/" + random.nextInt(REQUESTS)))
                                            .setValue(ByteString.copyFrom(new byte[VALUE_BYTES]))
                                            .build(),
                            response -> PutResponse.parseFrom(response).hasHeader());
            default -> throw new IllegalArgumentException("unknown load '" + name + "'");
        };
    }

    private static <Q extends Message> Workload of(
            MethodDescriptor<Q, ?> method, Supplier<Q> request, Workload.Check check) {
        return Workload.of(method, REQUESTS, request, check);
    }

    private static ByteString key(int region) {
        return RegionLoader.startKey(region);
    }

    private static int scanStart(SplittableRandom random, int regions) {
        return 1 + random.nextInt(regions - 2 * SCAN_REGIONS - 1);
    }

    private static BatchScanRegionsRequest batchScan(RequestHeader header, int first) {
        BatchScanRegionsRequest.Builder request =
                BatchScanRegionsRequest.newBuilder().setHeader(header).setLimit(SCAN_REGIONS);
        int length = SCAN_REGIONS / BATCH_RANGES;
        for (int start = first; start < first + 2 * SCAN_REGIONS; start += 2 * length) {
            request.addRanges(
                    KeyRange.newBuilder().setStartKey(key(start)).setEndKey(key(start + length)));
        }
        return request.build();
    }

    private static QueryRegionRequest query(
            RequestHeader header, SplittableRandom random, int regions) {
        QueryRegionRequest.Builder request = QueryRegionRequest.newBuilder().setHeader(header);
        for (int i = 0; i < QUERY_KEYS; i++) {
            request.addKeys(key(random.nextInt(regions)));
        }
        return request.build();
    }

    private static boolean foundAll(QueryRegionResponse response) {
        return response.getKeyIdMapCount() == QUERY_KEYS
                && response.getKeyIdMapList().stream().allMatch(response::containsRegionsById);
    }
}
