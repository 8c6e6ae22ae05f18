package org.pdtoolkit.pdapi.grpc.tso;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.pdtoolkit.cluster.store.ClusterTimestamps;
import org.pdtoolkit.cluster.store.StoreDirectory;
import org.pdtoolkit.pdapi.grpc.Access;
import org.pdtoolkit.pdapi.grpc.PdCallTable;
import org.pdtoolkit.pdapi.grpc.PdCalls;
import org.pdtoolkit.placement.PdCluster;
import org.pdtoolkit.placement.PdTimestamps;
import org.pdtoolkit.wire.ApiException;
import org.pdtoolkit.wire.ClusterErrors;
import org.pdtoolkit.wire.pdpb.GetExternalTimestampRequest;
import org.pdtoolkit.wire.pdpb.GetExternalTimestampResponse;
import org.pdtoolkit.wire.pdpb.GetMinTSRequest;
import org.pdtoolkit.wire.pdpb.GetMinTSResponse;
import org.pdtoolkit.wire.pdpb.PDGrpc;
import org.pdtoolkit.wire.pdpb.ReportMinResolvedTsRequest;
import org.pdtoolkit.wire.pdpb.ReportMinResolvedTsResponse;
import org.pdtoolkit.wire.pdpb.SetExternalTimestampRequest;
import org.pdtoolkit.wire.pdpb.SetExternalTimestampResponse;

/** The RPCs for the min resolved TS, the external timestamp and GetMinTS. */
public final class ClusterTimestampCalls implements PdCalls {

    private final PdCluster identity;
    private final PdTimestamps oracle;
    private final ClusterTimestamps timestamps;
    private final StoreDirectory stores;

    public ClusterTimestampCalls(
            PdCluster identity,
            PdTimestamps oracle,
            ClusterTimestamps timestamps,
            StoreDirectory stores) {
        this.identity = identity;
        this.oracle = oracle;
        this.timestamps = timestamps;
        this.stores = stores;
    }

    @Override
    public void addTo(PdCallTable table) {
        table.unary(
                        PDGrpc.getReportMinResolvedTSMethod(),
                        Access.BOOTSTRAPPED,
                        this::reportMinResolved)
                .unaryAsync(PDGrpc.getGetExternalTimestampMethod(), Access.LEADER, this::external)
                .unaryAsync(
                        PDGrpc.getSetExternalTimestampMethod(), Access.LEADER, this::setExternal)
                .unaryAsync(PDGrpc.getGetMinTSMethod(), Access.LEADER, this::minimum);
    }

    private ReportMinResolvedTsResponse reportMinResolved(ReportMinResolvedTsRequest request) {
        long id = request.getStoreId();
        if (!stores.contains(id)) {
            throw new ApiException(
                    ClusterErrors.RESOLVED_STORE_NOT_FOUND, Long.toUnsignedString(id));
        }
        timestamps.resolved(id, request.getMinResolvedTs());
        return ReportMinResolvedTsResponse.getDefaultInstance();
    }

    private CompletionStage<GetExternalTimestampResponse> external(
            GetExternalTimestampRequest request) {
        CompletableFuture<Long> timestamp =
                identity.bootstrapped()
                        ? timestamps.external()
                        : CompletableFuture.completedFuture(
                                identity.bootstrappedWithoutRegions()
                                        ? timestamps.storedExternal()
                                        : 0);
        return timestamp.thenApply(
                value -> GetExternalTimestampResponse.newBuilder().setTimestamp(value).build());
    }

    private CompletionStage<SetExternalTimestampResponse> setExternal(
            SetExternalTimestampRequest request) {
        long wanted = request.getTimestamp();
        return oracle.allocateGlobalTimestamps(1)
                .thenCompose(global -> {
                    if (Long.compareUnsigned(wanted, global) <= 0 && !identity.bootstrapped()) {
                        throw new ApiException(ClusterErrors.EXTERNAL_TIMESTAMP_TOO_EARLY);
                    }
                    return timestamps.external(wanted, global);
                })
                .thenApply(done -> SetExternalTimestampResponse.getDefaultInstance());
    }

    /**
     * Handles GetMinTS, which asks for the minimum timestamp of all TSO services. There is only one
     * here, so this simply allocates a new timestamp.
     */
    private CompletionStage<GetMinTSResponse> minimum(GetMinTSRequest request) {
        return oracle.allocateGlobalTimestamps(1)
                .thenApply(now ->
                        GetMinTSResponse.newBuilder()
                                .setTimestamp(TimestampMessages.builder(now))
                                .build());
    }
}
