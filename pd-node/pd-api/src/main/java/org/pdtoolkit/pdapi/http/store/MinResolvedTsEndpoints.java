package org.pdtoolkit.pdapi.http.store;

import java.math.BigInteger;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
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
                .add("GET", "/min-resolved-ts", this::all)
                .add("GET", "/min-resolved-ts/{id}", this::one);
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
        Map<String, Object> json = new LinkedHashMap<>();
        if (found.persistIntervalMillis() != 0) {
            json.put("is_real_time", true);
        }
        json.put("min_resolved_ts", unsigned(found.timestamp()));
        json.put("persist_interval", GoDuration.formatMillis(found.persistIntervalMillis()));
        json.put("stores_min_resolved_ts", withStores ? byText(found.byStore()) : null);
        return HttpResponses.tree(200, json);
    }

    private static Map<String, Object> byText(Map<Long, Long> stores) {
        Map<String, Object> texts = new TreeMap<>();
        stores.forEach((id, time) -> texts.put(Long.toUnsignedString(id), unsigned(time)));
        return texts;
    }

    private static BigInteger unsigned(long timestamp) {
        return new BigInteger(Long.toUnsignedString(timestamp));
    }
}
