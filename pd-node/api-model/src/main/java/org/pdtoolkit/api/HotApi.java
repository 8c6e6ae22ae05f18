package org.pdtoolkit.api;

import static org.pdtoolkit.api.Route.V1;

import java.io.IOException;
import java.io.InputStream;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** The current load of stores, regions and buckets. */
public final class HotApi {
    public static final Route<HotRegions> REGIONS =
            Route.of("GET", V1 + "hotspot/regions/{kind}").returning(HotRegions.class);
    public static final Route<StoreRates> STORES =
            Route.of("GET", V1 + "hotspot/stores").returning(StoreRates.class);
    public static final Route<Object> BUCKETS = Route.of("GET", V1 + "hotspot/buckets");

    private HotApi() {}

    /** The hot peers and the hot leaders, by store id. Both programs stream this response. */
    public record HotRegions(Map<String, HotStore> asPeer, Map<String, HotStore> asLeader) {
        /** Returns one peer of each region, its leader if that is hot, by falling byte rate. */
        public List<HotPeer> hottest() {
            Map<Long, HotPeer> regions = new LinkedHashMap<>();
            Stream.concat(asLeader.values().stream(), asPeer.values().stream())
                    .filter(Objects::nonNull)
                    .flatMap(store -> store.statistics.stream())
                    .forEach(peer ->
                            regions.merge(
                                    peer.regionId,
                                    peer,
                                    (known, other) -> other.isLeader ? other : known));
            return regions.values().stream()
                    .sorted(Comparator.comparingDouble(peer -> -peer.flowBytes))
                    .toList();
        }
    }

    /** The rates of a store, those of its hot peers together, and those peers. */
    public record HotStore(
            double storeBytes,
            double storeKeys,
            double storeQuery,
            @Added Double storeCpu,
            double totalFlowBytes,
            double totalFlowKeys,
            double totalFlowQuery,
            @Added Double totalFlowCpu,
            long regionsCount,
            List<HotPeer> statistics) {}

    /**
     * A hot peer, with its rates per second.
     *
     * @param stores those of all peers of the region
     */
    public record HotPeer(
            @Unsigned long storeId,
            @Unsigned List<Long> stores,
            boolean isLeader,
            boolean isLearner,
            @Unsigned long regionId,
            long hotDegree,
            double flowBytes,
            double flowKeys,
            double flowQuery,
            @Nullable Double flowCpu,
            long antiCount,
            @Omitted String lastUpdateTime) {}

    /** The rates of the stores, by store id. pd-server omits a map that is empty. */
    public record StoreRates(
            @Added @Named("bytes-write-rate") Map<String, Double> bytesWriteRate,
            @Added @Named("bytes-read-rate") Map<String, Double> bytesReadRate,
            @Added @Named("keys-write-rate") Map<String, Double> keysWriteRate,
            @Added @Named("keys-read-rate") Map<String, Double> keysReadRate,
            @Added @Named("query-write-rate") Map<String, Double> queryWriteRate,
            @Added @Named("query-read-rate") Map<String, Double> queryReadRate,
            @Added @Named("cpu-read-rate") Map<String, Double> cpuReadRate) {}

    /** Streams the stores of {@link HotRegions#asLeader}. A large cluster's do not fit the heap. */
    public static void forEachLeaderStore(InputStream body, Consumer<HotStore> action)
            throws IOException {
        ApiJson.stream(
                HotRegions.class,
                "as_leader",
                body,
                in -> {
                    action.accept(ApiJson.read(HotStore.class, in));
                    return true;
                });
    }
}
