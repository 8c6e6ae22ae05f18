package org.pdtoolkit.pdapi.http.region;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import org.pdtoolkit.api.RegionApi;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.cluster.keyspace.KeyspaceDirectory;
import org.pdtoolkit.net.port.HttpCall;
import org.pdtoolkit.net.port.HttpReply;
import org.pdtoolkit.net.rest.GoJson;
import org.pdtoolkit.net.rest.GoNumbers;
import org.pdtoolkit.net.rest.HttpEndpoint;
import org.pdtoolkit.net.rest.HttpEndpoints;
import org.pdtoolkit.net.rest.HttpResponses;
import org.pdtoolkit.net.rest.Query;
import org.pdtoolkit.net.rest.RawQuery;
import org.pdtoolkit.net.rest.Router;
import org.pdtoolkit.net.work.BackgroundPool;
import org.pdtoolkit.pdapi.http.ClusterRoutes;
import org.pdtoolkit.placement.PdScheduling;
import org.pdtoolkit.schedule.query.RegionMeasure;
import org.pdtoolkit.schedule.region.KeySpan;
import org.pdtoolkit.schedule.region.Peer;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.region.RegionFlow;
import org.pdtoolkit.schedule.region.RegionReader;
import org.pdtoolkit.wire.ApiException;
import org.pdtoolkit.wire.RequestErrors;

/**
 * Endpoints that look up regions by id, key and store, and list top regions and histograms. Each
 * response is built from one snapshot of the region cache. Full scans run in a background pool.
 */
public final class RegionEndpoints implements HttpEndpoints {
    static final int LIMIT = 16;
    private static final int LIMIT_MAX = 10_240;
    private static final long KEYS_BOUND_MIN = 1_000;

    private final BooleanSupplier known;
    private final PdScheduling cluster;
    private final KeyspaceDirectory keyspaces;
    private final BackgroundPool readers;

    /**
     * Creates the endpoints.
     *
     * @param known returns whether this member has all regions: true on the leader and on a
     *     synchronized follower
     * @param readers the thread pool for long-running reads
     */
    public RegionEndpoints(
            BooleanSupplier known,
            PdScheduling cluster,
            KeyspaceDirectory keyspaces,
            BackgroundPool readers) {
        this.known = known;
        this.cluster = cluster;
        this.keyspaces = keyspaces;
        this.readers = readers;
    }

    @Override
    public void addTo(Router router) {
        ClusterRoutes routes = new ClusterRoutes(router, known);
        routes.add(RegionApi.BY_ID, this::byId)
                .add(RegionApi.BY_KEY, this::byKey)
                .add(RegionApi.REGIONS, (call, v) -> done(all(KeySpan.ALL)))
                .add(RegionApi.SCAN, this::scan)
                .add(RegionApi.COUNT, this::count)
                .add(RegionApi.OF_STORE, this::ofStore)
                .add(RegionApi.OF_KEYSPACE, this::ofKeyspace)
                .add(RegionApi.SIBLINGS, this::siblings)
                .add(RegionApi.HOLES, this::holes)
                .add(RegionApi.SIZE_HISTOGRAM, histogram(1, Region::sizeMib))
                .add(RegionApi.KEYS_HISTOGRAM, histogram(KEYS_BOUND_MIN, Region::keys))
                .add(
                        RegionApi.TOP.at("writequery"),
                        largest(region -> region.flow().writtenQueries()))
                .add(RegionApi.TOP.at("readquery"), largest(RegionEndpoints::readQueries));
        for (RegionMeasure measure : RegionMeasure.values()) {
            routes.add(RegionApi.TOP.at(measure.route()), largest(measure::of));
        }
    }

    private static long readQueries(Region region) {
        RegionFlow flow = region.flow();
        return flow.queries() - flow.writtenQueries();
    }

    private static CompletionStage<HttpReply> done(HttpReply reply) {
        return CompletableFuture.completedFuture(reply);
    }

    private HttpReply all(KeySpan span) {
        return RegionListPublisher.all(cluster.regions(), span, readers.executor());
    }

    private HttpReply listReply(List<Region> regions) {
        return RegionListPublisher.reply(regions, cluster.regions()::published, readers.executor());
    }

    private HttpReply regionReply(Region region) {
        return HttpReply.of(
                200,
                "application/octet-stream",
                GoJson.compact(
                        json -> RegionJson.write(json, cluster.regions().published(region))));
    }

    private static Region requireFound(Region region, Object asked) {
        if (region == null) {
            throw new ApiException(RequestErrors.REGION_NOT_THERE, asked);
        }
        return region;
    }

    /**
     * PD's releases return an empty region for one that does not exist, and TiDB fails a whole
     * query on any other status. PD's HTTP client always names its caller; scripts, pdctl and
     * pd-ctl keep the 404.
     */
    private HttpReply lookupReply(HttpCall call, Region region, Object asked) {
        boolean wantsError = call.field("X-Caller-ID").orElse("").matches("|pd-?ctl.*");
        return regionReply(wantsError ? requireFound(region, asked) : region);
    }

    private CompletionStage<HttpReply> byId(HttpCall call, List<String> variables) {
        long id = GoNumbers.parseId(variables.get(0));
        if (id == 0) {
            // Respond with an empty JSON object, because PD's error value for this case serializes
            // to {}.
            return done(HttpResponses.tree(400, Map.of()));
        }
        return done(lookupReply(call, cluster.regions().get(id), Long.toUnsignedString(id)));
    }

    private CompletionStage<HttpReply> byKey(HttpCall call, List<String> variables) {
        Bytes key = key(call, RawQuery.bytes(lastSegment(call.rawPath())));
        return done(lookupReply(call, cluster.regions().at(key), RegionJson.key(key)));
    }

    private static String lastSegment(String rawPath) {
        return rawPath.substring(rawPath.lastIndexOf('/') + 1);
    }

    /** Decodes a key, which is raw bytes or, with {@code format=hex}, a hex string. */
    private static Bytes key(HttpCall call, Bytes sent) {
        if (!Query.first(call, "format").equals("hex")) {
            return sent;
        }
        return hex(sent.toUtf8());
    }

    static Bytes hex(String text) {
        try {
            return Bytes.wrap(HexFormat.of().parseHex(text));
        } catch (IllegalArgumentException e) {
            throw new ApiException(RequestErrors.BAD_HEX, text);
        }
    }

    /**
     * Returns the {@code limit} parameter, capped at 10,240, or the default if it is absent. 0 or
     * less means no limit.
     */
    static int limit(HttpCall call, int defaultValue) {
        String text = Query.first(call, "limit");
        return text.isEmpty() ? defaultValue : (int) Math.min(GoNumbers.parseLong(text), LIMIT_MAX);
    }

    private CompletionStage<HttpReply> scan(HttpCall call, List<String> variables) {
        KeySpan span =
                new KeySpan(
                        key(call, RawQuery.first(call, "key")),
                        key(call, RawQuery.first(call, "end_key")));
        int limit = limit(call, LIMIT);
        return done(limit <= 0 ? all(span) : listReply(cluster.regions().scan(span, limit)));
    }

    private CompletionStage<HttpReply> count(HttpCall call, List<String> variables) {
        return done(HttpResponses.ok(new RegionApi.RegionCount(cluster.regions().size(), null)));
    }

    private CompletionStage<HttpReply> ofStore(HttpCall call, List<String> variables) {
        long store = GoNumbers.parseLong(variables.get(0));
        if (Query.has(call, "distinct")) {
            RegionReader all = cluster.regions();
            Set<Long> stores = new HashSet<>(Set.of(store));
            Query.values(call, "also").forEach(id -> stores.add(GoNumbers.parseId(id)));
            return readers.submit(
                    () -> DistinctPlacements.reply(all, stores, Query.has(call, "also")));
        }
        String part = Query.first(call, "type");
        Predicate<Region> wanted =
                switch (part) {
                    case "", "all" -> null;
                    case "leader" -> region -> leads(region, store);
                    case "learner" ->
                            region ->
                                    region.peerOn(store) != null
                                            && region.peerOn(store).isLearner();
                    case "pending" -> region -> isPending(region, store);
                    case "witness" ->
                            region ->
                                    region.peerOn(store) != null && region.peerOn(store).witness();
                    default -> throw new ApiException(RequestErrors.REGION_PART, part);
                };
        RegionReader regions = cluster.regions();
        return readers.submit(() ->
                listReply(wanted == null ? allOf(regions, store) : matching(regions, wanted)));
    }

    /**
     * Returns the regions of a store: leaders, then followers, then learners, each in key order.
     */
    private static List<Region> allOf(RegionReader regions, long store) {
        List<Region> found = matching(regions, region -> region.peerOn(store) != null);
        return found.stream().sorted(Comparator.comparingInt(r -> roleOrder(r, store))).toList();
    }

    private static int roleOrder(Region region, long store) {
        return leads(region, store) ? 0 : region.peerOn(store).isLearner() ? 2 : 1;
    }

    /** Lists the regions of a keyspace: the raw KV range first, then the transactional range. */
    private CompletionStage<HttpReply> ofKeyspace(HttpCall call, List<String> variables) {
        long id = GoNumbers.parseId(variables.get(0));
        if (keyspaces.get(id).isEmpty()) {
            throw new ApiException(RequestErrors.KEYSPACE_NOT_THERE);
        }
        int limit = limit(call, LIMIT);
        RegionReader regions = cluster.regions();
        return readers.submit(() -> listReply(ofKeyspace(regions, id, limit)));
    }

    private static List<Region> ofKeyspace(RegionReader regions, long id, int limit) {
        List<Region> found = new ArrayList<>();
        for (KeySpan span : KeyspaceDirectory.spans(id)) {
            if (limit <= 0 || found.size() < limit) {
                found.addAll(regions.scan(span, limit <= 0 ? 0 : limit - found.size()));
            }
        }
        return found;
    }

    private static boolean leads(Region region, long store) {
        return region.leader() != null && region.leader().storeId() == store;
    }

    private static boolean isPending(Region region, long store) {
        Peer peer = region.peerOn(store);
        return peer != null && region.isPending(peer.id());
    }

    /** Returns the matching regions in key order. */
    static List<Region> matching(RegionReader regions, Predicate<Region> wanted) {
        List<Region> found = new ArrayList<>();
        regions.each(region -> {
            if (wanted.test(region)) {
                found.add(region);
            }
        });
        found.sort(Comparator.comparing(Region::startKey));
        return found;
    }

    private CompletionStage<HttpReply> siblings(HttpCall call, List<String> variables) {
        long id = GoNumbers.parseLong(variables.get(0));
        RegionReader regions = cluster.regions();
        Region region = requireFound(regions.get(id), Long.toUnsignedString(id));
        return done(listReply(Arrays.asList(regions.previous(region), regions.next(region))));
    }

    private CompletionStage<HttpReply> holes(HttpCall call, List<String> variables) {
        RegionReader regions = cluster.regions();
        return readers.submit(() ->
                HttpResponses.tree(
                        200,
                        regions.holes().stream()
                                .map(span ->
                                        List.of(
                                                RegionJson.key(span.start()),
                                                RegionJson.key(span.end())))
                                .toList()));
    }

    private HttpEndpoint largest(ToLongFunction<Region> measure) {
        return (call, variables) -> {
            int limit = limit(call, LIMIT);
            RegionReader regions = cluster.regions();
            return readers.submit(
                    () -> listReply(limit <= 0 ? List.of() : regions.largest(measure, limit)));
        };
    }

    /**
     * Returns an endpoint that serves a histogram of {@code measure} over all regions.
     *
     * @param boundMin the minimum width of a histogram bucket
     */
    private HttpEndpoint histogram(long boundMin, ToLongFunction<Region> measure) {
        return (call, variables) -> {
            String text = Query.first(call, "bound");
            long bound = text.isEmpty() ? boundMin : Math.max(boundMin, GoNumbers.parseLong(text));
            RegionReader regions = cluster.regions();
            return readers.submit(() -> HttpResponses.tree(200, columns(regions, measure, bound)));
        };
    }

    private static List<Object> columns(
            RegionReader regions, ToLongFunction<Region> measure, long bound) {
        TreeMap<Long, Long> counts = new TreeMap<>();
        regions.each(region -> counts.merge(measure.applyAsLong(region) / bound, 1L, Long::sum));
        return counts.entrySet().stream()
                .map(column -> {
                    Map<String, Object> json = new LinkedHashMap<>();
                    json.put("start", column.getKey() * bound);
                    json.put("end", (column.getKey() + 1) * bound - 1);
                    json.put("count", column.getValue());
                    return (Object) json;
                })
                .toList();
    }
}
