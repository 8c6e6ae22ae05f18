package org.pdtoolkit.api;

import static org.pdtoolkit.api.Route.V1;

import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.schedule.region.KeySpan;
import org.pdtoolkit.schedule.region.RegionRun;

/** The regions, and statistics about them. */
public final class RegionApi {
    public static final Route<Object> REGIONS = Route.of("GET", V1 + "regions");
    public static final Route<RegionCount> COUNT =
            Route.of("GET", V1 + "regions/count").returning(RegionCount.class);
    public static final Route<Object> BY_ID = Route.of("GET", V1 + "region/id/{id}");
    public static final Route<Object> BY_KEY = Route.of("GET", V1 + "region/key/{%key}");
    public static final Route<Object> SCAN = Route.of("GET", V1 + "regions/key");
    public static final Route<Object> QUERY = Route.of("GET", V1 + "regions/query");
    public static final Route<Object> OF_STORE = Route.of("GET", V1 + "regions/store/{id}");
    public static final Route<Object> OF_KEYSPACE =
            Route.of("GET", V1 + "regions/keyspace/id/{id}");
    public static final Route<Object> SIBLINGS = Route.of("GET", V1 + "regions/sibling/{id}");
    public static final Route<Object> TOP = Route.of("GET", V1 + "regions/{measure}");
    public static final Route<Object> CHECK = Route.of("GET", V1 + "regions/check/{condition}");
    public static final Route<Object> SIZE_HISTOGRAM =
            Route.of("GET", V1 + "regions/check/hist-size");
    public static final Route<Object> KEYS_HISTOGRAM =
            Route.of("GET", V1 + "regions/check/hist-keys");
    public static final Route<List<Object>> HOLES =
            Route.of("GET", V1 + "regions/range-holes").listing(Object.class);
    public static final Route<Repairs> REPAIRS =
            Route.of("GET", V1 + "regions/repairs").returning(Repairs.class);
    public static final Route<String> REPLICATED =
            Route.of("GET", V1 + "regions/replicated").returning(String.class);
    public static final Route<RangeStatistics> STATS =
            Route.of("GET", V1 + "stats/region").returning(RangeStatistics.class);
    public static final Route<Runs> RANGE_STATS =
            Route.of("GET", V1 + "stats/ranges").returning(Runs.class);
    public static final Route<Object> ACCELERATE =
            Route.of("POST", V1 + "regions/accelerate-schedule");
    public static final Route<Object> ACCELERATE_BATCH =
            Route.of("POST", V1 + "regions/accelerate-schedule/batch");
    public static final Route<Object> SCATTER = Route.of("POST", V1 + "regions/scatter");
    public static final Route<Object> SPLIT = Route.of("POST", V1 + "regions/split");
    public static final Route<Object> UNCACHE = Route.of("DELETE", V1 + "admin/cache/region/{id}");
    public static final Route<Object> UNCACHE_ALL = Route.of("DELETE", V1 + "admin/cache/regions");
    public static final Route<Object> DELETE_STORED =
            Route.of("DELETE", V1 + "admin/storage/region/{id}");

    private RegionApi() {}

    /** The number of regions. The list is always null. */
    public record RegionCount(long count, @Added List<Object> regions) {}

    /**
     * The ids of the regions that need repair, by what PD does about them, the worst first.
     *
     * @param unreported the number of regions of which the leader has no heartbeat
     * @param holes whether some keys have no region
     * @param complete false if more regions may need repair than are listed
     */
    public record Repairs(
            long unreported,
            boolean holes,
            boolean complete,
            @Unsigned List<Long> blocked,
            @Unsigned List<Long> waiting,
            @Unsigned List<Long> queued,
            @Unsigned List<Long> running,
            @Unsigned List<Long> deferred) {}

    /**
     * The totals of the regions in a key range, with sizes in MiB. The maps are by store id. The
     * loads and engines need the parameter {@code use_hot}.
     */
    public record RangeStatistics(
            long count,
            long emptyCount,
            long storageSize,
            @Added long userStorageSize,
            @Added long userColumnarStorageSize,
            long storageKeys,
            Map<String, Long> storeLeaderCount,
            Map<String, Long> storePeerCount,
            Map<String, Long> storeLeaderSize,
            Map<String, Long> storeLeaderKeys,
            Map<String, Long> storePeerSize,
            @Omitted Map<String, Long> storePeerKeys,
            @Nullable Map<String, Long> storeWriteBytes,
            @Nullable Map<String, Long> storeWriteKeys,
            @Nullable Map<String, Long> storeWriteQuery,
            @Nullable Map<String, Long> storeLeaderReadBytes,
            @Nullable Map<String, Long> storeLeaderReadKeys,
            @Nullable Map<String, Long> storeLeaderReadQuery,
            @Nullable Map<String, Long> storePeerReadBytes,
            @Nullable Map<String, Long> storePeerReadKeys,
            @Nullable Map<String, Long> storePeerReadQuery,
            @Nullable Map<String, String> storeEngine) {}

    /** The runs of a key range, in key order. */
    public record Runs(List<Run> ranges) {}

    /** The JSON of a {@link RegionRun}: adjacent regions whose keys have the same prefix. */
    public record Run(
            String startKey,
            String endKey,
            long count,
            long unreported,
            long sizeMib,
            long keys,
            long writeRate,
            long readRate) {
        private static final HexFormat HEX = HexFormat.of().withUpperCase();

        public static Run of(RegionRun run) {
            return new Run(
                    HEX.formatHex(run.span().start().toArray()),
                    HEX.formatHex(run.span().end().toArray()),
                    run.regions(),
                    run.unreported(),
                    run.sizeMib(),
                    run.keys(),
                    run.write(),
                    run.read());
        }

        public RegionRun run() {
            KeySpan span =
                    new KeySpan(
                            Bytes.wrap(HEX.parseHex(startKey)), Bytes.wrap(HEX.parseHex(endKey)));
            return new RegionRun(span, count, unreported, sizeMib, keys, writeRate, readRate);
        }
    }
}
