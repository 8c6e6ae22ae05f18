package org.pdtoolkit.pdapi.http.region;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;
import org.pdtoolkit.api.HotApi;
import org.pdtoolkit.cluster.region.RegionStatistics;
import org.pdtoolkit.cluster.region.RegionStatistics.HotList;
import org.pdtoolkit.cluster.region.RegionStatistics.HotStore;
import org.pdtoolkit.cluster.region.RegionStatistics.PeerLoad;
import org.pdtoolkit.cluster.region.RegionStatistics.StoreRates;
import org.pdtoolkit.net.port.HttpCall;
import org.pdtoolkit.net.port.HttpField;
import org.pdtoolkit.net.port.HttpReply;
import org.pdtoolkit.net.rest.GoNumbers;
import org.pdtoolkit.net.rest.GoTimes;
import org.pdtoolkit.net.rest.HttpEndpoint;
import org.pdtoolkit.net.rest.HttpEndpoints;
import org.pdtoolkit.net.rest.HttpResponses;
import org.pdtoolkit.net.rest.Query;
import org.pdtoolkit.net.rest.Router;
import org.pdtoolkit.pdapi.http.ClusterEndpoints;
import org.pdtoolkit.pdapi.http.ClusterRoutes;
import org.pdtoolkit.placement.PdCluster;
import org.pdtoolkit.schedule.hot.HotBuckets;
import org.pdtoolkit.schedule.hot.Loads;
import org.pdtoolkit.schedule.hot.Traffic;
import org.pdtoolkit.wire.ApiException;
import org.pdtoolkit.wire.RequestErrors;

/**
 * Endpoints under {@code /hotspot} that show hot regions, hot buckets and the read and write rates
 * of stores.
 */
public final class HotEndpoints implements HttpEndpoints {
    private static final long NANOS_PER_MILLI = 1_000_000;
    private static final int HOTTEST_MAX = 1_000;

    private final PdCluster bootstrap;
    private final RegionStatistics statistics;
    private final GoTimes times;
    private final Executor writers;

    /**
     * Creates the endpoints.
     *
     * @param writers the executor that serializes the lists
     */
    public HotEndpoints(
            PdCluster bootstrap, RegionStatistics statistics, GoTimes times, Executor writers) {
        this.writers = writers;
        this.bootstrap = bootstrap;
        this.statistics = statistics;
        this.times = times;
    }

    @Override
    public void addTo(Router router) {
        new ClusterRoutes(router, bootstrap)
                .addUnchecked(HotApi.REGIONS.at("write"), regions(Traffic.WRITE))
                .addUnchecked(HotApi.REGIONS.at("read"), regions(Traffic.READ))
                .addUnchecked(HotApi.STORES, this::stores)
                .addUnchecked(HotApi.BUCKETS, this::buckets);
    }

    private HttpEndpoint regions(Traffic traffic) {
        return (call, variables) -> {
            List<Long> ids = new ArrayList<>();
            for (String text : Query.values(call, "store_id")) {
                if (!text.matches("[0-9]{1,20}")) {
                    throw new ApiException(RequestErrors.STORE_ID, text);
                }
                ids.add(GoNumbers.parseId(text));
            }
            String hottest = Query.first(call, "hottest");
            if (!hottest.matches("([1-9][0-9]{0,8})?")) {
                return CompletableFuture.completedFuture(
                        HttpResponses.message(400, "hottest must be a positive number"));
            }
            return statistics
                    .storeIds(ids)
                    .thenCompose(stores ->
                            hottest.isEmpty()
                                    ? CompletableFuture.completedFuture(all(traffic, stores))
                                    : hottest(traffic, stores, Integer.parseInt(hottest)));
        };
    }

    private HttpReply all(Traffic traffic, List<Long> stores) {
        if (stores.isEmpty()) {
            return leaders(List.of());
        }
        return HttpReply.streamed(
                200,
                List.of(new HttpField("Content-Type", HttpResponses.JSON)),
                new HotListPublisher(statistics, traffic, stores, this::storeJson, writers));
    }

    /** Lists only the leaders with the highest byte rates, and only the stores that have one. */
    private CompletionStage<HttpReply> hottest(Traffic traffic, List<Long> stores, int count) {
        Queue<PeerLoad> kept =
                new PriorityQueue<>(Comparator.comparingDouble(peer -> peer.rates().bytes()));
        List<HotStore> totals = new ArrayList<>();
        Consumer<HotStore> keep =
                store -> {
                    totals.add(store.with(List.of()));
                    for (PeerLoad peer : store.peers()) {
                        kept.add(peer);
                        if (kept.size() > Math.min(count, HOTTEST_MAX)) {
                            kept.remove();
                        }
                    }
                };
        return statistics
                .forEachHotStore(new HotList(traffic, true), stores, keep)
                .thenApplyAsync(done -> leaders(withPeers(totals, kept)), writers);
    }

    private static List<HotStore> withPeers(List<HotStore> totals, Collection<PeerLoad> peers) {
        Map<Long, List<PeerLoad>> byStore =
                peers.stream()
                        .sorted(Comparator.comparingLong(PeerLoad::regionId))
                        .collect(Collectors.groupingBy(PeerLoad::storeId));
        return totals.stream()
                .filter(store -> byStore.containsKey(store.storeId()))
                .map(store -> store.with(byStore.get(store.storeId())))
                .toList();
    }

    private HttpReply leaders(List<HotStore> stores) {
        Map<String, HotApi.HotStore> byId = new TreeMap<>();
        stores.forEach(store -> byId.put(Long.toUnsignedString(store.storeId()), storeJson(store)));
        return HttpResponses.ok(new HotApi.HotRegions(Map.of(), byId));
    }

    private HotApi.HotStore storeJson(HotStore store) {
        Loads all = store.rates();
        Loads hot = store.hotRates();
        return new HotApi.HotStore(
                all.bytes(),
                all.keys(),
                all.queries(),
                all.cpu(),
                hot.bytes(),
                hot.keys(),
                hot.queries(),
                hot.cpu(),
                store.peers().size(),
                store.peers().stream().map(this::peerJson).toList());
    }

    private HotApi.HotPeer peerJson(PeerLoad hot) {
        Loads rates = hot.rates();
        return new HotApi.HotPeer(
                hot.storeId(),
                hot.stores(),
                hot.leader(),
                hot.learner(),
                hot.regionId(),
                hot.hotDegree(),
                rates.bytes(),
                rates.keys(),
                rates.queries(),
                rates.cpu(),
                hot.antiCount(),
                ClusterEndpoints.time(times.unix(hot.updatedAt()) * NANOS_PER_MILLI));
    }

    private CompletionStage<HttpReply> stores(HttpCall call, List<String> variables) {
        return statistics
                .storeRates()
                .thenApply(stores -> HttpResponses.tree(200, ratesJson(stores)));
    }

    private static HotApi.StoreRates ratesJson(List<StoreRates> stores) {
        return new HotApi.StoreRates(
                byStore(stores, store -> store.writes().bytes()),
                byStore(stores, store -> store.reads().bytes()),
                byStore(stores, store -> store.writes().keys()),
                byStore(stores, store -> store.reads().keys()),
                byStore(stores, store -> store.writes().queries()),
                byStore(stores, store -> store.reads().queries()),
                byStore(stores, store -> store.reads().cpu()));
    }

    private static Map<String, Double> byStore(
            List<StoreRates> stores, ToDoubleFunction<StoreRates> rate) {
        Map<String, Double> json = new TreeMap<>();
        for (StoreRates store : stores) {
            json.put(Long.toUnsignedString(store.storeId()), rate.applyAsDouble(store));
        }
        return json;
    }

    private CompletionStage<HttpReply> buckets(HttpCall call, List<String> variables) {
        List<String> ids = Query.values(call, "region_id");
        return statistics
                .hotBuckets()
                .thenApplyAsync(
                        byRegion -> {
                            Map<String, Object> json = new TreeMap<>();
                            byRegion.forEach((region, buckets) -> {
                                String id = Long.toUnsignedString(region);
                                if (ids.isEmpty() || ids.contains(id)) {
                                    json.put(id, json(buckets));
                                }
                            });
                            return HttpResponses.tree(200, json);
                        },
                        writers);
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
