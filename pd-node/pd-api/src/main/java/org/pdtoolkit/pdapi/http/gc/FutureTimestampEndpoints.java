package org.pdtoolkit.pdapi.http.gc;

import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletionStage;
import org.pdtoolkit.api.GcApi;
import org.pdtoolkit.cluster.gc.FutureTimestamps;
import org.pdtoolkit.net.port.HttpCall;
import org.pdtoolkit.net.port.HttpReply;
import org.pdtoolkit.net.rest.HttpEndpoints;
import org.pdtoolkit.net.rest.HttpResponses;
import org.pdtoolkit.net.rest.Query;
import org.pdtoolkit.net.rest.Router;
import org.pdtoolkit.pdapi.http.ClusterRoutes;
import org.pdtoolkit.placement.PdCluster;

/** Lists and corrects the stored timestamps that are ahead of the TSO. */
public final class FutureTimestampEndpoints implements HttpEndpoints {

    private final PdCluster cluster;
    private final FutureTimestamps timestamps;

    public FutureTimestampEndpoints(PdCluster cluster, FutureTimestamps timestamps) {
        this.cluster = cluster;
        this.timestamps = timestamps;
    }

    @Override
    public void addTo(Router router) {
        new ClusterRoutes(router, cluster)
                .add(GcApi.FUTURE_TIMESTAMPS, this::list)
                .add(GcApi.CORRECT_TIMESTAMPS, this::correct);
    }

    private CompletionStage<HttpReply> list(HttpCall call, List<String> variables) {
        return timestamps
                .list()
                .thenApply(found ->
                        HttpResponses.ok(
                                new GcApi.FutureValues(
                                        found.current(),
                                        found.values().stream()
                                                .map(FutureTimestampEndpoints::describe)
                                                .toList())));
    }

    private static GcApi.FutureValue describe(FutureTimestamps.Value value) {
        return new GcApi.FutureValue(
                value.kind().name().toLowerCase(Locale.ROOT),
                value.keyspaceId(),
                value.timestamp());
    }

    private CompletionStage<HttpReply> correct(HttpCall call, List<String> variables) {
        return timestamps
                .correct(Query.first(call, "force").equals("true"))
                .thenApply(found -> HttpResponses.message(200, message(found.values().size())));
    }

    private static String message(int count) {
        return count == 0
                ? "No stored value is ahead of the timestamps."
                : "Corrected " + count + (count == 1 ? " value." : " values.");
    }
}
