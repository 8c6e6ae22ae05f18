package org.pdtoolkit.pdapi.http.maintenance;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.pdtoolkit.api.AdminApi;
import org.pdtoolkit.cluster.maintenance.RestoreMarkers;
import org.pdtoolkit.net.port.HttpReply;
import org.pdtoolkit.net.rest.HttpEndpoints;
import org.pdtoolkit.net.rest.HttpResponses;
import org.pdtoolkit.net.rest.Router;
import org.pdtoolkit.pdapi.errors.FailureReplies;

/**
 * Reads, sets and clears the flags with which restore tools such as BR mark a restore as in
 * progress.
 *
 * <p>Thread-safe and non-blocking.
 */
public final class MarkerEndpoints implements HttpEndpoints {
    private static final String TEXT = "text/plain; charset=UTF-8";

    private final RestoreMarkers markers;

    public MarkerEndpoints(RestoreMarkers markers) {
        this.markers = markers;
    }

    @Override
    public void addTo(Router router) {
        add(router, "snapshot-recovering", RestoreMarkers.Marker.SNAPSHOT_RECOVERING);
        add(router, "pitr-restore-mode", RestoreMarkers.Marker.PITR_RESTORE_MODE);
    }

    private void add(Router router, String name, RestoreMarkers.Marker marker) {
        router.add(AdminApi.MARKER.at(name), (call, variables) -> marked(marker))
                .add(AdminApi.SET_MARKER.at(name), (call, variables) -> done(markers.mark(marker)))
                .add(
                        AdminApi.DELETE_MARKER.at(name),
                        (call, variables) -> done(markers.unmark(marker)));
    }

    private CompletionStage<HttpReply> marked(RestoreMarkers.Marker marker) {
        return markers.marked(marker)
                .thenApply(marked -> HttpResponses.ok(new AdminApi.Marker(marked)))
                .exceptionally(FailureReplies::failed);
    }

    private static CompletionStage<HttpReply> done(CompletableFuture<Void> change) {
        return change.thenApply(done -> HttpReply.of(200, TEXT, ""))
                .exceptionally(FailureReplies::failed);
    }
}
