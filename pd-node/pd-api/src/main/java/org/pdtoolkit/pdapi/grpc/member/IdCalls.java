package org.pdtoolkit.pdapi.grpc.member;

import java.util.concurrent.CompletionStage;
import org.pdtoolkit.pdapi.grpc.Access;
import org.pdtoolkit.pdapi.grpc.HeaderError;
import org.pdtoolkit.pdapi.grpc.PdCallTable;
import org.pdtoolkit.pdapi.grpc.PdCalls;
import org.pdtoolkit.placement.PdIds;
import org.pdtoolkit.wire.ErrorCatalogue;
import org.pdtoolkit.wire.pdpb.AllocIDRequest;
import org.pdtoolkit.wire.pdpb.AllocIDResponse;
import org.pdtoolkit.wire.pdpb.PDGrpc;

/**
 * Handles {@code AllocID}, which allocates store, region and peer IDs. Thread-safe and
 * non-blocking.
 */
public final class IdCalls implements PdCalls {
    private final PdIds ids;

    public IdCalls(PdIds ids) {
        this.ids = ids;
    }

    @Override
    public void addTo(PdCallTable table) {
        table.unaryAsync(PDGrpc.getAllocIDMethod(), Access.LEADER, this::allocate);
    }

    private CompletionStage<AllocIDResponse> allocate(AllocIDRequest request) {
        if (request.getCount() < 0) {
            // The count is unsigned in protobuf, so a negative int means a request for more than
            // 2^31 - 1 IDs. Reject it as a client bug.
            throw HeaderError.of(ErrorCatalogue.ID_EXHAUSTED);
        }
        int count = Math.max(request.getCount(), 1);
        return ids.allocateIds(count)
                .thenApply(last -> {
                    AllocIDResponse.Builder response = AllocIDResponse.newBuilder().setId(last);
                    if (count > 1) {
                        response.setCount(count);
                    }
                    return response.build();
                });
    }
}
