package org.pdtoolkit.pdapi.http.region;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.function.ToDoubleFunction;
import org.pdtoolkit.net.port.HttpCall;
import org.pdtoolkit.net.port.HttpReply;
import org.pdtoolkit.net.rest.GoNumbers;
import org.pdtoolkit.net.rest.GoTimes;
import org.pdtoolkit.net.rest.HttpEndpoint;
import org.pdtoolkit.net.rest.HttpEndpoints;
import org.pdtoolkit.net.rest.Query;
import org.pdtoolkit.net.rest.Replies;
import org.pdtoolkit.net.rest.Router;
import org.pdtoolkit.pdapi.http.ClusterEndpoints;
import org.pdtoolkit.pdapi.http.ClusterRoutes;
import org.pdtoolkit.placement.PdCluster;
import org.pdtoolkit.placement.PdScheduling;
import org.pdtoolkit.schedule.Scheduling;
import org.pdtoolkit.schedule.hot.HotBuckets;
import org.pdtoolkit.schedule.hot.HotPeer;
import org.pdtoolkit.schedule.hot.HotPeers;
import org.pdtoolkit.schedule.hot.Loads;
import org.pdtoolkit.schedule.hot.StoreLoad;
import org.pdtoolkit.schedule.hot.Traffic;
import org.pdtoolkit.schedule.option.Setting;
import org.pdtoolkit.schedule.region.Peer;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.store.Store;
import org.pdtoolkit.wire.Refusal;
import org.pdtoolkit.wire.RequestErrors;

/** Where the load is: hot regions, hot parts of them, and what each store reads and writes. */
public final class HotEndpoints implements HttpEndpoints {
    private static final long NANOS_PER_MILLI = 1_000_000;

    private final PdCluster founded;
    private final PdScheduling cluster;
    private final GoTimes times;

    public HotEndpoints(PdCluster founded, PdScheduling cluster, GoTimes times) {
        this.founded = founded;
        this.cluster = cluster;
        this.times = times;
    }

    @Override
    public void addTo(Router router) {
        new ClusterRoutes(router, founded)
                .always("GET", "/hotspot/regions/write", regions(Traffic.WRITE))
                .always("GET", "/hotspot/regions/read", regions(Traffic.READ))
                .always("GET", "/hotspot/stores", this::stores)
                .always("GET", "/hotspot/buckets", this::buckets);
    }

    private HttpEndpoint regions(Traffic traffic) {
        return (call, variables) -> {
            List<Long> ids = new ArrayList<>();
            for (String text : Query.values(call, "store_id")) {
                if (!text.matches("[0-9]{1,20}")) {
                    throw new Refusal(RequestErrors.STORE_ID, text);
                }
                ids.add(GoNumbers.id(text));
            }
            return cluster.ask(state -> regions(state, traffic, ids))
                    .thenApply(json -> Replies.tree(200, json));
        };
    }

    private Map<String, Object> regions(Scheduling state, Traffic traffic, List<Long> ids) {
        for (long id : ids) {
            if (state.cluster().stores().get(id) == null) {
                throw new Refusal(RequestErrors.STORE_UNKNOWN, Long.toUnsignedString(id));
            }
        }
        HotPeers hot = state.cluster().hot();
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("as_peer", loads(state, hot.asPeers(traffic), ids));
        json.put("as_leader", loads(state, hot.asLeaders(traffic), ids));
        return json;
    }

    private Map<String, Object> loads(Scheduling state, List<StoreLoad> loads, List<Long> ids) {
        Map<String, Object> json = new TreeMap<>();
        for (StoreLoad load : loads) {
            if (ids.isEmpty() || ids.contains(load.store().id())) {
                json.put(Long.toUnsignedString(load.store().id()), load(state, load));
            }
        }
        return json;
    }

    private Map<String, Object> load(Scheduling state, StoreLoad load) {
        Map<String, Object> json = new LinkedHashMap<>();
        put(json, "store_", load.rates());
        put(json, "total_flow_", load.hotRates());
        json.put("regions_count", (long) load.peers().size());
        json.put(
                "statistics",
                load.peers().stream()
                        .sorted(Comparator.comparingLong(HotPeer::regionId))
                        .map(peer -> peer(state, peer))
                        .toList());
        return json;
    }

    private static void put(Map<String, Object> json, String prefix, Loads loads) {
        json.put(prefix + "bytes", loads.bytes());
        json.put(prefix + "keys", loads.keys());
        json.put(prefix + "query", loads.queries());
        json.put(prefix + "cpu", loads.cpu());
    }

    private Map<String, Object> peer(Scheduling state, HotPeer hot) {
        Region region = state.cluster().regions().get(hot.regionId());
        Peer peer = region == null ? null : region.peerOn(hot.storeId());
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("store_id", hot.storeId());
        json.put("stores", hot.stores());
        json.put("is_leader", hot.leads());
        json.put("is_learner", peer != null && peer.isLearner());
        json.put("region_id", hot.regionId());
        json.put("hot_degree", (long) hot.degree());
        put(json, "flow_", hot.loads());
        json.put("anti_count", (long) hot.patience());
        json.put(
                "last_update_time",
                ClusterEndpoints.time(times.unix(hot.updatedAt()) * NANOS_PER_MILLI));
        return json;
    }

    private CompletionStage<HttpReply> stores(HttpCall call, List<String> variables) {
        return cluster.ask(
                        state -> {
                            Map<String, Object> json = new LinkedHashMap<>();
                            rates(json, "bytes", state, Loads::bytes);
                            rates(json, "keys", state, Loads::keys);
                            rates(json, "query", state, Loads::queries);
                            json.put("cpu-read-rate", rates(state, Traffic.READ, Loads::cpu));
                            return json;
                        })
                .thenApply(json -> Replies.tree(200, json));
    }

    private static void rates(
            Map<String, Object> json,
            String name,
            Scheduling state,
            ToDoubleFunction<Loads> dimension) {
        json.put(name + "-write-rate", rates(state, Traffic.WRITE, dimension));
        json.put(name + "-read-rate", rates(state, Traffic.READ, dimension));
    }

    private static Map<String, Object> rates(
            Scheduling state, Traffic traffic, ToDoubleFunction<Loads> dimension) {
        Map<String, Object> rates = new TreeMap<>();
        for (Store store : state.cluster().stores().all()) {
            if (!store.removed()) {
                Loads loads = state.cluster().hot().rates(traffic, store);
                rates.put(Long.toUnsignedString(store.id()), dimension.applyAsDouble(loads));
            }
        }
        return rates;
    }

    private CompletionStage<HttpReply> buckets(HttpCall call, List<String> variables) {
        List<String> ids = Query.values(call, "region_id");
        return cluster.ask(
                        state -> {
                            long least =
                                    state.cluster()
                                            .settings()
                                            .count(Setting.HOT_REGION_CACHE_HITS_THRESHOLD);
                            Map<String, Object> json = new TreeMap<>();
                            state.cluster()
                                    .hot()
                                    .buckets()
                                    .all(least)
                                    .forEach(
                                            (region, buckets) -> {
                                                String id = Long.toUnsignedString(region);
                                                if (ids.isEmpty() || ids.contains(id)) {
                                                    json.put(id, json(buckets));
                                                }
                                            });
                            return json;
                        })
                .thenApply(json -> Replies.tree(200, json));
    }

    private static List<Object> json(List<HotBuckets.Bucket> buckets) {
        List<Object> list = new ArrayList<>();
        for (HotBuckets.Bucket bucket : buckets) {
            Map<String, Object> json = new LinkedHashMap<>();
            json.put("start_key", RegionJson.key(bucket.span().start()));
            json.put("end_key", RegionJson.key(bucket.span().end()));
            json.put("hot_degree", (long) bucket.degree());
            json.put("read_bytes", bucket.rates().reads().bytes());
            json.put("read_keys", bucket.rates().reads().keys());
            json.put("write_bytes", bucket.rates().writes().bytes());
            json.put("write_keys", bucket.rates().writes().keys());
            list.add(json);
        }
        return list;
    }
}
