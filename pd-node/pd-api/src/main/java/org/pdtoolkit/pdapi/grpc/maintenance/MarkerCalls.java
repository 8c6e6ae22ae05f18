package org.pdtoolkit.pdapi.grpc.maintenance;

import java.util.concurrent.CompletionStage;
import org.pdtoolkit.cluster.maintenance.RestoreMarkers;
import org.pdtoolkit.pdapi.grpc.Access;
import org.pdtoolkit.pdapi.grpc.PdCallTable;
import org.pdtoolkit.pdapi.grpc.PdCalls;
import org.pdtoolkit.wire.pdpb.IsSnapshotRecoveringRequest;
import org.pdtoolkit.wire.pdpb.IsSnapshotRecoveringResponse;
import org.pdtoolkit.wire.pdpb.PDGrpc;

/**
 * Implements {@code IsSnapshotRecovering}, which a store calls at startup.
 *
 * <p>Thread-safe and non-blocking.
 */
public final class MarkerCalls implements PdCalls {
    private final RestoreMarkers markers;

    public MarkerCalls(RestoreMarkers markers) {
        this.markers = markers;
    }

    @Override
    public void addTo(PdCallTable table) {
        table.unaryAsync(
                PDGrpc.getIsSnapshotRecoveringMethod(), Access.ANY_MEMBER, this::recovering);
    }

    private CompletionStage<IsSnapshotRecoveringResponse> recovering(
            IsSnapshotRecoveringRequest request) {
        return markers.marked(RestoreMarkers.Marker.SNAPSHOT_RECOVERING)
                .thenApply(marked ->
                        IsSnapshotRecoveringResponse.newBuilder().setMarked(marked).build());
    }
}
