package org.pdtoolkit.server.pd.http;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.pdtoolkit.server.pd.cluster.Markers;
import org.pdtoolkit.server.port.HttpReply;
import org.pdtoolkit.server.rest.FailureReplies;
import org.pdtoolkit.server.rest.Pages;
import org.pdtoolkit.server.rest.Replies;
import org.pdtoolkit.server.rest.Router;

/** Marks that backup tools set and take away. Thread: any; never blocks. */
public final class MarkerPages implements Pages {
    private static final String TEXT = "text/plain; charset=UTF-8";

    private final Markers markers;

    public MarkerPages(Markers markers) {
        this.markers = markers;
    }

    @Override
    public void addTo(Router router) {
        for (String name : new String[] {Markers.SNAPSHOT_RECOVERING, Markers.PITR_RESTORE_MODE}) {
            String path = PdApi.V1 + "/admin/cluster/markers/" + name;
            router.add("GET", path, (call, variables) -> marked(name))
                    .add("POST", path, (call, variables) -> done(markers.mark(name)))
                    .add("DELETE", path, (call, variables) -> done(markers.unmark(name)));
        }
    }

    private CompletionStage<HttpReply> marked(String name) {
        return markers.marked(name)
                .thenApply(
                        marked ->
                                Replies.json(
                                        json -> {
                                            json.writeStartObject();
                                            json.writeBooleanField("marked", marked);
                                            json.writeEndObject();
                                        }))
                .exceptionally(FailureReplies::failed);
    }

    private static CompletionStage<HttpReply> done(CompletableFuture<Void> change) {
        return change.thenApply(done -> HttpReply.of(200, TEXT, ""))
                .exceptionally(FailureReplies::failed);
    }
}
