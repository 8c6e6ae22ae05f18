package org.pdtoolkit.pdapi.http.store;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.pdtoolkit.api.OutageApi;
import org.pdtoolkit.cluster.store.OutageQueries;
import org.pdtoolkit.net.port.HttpCall;
import org.pdtoolkit.net.port.HttpReply;
import org.pdtoolkit.net.rest.GoNumbers;
import org.pdtoolkit.net.rest.HttpEndpoints;
import org.pdtoolkit.net.rest.HttpResponses;
import org.pdtoolkit.net.rest.Query;
import org.pdtoolkit.net.rest.Router;
import org.pdtoolkit.net.work.BackgroundPool;
import org.pdtoolkit.pdapi.http.ClusterRoutes;
import org.pdtoolkit.placement.PdCluster;
import org.pdtoolkit.placement.PdScheduling;
import org.pdtoolkit.schedule.outage.ClusterSnapshot;

/**
 * Endpoints that say whether stores may stop and which failures the cluster survives. PD has no
 * such endpoints. The "regions" thread only takes a snapshot; a background pool scans it.
 */
public final class OutageEndpoints implements HttpEndpoints {
    private final PdCluster pdCluster;
    private final OutageQueries queries;
    private final BackgroundPool readers;

    public OutageEndpoints(PdCluster pdCluster, PdScheduling cluster, BackgroundPool readers) {
        this.pdCluster = pdCluster;
        queries = new OutageQueries(cluster);
        this.readers = readers;
    }

    @Override
    public void addTo(Router router) {
        new ClusterRoutes(router, pdCluster)
                .add(OutageApi.OK_TO_STOP, (call, variables) -> okToStop(call))
                .add(
                        OutageApi.TOLERANCE,
                        (call, variables) ->
                                scan(
                                        List.of(),
                                        state -> OutageApi.Tolerance.of(state.tolerance())));
    }

    private CompletionStage<HttpReply> okToStop(HttpCall call) {
        List<Long> stores = ids(call, "store_id");
        if (stores.isEmpty()) {
            return CompletableFuture.completedFuture(
                    HttpResponses.message(
                            400, "missing store_id: expected one for each store to stop"));
        }
        String within = Query.first(call, "heard_within_ms");
        long withinMillis = within.isEmpty() ? Long.MAX_VALUE : GoNumbers.parseLong(within);
        return scan(
                ids(call, "may_stop"),
                state -> OutageApi.Verdict.of(state.okToStop(stores, withinMillis)));
    }

    private static List<Long> ids(HttpCall call, String name) {
        return Query.values(call, name).stream().map(GoNumbers::parseId).toList();
    }

    private CompletionStage<HttpReply> scan(
            List<Long> mayStop, Function<ClusterSnapshot, Record> check) {
        return queries.snapshot(mayStop)
                .thenCompose(
                        state -> readers.submit(() -> HttpResponses.tree(200, check.apply(state))));
    }
}
