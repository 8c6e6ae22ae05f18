package org.pdtoolkit.pdapi.grpc.tso;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.pdtoolkit.kv.KvException;
import org.pdtoolkit.kv.group.Member;
import org.pdtoolkit.pdapi.grpc.Access;
import org.pdtoolkit.pdapi.grpc.HeaderError;
import org.pdtoolkit.pdapi.grpc.PdCallTable;
import org.pdtoolkit.pdapi.grpc.PdCalls;
import org.pdtoolkit.placement.PdDatacentres;
import org.pdtoolkit.placement.PdDatacentres.Registration;
import org.pdtoolkit.placement.PdDatacentres.SyncResult;
import org.pdtoolkit.placement.PdLeadership;
import org.pdtoolkit.placement.PlacementError;
import org.pdtoolkit.placement.PlacementException;
import org.pdtoolkit.wire.ErrorCatalogue;
import org.pdtoolkit.wire.pdpb.GetDCLocationInfoRequest;
import org.pdtoolkit.wire.pdpb.GetDCLocationInfoResponse;
import org.pdtoolkit.wire.pdpb.PDGrpc;
import org.pdtoolkit.wire.pdpb.SyncMaxTSRequest;
import org.pdtoolkit.wire.pdpb.SyncMaxTSResponse;

/**
 * The RPCs with which members keep global and local timestamps ordered. With Local TSO disabled the
 * responses are empty, as in PD versions that dropped the feature.
 */
public final class AllocatorCalls implements PdCalls {

    private final PdLeadership leadership;
    private final PdDatacentres datacentres;

    public AllocatorCalls(PdLeadership leadership, PdDatacentres datacentres) {
        this.leadership = leadership;
        this.datacentres = datacentres;
    }

    @Override
    public void addTo(PdCallTable table) {
        table.unaryAsync(PDGrpc.getSyncMaxTSMethod(), Access.ANY_MEMBER, this::syncMaxTs)
                .unaryAsync(
                        PDGrpc.getGetDCLocationInfoMethod(),
                        Access.ANY_MEMBER,
                        this::dcLocationInfo);
    }

    private CompletionStage<SyncMaxTSResponse> syncMaxTs(SyncMaxTSRequest request) {
        if (!datacentres.localTsoEnabled()) {
            return CompletableFuture.completedFuture(SyncMaxTSResponse.getDefaultInstance());
        }
        long leader = leadership.leader().map(Member::id).orElse(0L);
        long sender = request.getHeader().getSenderId();
        if (leader != sender) {
            throw ErrorCatalogue.SENDER_NOT_LEADER
                    .status(Long.toUnsignedString(leader), Long.toUnsignedString(sender))
                    .asRuntimeException();
        }
        return datacentres
                .syncMaxTimestamp(TimestampMessages.of(request.getMaxTs()))
                .thenApply(passed -> response(passed, request.getSkipCheck()));
    }

    /**
     * Builds the SyncMaxTS response. The largest local timestamp is omitted if the request set
     * {@code skip_check}.
     */
    private static SyncMaxTSResponse response(SyncResult passed, boolean skipCheck) {
        SyncMaxTSResponse.Builder response =
                SyncMaxTSResponse.newBuilder().addAllSyncedDcs(passed.datacentres());
        if (!skipCheck && passed.largest().isPresent()) {
            response.setMaxLocalTs(TimestampMessages.builder(passed.largest().getAsLong()));
        }
        return response.build();
    }

    private CompletionStage<GetDCLocationInfoResponse> dcLocationInfo(
            GetDCLocationInfoRequest request) {
        return datacentres
                .registerAllocator(request.getDcLocation())
                .handle((introduction, failure) ->
                        failure == null ? response(introduction) : refusal(failure));
    }

    private static GetDCLocationInfoResponse response(Registration introduction) {
        return GetDCLocationInfoResponse.newBuilder()
                .setSuffix(introduction.suffix())
                .setMaxTs(TimestampMessages.builder(introduction.timestamp()))
                .build();
    }

    private GetDCLocationInfoResponse refusal(Throwable failure) {
        if (!datacentres.localTsoEnabled()) {
            return GetDCLocationInfoResponse.getDefaultInstance();
        }
        if (KvException.unwrapped(failure) instanceof PlacementException refused) {
            if (refused.error() == PlacementError.DATACENTRE_NOT_FOUND) {
                throw HeaderError.of(ErrorCatalogue.DC_LOCATION_NOT_FOUND, refused.getMessage());
            }
            throw refused;
        }
        throw new IllegalStateException(failure);
    }
}
