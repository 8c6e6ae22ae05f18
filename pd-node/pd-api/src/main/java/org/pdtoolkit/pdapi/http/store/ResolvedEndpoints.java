package org.pdtoolkit.pdapi.http.store;

import java.math.BigInteger;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import org.pdtoolkit.cluster.store.ClusterTimestamps;
import org.pdtoolkit.net.port.HttpCall;
import org.pdtoolkit.net.port.HttpReply;
import org.pdtoolkit.net.rest.GoNumbers;
import org.pdtoolkit.net.rest.HttpEndpoints;
import org.pdtoolkit.net.rest.Query;
import org.pdtoolkit.net.rest.Replies;
import org.pdtoolkit.net.rest.Router;
import org.pdtoolkit.pdapi.http.ClusterRoutes;
import org.pdtoolkit.placement.PdCluster;
import org.pdtoolkit.placement.PdScheduling;
import org.pdtoolkit.schedule.option.Setting;
import org.pdtoolkit.schedule.store.Store;
import org.pdtoolkit.units.GoDuration;

/** Up to which timestamp stores have resolved their transactions. */
public final class ResolvedEndpoints implements HttpEndpoints {
    private static final long NANOS_PER_MILLI = 1_000_000;

    private final PdCluster founded;
    private final PdScheduling cluster;
    private final ClusterTimestamps timestamps;

    public ResolvedEndpoints(
            PdCluster founded, PdScheduling cluster, ClusterTimestamps timestamps) {
        this.founded = founded;
        this.cluster = cluster;
        this.timestamps = timestamps;
    }

    @Override
    public void addTo(Router router) {
        new ClusterRoutes(router, founded)
                .add("GET", "/min-resolved-ts", this::all)
                .add("GET", "/min-resolved-ts/{id}", this::one);
    }

    private CompletionStage<HttpReply> one(HttpCall call, List<String> variables) {
        long id = GoNumbers.id(variables.get(0));
        return timestamps.minResolved(id).thenCompose(smallest -> reply(smallest, null));
    }

    /** The parameter scope asks for single stores too: {@code cluster}, or their ids. */
    private CompletionStage<HttpReply> all(HttpCall call, List<String> variables) {
        String scope = Query.first(call, "scope");
        if (scope.isEmpty()) {
            return timestamps.minResolved().thenCompose(smallest -> reply(smallest, null));
        }
        if (scope.equals("cluster")) {
            return cluster.ask(
                            state ->
                                    state.cluster().stores().all().stream().map(Store::id).toList())
                    .thenCompose(timestamps::minResolved)
                    .thenCombine(timestamps.minResolved(), Map::entry)
                    .thenCompose(both -> reply(both.getValue(), both.getKey()));
        }
        List<Long> ids = Arrays.stream(scope.split(",", -1)).map(GoNumbers::id).toList();
        return timestamps
                .minResolved(ids)
                .thenCompose(
                        stores ->
                                reply(
                                        stores.values().stream()
                                                .min(Long::compareUnsigned)
                                                .orElse(ClusterTimestamps.NONE),
                                        stores));
    }

    /**
     * @param stores null: single stores were not asked for
     */
    private CompletionStage<HttpReply> reply(long smallest, Map<Long, Long> stores) {
        return cluster.ask(
                state -> {
                    long interval =
                            state.cluster()
                                    .settings()
                                    .millis(Setting.MIN_RESOLVED_TS_PERSISTENCE_INTERVAL);
                    Map<String, Object> json = new LinkedHashMap<>();
                    if (interval != 0) {
                        json.put("is_real_time", true);
                    }
                    json.put("min_resolved_ts", unsigned(smallest));
                    json.put(
                            "persist_interval", GoDuration.formatNanos(interval * NANOS_PER_MILLI));
                    json.put("stores_min_resolved_ts", stores == null ? null : byText(stores));
                    return Replies.tree(200, json);
                });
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
