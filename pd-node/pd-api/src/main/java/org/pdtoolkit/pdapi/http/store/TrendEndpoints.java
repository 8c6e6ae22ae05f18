package org.pdtoolkit.pdapi.http.store;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.pdtoolkit.api.StoreApi;
import org.pdtoolkit.cluster.operator.StoreMoves;
import org.pdtoolkit.cluster.region.RegionStatistics;
import org.pdtoolkit.cluster.region.RegionStatistics.HotList;
import org.pdtoolkit.cluster.store.StoreQueries;
import org.pdtoolkit.cluster.store.StoreStatus;
import org.pdtoolkit.net.port.HttpCall;
import org.pdtoolkit.net.port.HttpReply;
import org.pdtoolkit.net.rest.GoNumbers;
import org.pdtoolkit.net.rest.GoTimes;
import org.pdtoolkit.net.rest.HttpEndpoints;
import org.pdtoolkit.net.rest.HttpResponses;
import org.pdtoolkit.net.rest.Query;
import org.pdtoolkit.net.rest.Router;
import org.pdtoolkit.pdapi.http.ClusterRoutes;
import org.pdtoolkit.placement.PdCluster;
import org.pdtoolkit.placement.PdScheduling;
import org.pdtoolkit.schedule.hot.Traffic;

/** Serves {@code /trend} of PD's releases: each store's load, and the recent moves between them. */
public record TrendEndpoints(
        PdCluster bootstrap,
        PdScheduling scheduling,
        StoreQueries stores,
        GoTimes times,
        LongSupplier wallMillis)
        implements HttpEndpoints {
    @Override
    public void addTo(Router router) {
        new ClusterRoutes(router, bootstrap).add(StoreApi.TREND, this::trend);
    }

    private CompletionStage<HttpReply> trend(HttpCall call, List<String> variables) {
        String text = Query.first(call, "from");
        long from = text.isEmpty() ? 0 : GoNumbers.parseLong(text, "ParseInt");
        long millis = TimeUnit.SECONDS.toMillis(Math.max(0, from)) - Math.max(0, times.unix(0));
        return stores.all()
                .thenCompose(this::loads)
                .thenCombine(
                        StoreMoves.since(scheduling, millis),
                        (loads, moves) -> {
                            Map<String, Object> json = new LinkedHashMap<>();
                            json.put("stores", loads);
                            json.put("history", history(from, moves));
                            return HttpResponses.tree(200, json);
                        });
    }

    private CompletionStage<List<Map<String, Object>>> loads(List<StoreStatus> all) {
        return flows(new HotList(Traffic.WRITE, false), all)
                .thenCombine(
                        flows(new HotList(Traffic.READ, true), all),
                        (writes, reads) ->
                                all.stream().map(store -> load(store, writes, reads)).toList());
    }

    /** Returns the byte rates of the hot peers, by store id. */
    private CompletionStage<Map<Long, List<Double>>> flows(HotList list, List<StoreStatus> all) {
        Map<Long, List<Double>> flows = new HashMap<>();
        List<Long> ids = all.stream().map(store -> store.meta().getId()).toList();
        return new RegionStatistics(scheduling)
                .forEachHotStore(
                        list,
                        ids,
                        store ->
                                flows.put(
                                        store.storeId(),
                                        store.peers().stream()
                                                .map(peer -> peer.rates().bytes())
                                                .toList()))
                .thenApply(done -> flows);
    }

    private static Map<String, Object> load(
            StoreStatus store, Map<Long, List<Double>> writes, Map<Long, List<Double>> reads) {
        Map<String, Object> json = new LinkedHashMap<>();
        long id = store.meta().getId();
        json.put("id", id);
        json.put("address", store.meta().getAddress());
        json.put("state_name", store.stateName());
        json.put("capacity", store.stats().getCapacity());
        json.put("available", store.stats().getAvailable());
        json.put("region_count", store.regions().count());
        json.put("leader_count", store.leaders().count());
        StoreJson.Times times = StoreJson.Times.of(store.meta());
        json.put("start_ts", times.start());
        json.put("last_heartbeat_ts", times.lastHeartbeat());
        if (!times.uptime().isEmpty()) {
            json.put("uptime", times.uptime());
        }
        putFlows(json, "hot_write", id, writes);
        putFlows(json, "hot_read", id, reads);
        return json;
    }

    private static void putFlows(
            Map<String, Object> json, String prefix, long id, Map<Long, List<Double>> hot) {
        List<Double> flows = hot.getOrDefault(id, List.of());
        json.put(prefix + "_flow", flows.stream().mapToDouble(Double::doubleValue).sum());
        json.put(prefix + "_region_flows", flows.isEmpty() ? null : flows);
    }

    private Map<String, Object> history(long from, Map<StoreMoves.Move, Long> moves) {
        List<Object> entries = new ArrayList<>();
        moves.forEach((move, count) -> {
            Map<String, Object> entry = new LinkedHashMap<>();
            entry.put("from", move.from());
            entry.put("to", move.to());
            entry.put("kind", move.leader() ? "leader" : "region");
            entry.put("count", count);
            entries.add(entry);
        });
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("start", from);
        json.put("end", TimeUnit.MILLISECONDS.toSeconds(wallMillis.getAsLong()));
        json.put("entries", entries);
        return json;
    }
}
