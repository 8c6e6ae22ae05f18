package org.pdtoolkit.api;

import static org.pdtoolkit.api.Route.V1;

import java.util.List;
import java.util.Map;

/** The current load of stores, regions and buckets. */
public final class HotApi {
    public static final Route<HotRegions> REGIONS =
            Route.of("GET", V1 + "hotspot/regions/{kind}").returning(HotRegions.class);
    public static final Route<StoreRates> STORES =
            Route.of("GET", V1 + "hotspot/stores").returning(StoreRates.class);
    public static final Route<Object> BUCKETS = Route.of("GET", V1 + "hotspot/buckets");

    private HotApi() {}

    /** The hot peers and the hot leaders, by store id. Both programs stream this response. */
    public record HotRegions(Map<String, HotStore> asPeer, Map<String, HotStore> asLeader) {}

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
}
