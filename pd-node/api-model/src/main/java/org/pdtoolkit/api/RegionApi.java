package org.pdtoolkit.api;

import static org.pdtoolkit.api.Route.V1;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.schedule.region.Epoch;
import org.pdtoolkit.schedule.region.KeySpan;
import org.pdtoolkit.schedule.region.Peer;
import org.pdtoolkit.schedule.region.PeerRole;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.region.RegionFlow;
import org.pdtoolkit.schedule.region.RegionRun;

/** The regions, and statistics about them. */
public final class RegionApi {
    public static final Route<Regions> REGIONS =
            Route.of("GET", V1 + "regions").returning(Regions.class);
    public static final Route<RegionCount> COUNT =
            Route.of("GET", V1 + "regions/count").returning(RegionCount.class);
    public static final Route<RegionInfo> BY_ID =
            Route.of("GET", V1 + "region/id/{id}").returning(RegionInfo.class);
    public static final Route<RegionInfo> BY_KEY =
            Route.of("GET", V1 + "region/key/{%key}").returning(RegionInfo.class);
    public static final Route<Regions> SCAN =
            Route.of("GET", V1 + "regions/key").returning(Regions.class);
    public static final Route<Regions> QUERY =
            Route.of("GET", V1 + "regions/query").returning(Regions.class);
    public static final Route<Regions> OF_STORE =
            Route.of("GET", V1 + "regions/store/{id}").returning(Regions.class);
    public static final Route<Regions> OF_KEYSPACE =
            Route.of("GET", V1 + "regions/keyspace/id/{id}").returning(Regions.class);
    public static final Route<Regions> SIBLINGS =
            Route.of("GET", V1 + "regions/sibling/{id}").returning(Regions.class);
    public static final Route<Regions> TOP =
            Route.of("GET", V1 + "regions/{measure}").returning(Regions.class);
    public static final Route<Regions> CHECK =
            Route.of("GET", V1 + "regions/check/{condition}").returning(Regions.class);
    public static final Route<Object> SIZE_HISTOGRAM =
            Route.of("GET", V1 + "regions/check/hist-size");
    public static final Route<Object> KEYS_HISTOGRAM =
            Route.of("GET", V1 + "regions/check/hist-keys");
    public static final Route<List<List<String>>> HOLES =
            Route.of("GET", V1 + "regions/range-holes").listingLists();
    public static final Route<Repairs> REPAIRS =
            Route.of("GET", V1 + "regions/repairs").returning(Repairs.class);
    public static final Route<String> REPLICATED =
            Route.of("GET", V1 + "regions/replicated").returning(String.class);
    public static final Route<RangeStatistics> STATS =
            Route.of("GET", V1 + "stats/region").returning(RangeStatistics.class);
    public static final Route<Runs> RANGE_STATS =
            Route.of("GET", V1 + "stats/ranges").returning(Runs.class);
    public static final Route<Object> ACCELERATE =
            Route.of("POST", V1 + "regions/accelerate-schedule").taking(RuleApi.Range.class);
    public static final Route<Object> ACCELERATE_BATCH =
            Route.of("POST", V1 + "regions/accelerate-schedule/batch")
                    .taking(RuleApi.Range[].class);
    public static final Route<Object> SCATTER = Route.of("POST", V1 + "regions/scatter");
    public static final Route<Object> SPLIT = Route.of("POST", V1 + "regions/split");
    public static final Route<Object> UNCACHE = Route.of("DELETE", V1 + "admin/cache/region/{id}");
    public static final Route<Object> UNCACHE_ALL = Route.of("DELETE", V1 + "admin/cache/regions");
    public static final Route<Object> DELETE_STORED =
            Route.of("DELETE", V1 + "admin/storage/region/{id}");

    private RegionApi() {}

    /** Streams a list of regions, and returns the counts beside it. */
    public static Regions stream(InputStream body, ApiJson.Elements regions) throws IOException {
        return ApiJson.stream(Regions.class, "regions", body, regions);
    }

    /** Returns the end keys of a region list, and skips all other fields. */
    public static List<Bytes> endKeys(InputStream body) throws IOException {
        List<Bytes> keys = new ArrayList<>();
        stream(body, in -> keys.add(endKey(in)));
        return keys;
    }

    private static Bytes endKey(JsonParser in) throws IOException {
        String hex = null;
        for (String name = in.nextFieldName(); name != null; name = in.nextFieldName()) {
            if (in.nextToken() == JsonToken.VALUE_STRING && name.equals("end_key")) {
                hex = in.getText();
            }
            in.skipChildren();
        }
        if (hex == null) {
            throw InvalidJsonException.missing("end_key");
        }
        return key("end_key", hex);
    }

    /** Streams a response of {@link #RANGE_STATS}. */
    public static void forEachRun(InputStream body, Consumer<RegionRun> action) throws IOException {
        ApiJson.stream(
                Runs.class,
                "ranges",
                body,
                in -> {
                    action.accept(ApiJson.read(Run.class, in).run());
                    return true;
                });
    }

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
            KeySpan span = new KeySpan(key("start_key", startKey), key("end_key", endKey));
            return new RegionRun(span, count, unreported, sizeMib, keys, writeRate, readRate);
        }
    }

    /**
     * A list of regions, which both programs stream.
     *
     * @param matched for {@link #QUERY}, the regions that passed the filter
     * @param unreported for {@link #QUERY}, the examined regions of which there is no heartbeat
     * @param stores for {@link #OF_STORE}, the number of stores that the list covers
     */
    public record Regions(
            long count,
            @Nullable Long matched,
            @Nullable Long unreported,
            @Nullable Long stores,
            List<RegionInfo> regions) {}

    /**
     * A region, with its keys in hex and its size in MiB. The server has a writer of its own for
     * it, {@code RegionJson}, because a list may have millions.
     *
     * @param samePlacement how many regions this one stands for, with the parameter {@code
     *     distinct}. It then has only its id and its peers
     */
    @Doc("Also has written_keys, read_keys and buckets.")
    public record RegionInfo(
            @Unsigned long id,
            @Nullable String startKey,
            @Nullable String endKey,
            @Nullable RegionEpoch epoch,
            @Omitted List<RegionPeer> peers,
            @Nullable RegionPeer leader,
            @Omitted List<DownPeer> downPeers,
            @Omitted List<RegionPeer> pendingPeers,
            @Nullable Long cpuUsage,
            @Nullable Long writtenBytes,
            @Nullable Long readBytes,
            @Nullable Long approximateSize,
            @Nullable Long approximateKeys,
            @Omitted long samePlacement) {
        public RegionInfo {
            if (samePlacement == 0) {
                require(startKey, "start_key");
                require(endKey, "end_key");
                require(approximateSize, "approximate_size");
                require(approximateKeys, "approximate_keys");
                require(writtenBytes, "written_bytes");
                require(readBytes, "read_bytes");
                require(cpuUsage, "cpu_usage");
            }
        }

        private static void require(Object value, String field) {
            if (value == null) {
                throw InvalidJsonException.missing(field);
            }
        }

        /** Returns the region in the scheduler's type. */
        public Region region() {
            Region.Builder region =
                    Region.builder(id)
                            .span(
                                    startKey == null
                                            ? KeySpan.ALL
                                            : new KeySpan(
                                                    key("start_key", startKey),
                                                    key("end_key", endKey)));
            List<Peer> all = new ArrayList<>(peers.size());
            peers.forEach(peer -> all.add(peer.peer()));
            region.peers(all)
                    .leader(
                            leader == null || leader.id == 0 && leader.storeId == 0
                                    ? null
                                    : leader.peer());
            pendingPeers.forEach(peer -> region.pending(peer.peer()));
            downPeers.forEach(down -> region.down(down.peer.peer(), down.downSeconds));
            RegionFlow flow =
                    samePlacement == 0
                            ? new RegionFlow(
                                    approximateSize,
                                    approximateKeys,
                                    writtenBytes,
                                    0,
                                    readBytes,
                                    0,
                                    0,
                                    cpuUsage,
                                    0)
                            : new RegionFlow(
                                    approximateSize == null ? 0 : approximateSize,
                                    0,
                                    0,
                                    0,
                                    0,
                                    0,
                                    0,
                                    0,
                                    0);
            return region.epoch(
                            epoch == null
                                    ? new Epoch(0, 0)
                                    : new Epoch(epoch.version, epoch.confVer))
                    .flow(flow)
                    .build();
        }
    }

    /** The counters of a region's changes of peers, and of its splits and merges. */
    public record RegionEpoch(@Omitted long confVer, @Omitted long version) {}

    /**
     * A peer of a region. The leader of a region that has none has no ids.
     *
     * @param role a value of {@code metapb.PeerRole}
     */
    @Doc("Also has role_name.")
    public record RegionPeer(
            @Omitted @Unsigned long id,
            @Omitted @Unsigned long storeId,
            @Omitted int role,
            @Omitted boolean isLearner,
            @Omitted boolean isWitness) {
        private static final List<PeerRole> ROLES = List.of(PeerRole.values());

        Peer peer() {
            if (role < 0 || role >= ROLES.size()) {
                throw InvalidJsonException.mistyped("role", Integer.toString(role), "a peer role");
            }
            return new Peer(id, storeId, isLearner ? PeerRole.LEARNER : ROLES.get(role), isWitness);
        }
    }

    /** A peer that its leader has not heard from. */
    public record DownPeer(RegionPeer peer, @Omitted long downSeconds) {}

    private static Bytes key(String field, String hex) {
        try {
            return Bytes.wrap(HexFormat.of().parseHex(hex));
        } catch (IllegalArgumentException e) {
            throw InvalidJsonException.mistyped(field, ApiJson.write(hex), "a key in hex");
        }
    }
}
