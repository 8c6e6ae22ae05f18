package org.pdtoolkit.pdapi.grpc.operator;

import java.util.List;
import java.util.concurrent.CompletionStage;
import org.pdtoolkit.cluster.operator.RegionSplits;
import org.pdtoolkit.pdapi.grpc.Access;
import org.pdtoolkit.pdapi.grpc.PdCallTable;
import org.pdtoolkit.pdapi.grpc.PdCalls;
import org.pdtoolkit.wire.ApiException;
import org.pdtoolkit.wire.ClusterErrors;
import org.pdtoolkit.wire.metapb.Region;
import org.pdtoolkit.wire.pdpb.AskBatchSplitRequest;
import org.pdtoolkit.wire.pdpb.AskBatchSplitResponse;
import org.pdtoolkit.wire.pdpb.AskSplitRequest;
import org.pdtoolkit.wire.pdpb.AskSplitResponse;
import org.pdtoolkit.wire.pdpb.PDGrpc;
import org.pdtoolkit.wire.pdpb.ReportBatchSplitRequest;
import org.pdtoolkit.wire.pdpb.ReportBatchSplitResponse;
import org.pdtoolkit.wire.pdpb.ReportSplitRequest;
import org.pdtoolkit.wire.pdpb.ReportSplitResponse;
import org.pdtoolkit.wire.pdpb.SplitReason;

/**
 * gRPC calls with which stores request ids before a split and report the split afterwards. {@link
 * RegionSplits} has the logic.
 */
public final class SplitCalls implements PdCalls {

    private final RegionSplits splits;

    public SplitCalls(RegionSplits splits) {
        this.splits = splits;
    }

    @Override
    public void addTo(PdCallTable table) {
        table.unaryAsync(PDGrpc.getAskSplitMethod(), Access.BOOTSTRAPPED, this::askSplit)
                .unaryAsync(
                        PDGrpc.getAskBatchSplitMethod(),
                        Access.BOOTSTRAPPED_FIRST,
                        this::askBatchSplit)
                .unaryAsync(PDGrpc.getReportSplitMethod(), Access.BOOTSTRAPPED, this::reportSplit)
                .unaryAsync(
                        PDGrpc.getReportBatchSplitMethod(),
                        Access.BOOTSTRAPPED,
                        this::reportBatchSplit);
    }

    private CompletionStage<AskSplitResponse> askSplit(AskSplitRequest request) {
        Region region = present(request.hasRegion(), request.getRegion());
        return splits.approve(region, SplitReason.ADMIN, 1)
                .thenApply(split ->
                        AskSplitResponse.newBuilder()
                                .setNewRegionId(split.get(0).getNewRegionId())
                                .addAllNewPeerIds(split.get(0).getNewPeerIdsList())
                                .build());
    }

    private CompletionStage<AskBatchSplitResponse> askBatchSplit(AskBatchSplitRequest request) {
        return splits.requireBatchSplit()
                .thenCompose(supported ->
                        splits.approve(
                                present(request.hasRegion(), request.getRegion()),
                                request.getReason(),
                                request.getSplitCount()))
                .thenApply(split -> AskBatchSplitResponse.newBuilder().addAllIds(split).build());
    }

    private static Region present(boolean there, Region region) {
        if (!there) {
            throw new ApiException(ClusterErrors.SPLIT_WITHOUT_REGION);
        }
        return region;
    }

    private CompletionStage<ReportSplitResponse> reportSplit(ReportSplitRequest request) {
        if (!request.hasLeft() || !request.hasRight()) {
            throw new ApiException(ClusterErrors.SPLIT_REPORT_INVALID);
        }
        return reported(
                List.of(request.getLeft(), request.getRight()),
                ReportSplitResponse.getDefaultInstance());
    }

    private CompletionStage<ReportBatchSplitResponse> reportBatchSplit(
            ReportBatchSplitRequest request) {
        return reported(request.getRegionsList(), ReportBatchSplitResponse.getDefaultInstance());
    }

    private <A> CompletionStage<A> reported(List<Region> parts, A response) {
        return splits.report(parts).thenApply(done -> response);
    }
}
