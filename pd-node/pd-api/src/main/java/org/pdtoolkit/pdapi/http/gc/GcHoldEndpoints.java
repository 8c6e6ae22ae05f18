package org.pdtoolkit.pdapi.http.gc;

import java.math.BigInteger;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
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
    private static final String PATH = "/gc/hold";

    private final PdCluster cluster;
    private final GcHolds holds;

    public GcHoldEndpoints(PdCluster cluster, GcHolds holds) {
        this.cluster = cluster;
        this.holds = holds;
    }

    @Override
    public void addTo(Router router) {
        new ClusterRoutes(router, cluster)
                .add("GET", PATH, this::show)
                .add("DELETE", PATH, this::release);
    }

    private CompletionStage<HttpReply> show(HttpCall call, List<String> variables) {
        return holds.status().thenApply(status -> HttpResponses.tree(200, json(status)));
    }

    private static Map<String, Object> json(Optional<GcHolds.Status> held) {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("held", held.isPresent());
        held.ifPresent(status -> {
            json.put("cause", status.hold().cause());
            json.put("since", Instant.ofEpochMilli(status.hold().sinceMillis()).toString());
            json.put("ends_at_safe_point", unsigned(status.hold().endsAt()));
            json.put("keyspaces", status.keyspaces());
            json.put(
                    "stores_not_restarted",
                    status.notRestarted().stream().map(GcHoldEndpoints::unsigned).toList());
        });
        return json;
    }

    private static BigInteger unsigned(long value) {
        return new BigInteger(Long.toUnsignedString(value));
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
