package org.pdtoolkit.pdapi.http.store;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import org.pdtoolkit.api.StoreApi;
import org.pdtoolkit.net.port.HttpCall;
import org.pdtoolkit.net.port.HttpReply;
import org.pdtoolkit.net.rest.HttpEndpoints;
import org.pdtoolkit.net.rest.HttpResponses;
import org.pdtoolkit.net.rest.JsonBody;
import org.pdtoolkit.net.rest.Query;
import org.pdtoolkit.net.rest.Router;
import org.pdtoolkit.pdapi.http.ClusterRoutes;
import org.pdtoolkit.placement.PdCluster;
import org.pdtoolkit.wire.ApiException;
import org.pdtoolkit.wire.RequestErrors;

/**
 * Serves {@code pd-ctl store limit-scene}. As in PD 7.5 to 8.5, the rates are kept in the leader's
 * memory and affect nothing: only the automatic store limits of earlier releases used them.
 */
public final class LimitSceneEndpoints implements HttpEndpoints {
    private static final Map<String, Long> DEFAULTS =
            Map.of("Idle", 100L, "Low", 50L, "Normal", 32L, "High", 12L);
    private static final List<String> SCENES = List.of("Idle", "Low", "Normal", "High");

    private final PdCluster cluster;
    private final Map<String, Long> addPeer = new ConcurrentHashMap<>(DEFAULTS);
    private final Map<String, Long> removePeer = new ConcurrentHashMap<>(DEFAULTS);

    public LimitSceneEndpoints(PdCluster cluster) {
        this.cluster = cluster;
    }

    @Override
    public void addTo(Router router) {
        new ClusterRoutes(router, cluster)
                .add(StoreApi.SCENES, this::get)
                .add(StoreApi.SET_SCENES, this::set);
    }

    private Map<String, Long> rates(HttpCall call) {
        return switch (Query.first(call, "type")) {
            case "", "add-peer" -> addPeer;
            case "remove-peer" -> removePeer;
            default -> throw new ApiException(RequestErrors.TYPE_UNKNOWN);
        };
    }

    private CompletionStage<HttpReply> get(HttpCall call, List<String> variables) {
        Map<String, Object> json = new LinkedHashMap<>();
        SCENES.forEach(scene -> json.put(scene, rates(call).get(scene)));
        return CompletableFuture.completedFuture(HttpResponses.tree(200, json));
    }

    private CompletionStage<HttpReply> set(HttpCall call, List<String> variables) {
        Map<String, Long> changed = new HashMap<>();
        JsonBody.object(call)
                .forEach((name, value) -> {
                    if (!(value instanceof Long rate) || rate < 0) {
                        throw new ApiException(RequestErrors.RATE_BAD);
                    }
                    SCENES.stream()
                            .filter(name::equalsIgnoreCase)
                            .forEach(scene -> changed.put(scene, rate));
                });
        rates(call).putAll(changed);
        return CompletableFuture.completedFuture(
                HttpResponses.message(200, "Set store limit scene successfully."));
    }
}
