package org.pdtoolkit.server.pd.grpc;

import java.util.concurrent.CompletionStage;
import org.pdtoolkit.server.pd.cluster.Markers;
import org.pdtoolkit.wire.pdpb.IsSnapshotRecoveringRequest;
import org.pdtoolkit.wire.pdpb.IsSnapshotRecoveringResponse;
import org.pdtoolkit.wire.pdpb.PDGrpc;

/** What a store asks before it starts. Thread: any; never blocks. */
public final class MarkerCalls implements PdCalls {
    private final Markers markers;

    public MarkerCalls(Markers markers) {
        this.markers = markers;
    }

    @Override
    public void addTo(PdCallTable table) {
        table.unaryLater(
                PDGrpc.getIsSnapshotRecoveringMethod(), Access.ANY_MEMBER, this::recovering);
    }

    private CompletionStage<IsSnapshotRecoveringResponse> recovering(
            IsSnapshotRecoveringRequest request) {
        return markers.marked(Markers.SNAPSHOT_RECOVERING)
                .thenApply(
                        marked ->
                                IsSnapshotRecoveringResponse.newBuilder()
                                        .setMarked(marked)
                                        .build());
    }
}
