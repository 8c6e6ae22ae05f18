package org.pdtoolkit.server.pd.http;

import com.fasterxml.jackson.core.JsonGenerator;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.pdtoolkit.placement.PdCluster;
import org.pdtoolkit.schedule.replication.DrState;
import org.pdtoolkit.schedule.replication.DrStatus;
import org.pdtoolkit.server.pd.replication.ReplicationMode;
import org.pdtoolkit.server.port.HttpCall;
import org.pdtoolkit.server.port.HttpReply;
import org.pdtoolkit.server.rest.GoJson;
import org.pdtoolkit.server.rest.Pages;
import org.pdtoolkit.server.rest.Replies;
import org.pdtoolkit.server.rest.Router;
import org.pdtoolkit.wire.ErrorCatalogue;

/** How the cluster commits, for people. Thread: any; never blocks. */
public final class ReplicationPages implements Pages {
    private final PdCluster cluster;
    private final ReplicationMode replication;

    public ReplicationPages(PdCluster cluster, ReplicationMode replication) {
        this.cluster = cluster;
        this.replication = replication;
    }

    @Override
    public void addTo(Router router) {
        router.add(Router.ANY, PdApi.V1 + "/replication_mode/status", this::status);
    }

    private CompletionStage<HttpReply> status(HttpCall call, List<String> variables) {
        return CompletableFuture.completedFuture(
                cluster.bootstrapped()
                        ? Replies.json(json -> write(json, replication.progress()))
                        : Replies.refusal(ErrorCatalogue.CLUSTER_NOT_BOOTSTRAPPED));
    }

    private static void write(JsonGenerator json, ReplicationMode.Progress progress)
            throws IOException {
        json.writeStartObject();
        json.writeStringField("mode", progress.mode());
        json.writeObjectFieldStart("dr-auto-sync");
        DrStatus status = progress.status().orElse(null);
        json.writeStringField("label_key", status == null ? "" : progress.labelKey());
        json.writeStringField("state", status == null ? "" : status.state().text());
        if (status != null) {
            GoJson.unsignedField(json, "state_id", status.id());
        }
        json.writeBooleanField(
                "acid_consistent", status != null && status.state() != DrState.SYNC_RECOVER);
        if (progress.totalRegions() > 0) {
            json.writeNumberField("total_regions", progress.totalRegions());
        }
        if (progress.syncedRegions() > 0) {
            json.writeNumberField("synced_regions", progress.syncedRegions());
        }
        if (progress.recovered() > 0) {
            json.writeNumberField("recover_progress", (float) progress.recovered());
        }
        json.writeEndObject();
        json.writeEndObject();
    }
}
