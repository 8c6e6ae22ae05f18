package org.pdtoolkit.pdapi.http.gc;

import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.pdtoolkit.api.GcApi;
import org.pdtoolkit.cluster.gc.GcHolds;
import org.pdtoolkit.net.port.HttpCall;
import org.pdtoolkit.net.port.HttpReply;
import org.pdtoolkit.net.rest.HttpEndpoints;
import org.pdtoolkit.net.rest.HttpResponses;
import org.pdtoolkit.net.rest.Query;
import org.pdtoolkit.net.rest.Router;
import org.pdtoolkit.pdapi.http.ClusterRoutes;
import org.pdtoolkit.placement.PdCluster;

/** Shows and ends the hold of the GC safe point after a restore or force-new-cluster. */
public final class GcHoldEndpoints implements HttpEndpoints {

    private final PdCluster cluster;
    private final GcHolds holds;

    public GcHoldEndpoints(PdCluster cluster, GcHolds holds) {
        this.cluster = cluster;
        this.holds = holds;
    }

    @Override
    public void addTo(Router router) {
        new ClusterRoutes(router, cluster)
                .add(GcApi.HOLD, this::show)
                .add(GcApi.END_HOLD, this::release);
    }

    private CompletionStage<HttpReply> show(HttpCall call, List<String> variables) {
        return holds.status()
                .thenApply(status ->
                        HttpResponses.ok(
                                status.map(GcHoldEndpoints::describe)
                                        .orElse(
                                                new GcApi.Hold(
                                                        false, "", null, null, null, null))));
    }

    private static GcApi.Hold describe(GcHolds.Status status) {
        return new GcApi.Hold(
                true,
                status.hold().cause(),
                Instant.ofEpochMilli(status.hold().sinceMillis()),
                status.hold().endsAt(),
                status.keyspaces(),
                status.notRestarted());
    }

    private CompletionStage<HttpReply> release(HttpCall call, List<String> variables) {
        return holds.release(Query.first(call, "force").equals("true"))
                .thenApply(ended ->
                        HttpResponses.message(
                                200,
                                ended
                                        ? "The stores receive the GC safe point again."
                                        : "The GC safe point is not held."));
    }
}
