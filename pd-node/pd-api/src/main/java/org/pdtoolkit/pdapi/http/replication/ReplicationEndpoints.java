package org.pdtoolkit.pdapi.http.replication;

import com.fasterxml.jackson.core.JsonGenerator;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.pdtoolkit.cluster.replication.ReplicationMode;
import org.pdtoolkit.net.port.HttpCall;
import org.pdtoolkit.net.port.HttpReply;
import org.pdtoolkit.net.rest.GoJson;
import org.pdtoolkit.net.rest.HttpEndpoints;
import org.pdtoolkit.net.rest.HttpResponses;
import org.pdtoolkit.net.rest.Router;
import org.pdtoolkit.pdapi.http.PdApi;
import org.pdtoolkit.placement.PdCluster;
import org.pdtoolkit.schedule.replication.DrState;
import org.pdtoolkit.schedule.replication.DrStatus;
import org.pdtoolkit.wire.ErrorCatalogue;

/**
 * Reports the replication mode and its status.
 *
 * <p>Thread-safe and non-blocking.
 */
public final class ReplicationEndpoints implements HttpEndpoints {
    private final PdCluster cluster;
    private final ReplicationMode replication;

    public ReplicationEndpoints(PdCluster cluster, ReplicationMode replication) {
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
                        ? HttpResponses.json(json -> write(json, replication.progress()))
                        : HttpResponses.error(ErrorCatalogue.CLUSTER_NOT_BOOTSTRAPPED));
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
                "acid_consistent",
                status != null && status.state() != DrState.SYNC_RECOVER && !status.connected());
        if (status != null && status.connected()) {
            json.writeBooleanField("dr_connected", true);
        }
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
