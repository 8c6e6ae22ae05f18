package org.pdtoolkit.pdapi.http.store;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.pdtoolkit.api.StoreApi;
import org.pdtoolkit.cluster.record.ValueRange;
import org.pdtoolkit.cluster.store.StoreChanges;
import org.pdtoolkit.cluster.store.StoreChanges.NewLimit;
import org.pdtoolkit.net.port.HttpCall;
import org.pdtoolkit.net.port.HttpReply;
import org.pdtoolkit.net.rest.GoNumbers;
import org.pdtoolkit.net.rest.HttpEndpoints;
import org.pdtoolkit.net.rest.HttpResponses;
import org.pdtoolkit.net.rest.JsonBody;
import org.pdtoolkit.net.rest.Query;
import org.pdtoolkit.net.rest.Router;
import org.pdtoolkit.pdapi.http.ClusterRoutes;
import org.pdtoolkit.placement.PdCluster;
import org.pdtoolkit.wire.ApiException;
import org.pdtoolkit.wire.RequestErrors;

/** HTTP endpoints for store limits: the number of peers added and removed per minute. */
public final class LimitEndpoints implements HttpEndpoints {
    private static final String ADD_PEER = "add-peer";
    private static final String REMOVE_PEER = "remove-peer";

    private final PdCluster pdCluster;

    private final StoreChanges changes;

    public LimitEndpoints(PdCluster pdCluster, StoreChanges changes) {
        this.pdCluster = pdCluster;

        this.changes = changes;
    }

    @Override
    public void addTo(Router router) {
        new ClusterRoutes(router, pdCluster)
                .add(StoreApi.LIMITS, this::all)
                .add(StoreApi.SET_LIMITS, this::setAll)
                .add(StoreApi.SET_LIMIT, this::set);
    }

    private CompletionStage<HttpReply> all(HttpCall call, List<String> variables) {
        changes.checkLimitVersion("get");
        String asked = Query.first(call, "include_tombstone");
        boolean removed = !asked.isEmpty() && GoNumbers.parseBool(asked);
        Map<String, Object> shown = new TreeMap<>();
        changes.limits(removed)
                .forEach((id, limit) ->
                        shown.put(
                                Long.toUnsignedString(id),
                                new StoreApi.Limit(limit.addPeer(), limit.removePeer())));
        return CompletableFuture.completedFuture(HttpResponses.tree(200, shown));
    }

    private static void refuseTime(HttpCall call) {
        if (!Query.first(call, "ttlSecond").isEmpty()) {
            throw new ApiException(RequestErrors.TTL_DEPRECATED);
        }
    }

    private static NewLimit limit(Map<String, Object> body) {
        if (!body.containsKey("rate")) {
            throw new ApiException(RequestErrors.RATE_UNSET);
        }
        if (!(body.get("rate") instanceof Number rate) || rate.doubleValue() <= 0) {
            throw new ApiException(RequestErrors.RATE_BAD);
        }
        ValueRange.STORE_RATE.check("rate", rate);
        double perMinute = rate.doubleValue();
        if (!body.containsKey("type")) {
            return new NewLimit(perMinute, perMinute);
        }
        if (!(body.get("type") instanceof String type)) {
            throw new ApiException(RequestErrors.TYPE_BAD);
        }
        return switch (type) {
            case ADD_PEER, "" -> new NewLimit(perMinute, null);
            case REMOVE_PEER -> new NewLimit(null, perMinute);
            default -> throw new ApiException(RequestErrors.TYPE_UNKNOWN);
        };
    }

    private CompletionStage<HttpReply> set(HttpCall call, List<String> variables) {
        refuseTime(call);
        changes.checkLimitVersion("set");
        long id = GoNumbers.parsePathId(variables.get(0));
        changes.checkExists(id);
        NewLimit limit = limit(JsonBody.object(call));
        return changes.setLimit(id, limit)
                .thenApply(done -> HttpResponses.message(200, "The store's limit is updated."));
    }

    private CompletionStage<HttpReply> setAll(HttpCall call, List<String> variables) {
        refuseTime(call);
        changes.checkLimitVersion("get");
        Map<String, Object> body = JsonBody.object(call);
        NewLimit limit = limit(body);
        Map<String, String> labels = new LinkedHashMap<>();
        if (body.containsKey("labels")) {
            JsonBody.object(body.get("labels"), "Go value of type map[string]string")
                    .forEach((key, value) -> labels.put(key, String.valueOf(value)));
            labels.forEach(StoreEndpoints::check);
        }
        return (body.containsKey("labels")
                        ? changes.setLimits(labels, limit)
                        : changes.setAllLimits(limit))
                .thenApply(done -> HttpResponses.message(200, "Set store limit successfully."));
    }
}
