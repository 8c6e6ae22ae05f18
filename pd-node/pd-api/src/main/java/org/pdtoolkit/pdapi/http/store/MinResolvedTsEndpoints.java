package org.pdtoolkit.pdapi.http.store;

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import org.pdtoolkit.api.GcApi;
import org.pdtoolkit.api.JsonNumber;
import org.pdtoolkit.cluster.store.ClusterTimestamps;
import org.pdtoolkit.cluster.store.ClusterTimestamps.MinResolved;
import org.pdtoolkit.net.port.HttpCall;
import org.pdtoolkit.net.port.HttpReply;
import org.pdtoolkit.net.rest.GoNumbers;
import org.pdtoolkit.net.rest.HttpEndpoints;
import org.pdtoolkit.net.rest.HttpResponses;
import org.pdtoolkit.net.rest.Query;
import org.pdtoolkit.net.rest.Router;
import org.pdtoolkit.pdapi.http.ClusterRoutes;
import org.pdtoolkit.placement.PdCluster;
import org.pdtoolkit.units.GoDuration;

/** HTTP endpoints for the min resolved TS. */
public final class MinResolvedTsEndpoints implements HttpEndpoints {

    private final PdCluster pdCluster;

    private final ClusterTimestamps timestamps;

    public MinResolvedTsEndpoints(PdCluster pdCluster, ClusterTimestamps timestamps) {
        this.pdCluster = pdCluster;

        this.timestamps = timestamps;
    }

    @Override
    public void addTo(Router router) {
        new ClusterRoutes(router, pdCluster)
                .add(GcApi.MIN_RESOLVED_TS, this::all)
                .add(GcApi.STORE_MIN_RESOLVED_TS, this::one);
    }

    private CompletionStage<HttpReply> one(HttpCall call, List<String> variables) {
        long id = GoNumbers.parseId(variables.get(0));
        return timestamps.ofStores(List.of(id)).thenApply(found -> reply(found, false));
    }

    /**
     * Returns the cluster's min resolved TS. If the {@code scope} parameter is {@code cluster} or a
     * list of store ids, the response also has per-store values.
     */
    private CompletionStage<HttpReply> all(HttpCall call, List<String> variables) {
        String scope = Query.first(call, "scope");
        CompletionStage<MinResolved> result =
                scope.isEmpty() || scope.equals("cluster")
                        ? timestamps.ofCluster(!scope.isEmpty())
                        : timestamps.ofStores(
                                Arrays.stream(scope.split(",", -1))
                                        .map(GoNumbers::parseId)
                                        .toList());
        return result.thenApply(found -> reply(found, !scope.isEmpty()));
    }

    private static HttpReply reply(MinResolved found, boolean withStores) {
        return HttpResponses.ok(
                new GcApi.MinResolvedTs(
                        found.persistIntervalMillis() != 0,
                        found.timestamp(),
                        GoDuration.formatMillis(found.persistIntervalMillis()),
                        withStores ? byText(found.byStore()) : null));
    }

    private static Map<String, Object> byText(Map<Long, Long> stores) {
        Map<String, Object> texts = new TreeMap<>();
        stores.forEach(
                (id, time) -> texts.put(Long.toUnsignedString(id), JsonNumber.unsigned(time)));
        return texts;
    }
}
