package org.pdtoolkit.pdapi.http.replication;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.pdtoolkit.api.ClusterApi;
import org.pdtoolkit.cluster.replication.ReplicationMode;
import org.pdtoolkit.net.port.HttpCall;
import org.pdtoolkit.net.port.HttpReply;
import org.pdtoolkit.net.rest.HttpEndpoints;
import org.pdtoolkit.net.rest.HttpResponses;
import org.pdtoolkit.net.rest.Router;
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
        router.add(ClusterApi.REPLICATION_STATUS, this::status);
    }

    private CompletionStage<HttpReply> status(HttpCall call, List<String> variables) {
        return CompletableFuture.completedFuture(
                cluster.bootstrapped()
                        ? HttpResponses.ok(describe(replication.progress()))
                        : HttpResponses.error(ErrorCatalogue.CLUSTER_NOT_BOOTSTRAPPED));
    }

    private static ClusterApi.ReplicationState describe(ReplicationMode.Progress progress) {
        DrStatus status = progress.status().orElse(null);
        // PD computes the share as a float32, and writes only its digits.
        double recovered = Double.parseDouble(Float.toString((float) progress.recovered()));
        return new ClusterApi.ReplicationState(
                progress.mode(),
                status == null
                        ? new ClusterApi.DrProgress("", "", 0, false, false, 0, 0, 0)
                        : new ClusterApi.DrProgress(
                                progress.labelKey(),
                                status.state().text(),
                                status.id(),
                                status.state() != DrState.SYNC_RECOVER && !status.connected(),
                                status.connected(),
                                progress.totalRegions(),
                                progress.syncedRegions(),
                                recovered));
    }
}
