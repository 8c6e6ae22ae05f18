package org.pdtoolkit.pdapi.grpc.operator;

import com.google.protobuf.ByteString;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.pdtoolkit.cluster.operator.OperatorRequests;
import org.pdtoolkit.cluster.operator.RegionRequests;
import org.pdtoolkit.cluster.region.RegionMessages;
import org.pdtoolkit.pdapi.grpc.Access;
import org.pdtoolkit.pdapi.grpc.PdCallTable;
import org.pdtoolkit.pdapi.grpc.PdCalls;
import org.pdtoolkit.schedule.operator.Operator;
import org.pdtoolkit.schedule.operator.OperatorKind;
import org.pdtoolkit.schedule.region.Peer;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.scheduler.ScatterRequest;
import org.pdtoolkit.schedule.scheduler.SplitRequest;
import org.pdtoolkit.wire.ApiException;
import org.pdtoolkit.wire.ClusterErrors;
import org.pdtoolkit.wire.pdpb.GetOperatorRequest;
import org.pdtoolkit.wire.pdpb.GetOperatorResponse;
import org.pdtoolkit.wire.pdpb.OperatorStatus;
import org.pdtoolkit.wire.pdpb.PDGrpc;
import org.pdtoolkit.wire.pdpb.ScatterRegionRequest;
import org.pdtoolkit.wire.pdpb.ScatterRegionResponse;
import org.pdtoolkit.wire.pdpb.SplitAndScatterRegionsRequest;
import org.pdtoolkit.wire.pdpb.SplitAndScatterRegionsResponse;
import org.pdtoolkit.wire.pdpb.SplitRegionsRequest;
import org.pdtoolkit.wire.pdpb.SplitRegionsResponse;

/**
 * gRPC calls that split and scatter regions and return an operator's status. TiDB, BR and Lightning
 * use them before they write data to new regions.
 *
 * <p>Source: {@code ScatterRegion} and related handlers in PD's {@code server/grpc_service.go}.
 */
public final class OperatorCalls implements PdCalls {

    private final RegionRequests requests;

    public OperatorCalls(RegionRequests requests) {
        this.requests = requests;
    }

    @Override
    public void addTo(PdCallTable table) {
        Access access = Access.BOOTSTRAPPED_FIRST;
        table.unaryAsync(PDGrpc.getGetOperatorMethod(), access, this::operator)
                .unaryAsync(PDGrpc.getScatterRegionMethod(), access, this::scatter)
                .unaryAsync(PDGrpc.getSplitRegionsMethod(), access, this::split)
                .unaryAsync(
                        PDGrpc.getSplitAndScatterRegionsMethod(),
                        Access.BOOTSTRAPPED,
                        this::splitAndScatter);
    }

    private CompletionStage<GetOperatorResponse> operator(GetOperatorRequest request) {
        long id = request.getRegionId();
        return requests.findOperator(id)
                .thenApply(operator -> {
                    if (operator == null) {
                        throw new ApiException(ClusterErrors.OPERATOR_NOT_FOUND);
                    }
                    return GetOperatorResponse.newBuilder()
                            .setRegionId(id)
                            .setDesc(ByteString.copyFromUtf8(operator.description()))
                            .setKind(ByteString.copyFromUtf8(OperatorKind.text(operator.kinds())))
                            .setStatus(status(operator.status()))
                            .build();
                });
    }

    private static OperatorStatus status(Operator.Status status) {
        return switch (status) {
            case CREATED, STARTED -> OperatorStatus.RUNNING;
            case SUCCESS -> OperatorStatus.SUCCESS;
            case CANCELED -> OperatorStatus.CANCEL;
            case REPLACED -> OperatorStatus.REPLACE;
            case EXPIRED, TIMEOUT -> OperatorStatus.TIMEOUT;
        };
    }

    private CompletionStage<ScatterRegionResponse> scatter(ScatterRegionRequest request) {
        if (request.getRegionsIdCount() == 0) {
            return requests.startOperator(legacyScatter(request))
                    .thenApply(done ->
                            ScatterRegionResponse.newBuilder().setFinishedPercentage(100).build());
        }
        return scatter(
                        request.getRegionsIdList(),
                        request.getGroup(),
                        request.getRetryLimit(),
                        request.getSkipStoreLimit())
                .thenApply(done ->
                        ScatterRegionResponse.newBuilder()
                                .setFinishedPercentage(done.percentage())
                                .addAllFailedRegionsId(done.failures().keySet())
                                .build());
    }

    private CompletableFuture<ScatterRequest> scatter(
            Collection<Long> ids, String group, long retries, boolean skipStoreLimit) {
        return requests.anyExists(ids)
                .thenCompose(exists -> {
                    if (!exists) {
                        throw ids.size() == 1
                                ? new ApiException(
                                        ClusterErrors.SCATTER_REGION_UNKNOWN,
                                        Long.toUnsignedString(ids.iterator().next()))
                                : new ApiException(ClusterErrors.SCATTER_NOTHING);
                    }
                    return requests.scatter(ids, group, bounded(retries), skipStoreLimit);
                });
    }

    private static OperatorRequests.Request legacyScatter(ScatterRegionRequest request) {
        Region fallback = null;
        if (request.hasRegion()) {
            Peer leader = request.hasLeader() ? RegionMessages.peer(request.getLeader()) : null;
            fallback =
                    RegionMessages.region(request.getRegion()).toBuilder().leader(leader).build();
        }
        return new OperatorRequests.LegacyScatter(
                request.getRegionId(), fallback, request.getGroup(), request.getSkipStoreLimit());
    }

    private static int bounded(long retries) {
        return (int) Math.min(Integer.MAX_VALUE, Math.max(0, retries));
    }

    private CompletionStage<SplitRegionsResponse> split(SplitRegionsRequest request) {
        return split(request.getSplitKeysList(), request.getRetryLimit())
                .thenApply(done ->
                        SplitRegionsResponse.newBuilder()
                                .setFinishedPercentage(done.percentage())
                                .addAllRegionsId(done.newRegions())
                                .build());
    }

    private CompletableFuture<SplitRequest> split(List<ByteString> keys, long retries) {
        return requests.split(keys.stream().map(RegionMessages::bytes).toList(), bounded(retries));
    }

    private CompletionStage<SplitAndScatterRegionsResponse> splitAndScatter(
            SplitAndScatterRegionsRequest request) {
        return split(request.getSplitKeysList(), request.getRetryLimit())
                .thenCompose(split ->
                        scatter(
                                        split.newRegions(),
                                        request.getGroup(),
                                        request.getRetryLimit(),
                                        false)
                                .thenApply(scattered ->
                                        SplitAndScatterRegionsResponse.newBuilder()
                                                .addAllRegionsId(split.newRegions())
                                                .setSplitFinishedPercentage(split.percentage())
                                                .setScatterFinishedPercentage(
                                                        scattered.percentage())
                                                .build()));
    }
}
