package org.pdtoolkit.pdapi.http.region;

import java.math.BigInteger;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Predicate;
import org.pdtoolkit.cluster.region.HotRegionEntry;
import org.pdtoolkit.cluster.region.HotRegionJson;
import org.pdtoolkit.cluster.region.HotRegionStorage;
import org.pdtoolkit.net.port.HttpCall;
import org.pdtoolkit.net.port.HttpReply;
import org.pdtoolkit.net.rest.BadRequestException;
import org.pdtoolkit.net.rest.HttpEndpoints;
import org.pdtoolkit.net.rest.HttpResponses;
import org.pdtoolkit.net.rest.JsonBody;
import org.pdtoolkit.net.rest.Router;
import org.pdtoolkit.pdapi.http.ClusterRoutes;
import org.pdtoolkit.pdapi.http.V2Api;
import org.pdtoolkit.placement.PdCluster;

/** The endpoint for the hot region history. As in PD, the query is the body of a GET request. */
public final class HotHistoryEndpoints implements HttpEndpoints {
    private static final String REQUEST = "HistoryHotRegionsRequest";
    private static final String FLAG = "[]bool";

    private final PdCluster cluster;
    private final HotRegionStorage history;

    public HotHistoryEndpoints(PdCluster cluster, HotRegionStorage history) {
        this.cluster = cluster;
        this.history = history;
    }

    @Override
    public void addTo(Router router) {
        new ClusterRoutes(router, cluster)
                .addUnchecked("GET", "/hotspot/regions/history", this::find);
    }

    private CompletionStage<HttpReply> find(HttpCall call, List<String> variables) {
        Map<String, Object> body;
        Predicate<HotRegionEntry> wanted;
        try {
            body = JsonBody.object(JsonBody.value(call), "Go value of type server." + REQUEST);
            time(body, "start_time");
            time(body, "end_time");
            // An empty is_leaders or is_learners list matches nothing; other empty lists match
            // everything.
            wanted =
                    filter(body, "is_leaders", HotRegionEntry::leader, FLAG, false)
                            .and(filter(body, "is_learners", HotRegionEntry::learner, FLAG, false))
                            .and(
                                    filter(
                                            body,
                                            "region_ids",
                                            HotRegionEntry::regionId,
                                            "[]uint64",
                                            true))
                            .and(
                                    filter(
                                            body,
                                            "store_ids",
                                            HotRegionEntry::storeId,
                                            "[]uint64",
                                            true))
                            .and(filter(body, "peer_ids", HotRegionEntry::peerId, "[]uint64", true))
                            .and(
                                    filter(
                                            body,
                                            "hot_region_type",
                                            HotRegionEntry::type,
                                            "[]string",
                                            true));
        } catch (BadRequestException e) {
            return V2Api.done(HttpResponses.message(400, e.getMessage()));
        }
        return history.find(time(body, "start_time"), time(body, "end_time"), wanted)
                .thenApply(
                        found -> {
                            Map<String, Object> json = new LinkedHashMap<>();
                            List<?> entries = found.stream().map(HotRegionJson::toJson).toList();
                            json.put("history_hot_region", entries.isEmpty() ? null : entries);
                            return HttpResponses.tree(200, json);
                        });
    }

    private static long time(Map<String, Object> body, String name) {
        Object value = body.get(name);
        if (value == null || value instanceof Long) {
            return value == null ? 0 : (Long) value;
        }
        throw wrongType(value, name, "int64");
    }

    private static BadRequestException wrongType(Object value, String name, String type) {
        return JsonBody.typeMismatch(
                value, "Go struct field " + REQUEST + "." + name + " of type " + type);
    }

    /**
     * Returns a filter that accepts entries whose field has one of the requested values.
     *
     * @param list the name of the request field with the accepted values
     * @param type the Go type of that field, for the error message
     * @param noneIsAll whether an empty list matches every entry
     */
    private static Predicate<HotRegionEntry> filter(
            Map<String, Object> body,
            String list,
            Function<HotRegionEntry, Object> field,
            String type,
            boolean noneIsAll) {
        Object given = body.get(list);
        if (given != null && !(given instanceof List<?>)) {
            throw wrongType(given, list, type);
        }
        Set<Object> values = new HashSet<>();
        for (Object value : given == null ? List.of() : (List<?>) given) {
            values.add(value instanceof BigInteger unsigned ? unsigned.longValue() : value);
        }
        return entry -> values.isEmpty() ? noneIsAll : values.contains(field.apply(entry));
    }
}
