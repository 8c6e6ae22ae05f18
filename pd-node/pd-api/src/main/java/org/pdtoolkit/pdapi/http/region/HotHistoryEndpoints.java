package org.pdtoolkit.pdapi.http.region;

import java.math.BigInteger;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.pdtoolkit.api.ApiJson;
import org.pdtoolkit.api.HistoryApi;
import org.pdtoolkit.cluster.history.Coverage;
import org.pdtoolkit.cluster.region.HotRegionEntry;
import org.pdtoolkit.cluster.region.HotRegionJson;
import org.pdtoolkit.cluster.region.HotRegionStorage;
import org.pdtoolkit.net.port.HttpCall;
import org.pdtoolkit.net.port.HttpField;
import org.pdtoolkit.net.port.HttpReply;
import org.pdtoolkit.net.rest.BadRequestException;
import org.pdtoolkit.net.rest.HttpEndpoints;
import org.pdtoolkit.net.rest.HttpResponses;
import org.pdtoolkit.net.rest.JsonBody;
import org.pdtoolkit.net.rest.Router;
import org.pdtoolkit.net.work.BackgroundPool;
import org.pdtoolkit.pdapi.http.ClusterRoutes;
import org.pdtoolkit.pdapi.http.V2Api;
import org.pdtoolkit.placement.PdCluster;

/**
 * The endpoint for the hot region history. As in PD, the query is the body of a GET request, and a
 * follower forwards it to the leader unless it has the header {@code PD-Allow-follower-handle}.
 * With {@code with_coverage}, which PD ignores, the response also has the periods and gaps.
 */
public final class HotHistoryEndpoints implements HttpEndpoints {
    private static final String REQUEST = "HistoryHotRegionsRequest";
    private static final String FLAG = "[]bool";

    private final PdCluster cluster;
    private final HotRegionStorage history;
    private final BackgroundPool queries;
    private final LongSupplier wallMillis;

    public HotHistoryEndpoints(
            PdCluster cluster,
            HotRegionStorage history,
            BackgroundPool queries,
            LongSupplier wallMillis) {
        this.queries = queries;
        this.wallMillis = wallMillis;
        this.cluster = cluster;
        this.history = history;
    }

    @Override
    public void addTo(Router router) {
        new ClusterRoutes(router, cluster).addUnchecked(HistoryApi.HOT_REGIONS, this::find);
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
            return V2Api.done(ClusterRoutes.failed(e, 400));
        }
        long since = time(body, "start_time");
        long until = time(body, "end_time");
        boolean withCoverage = Boolean.TRUE.equals(body.get("with_coverage"));
        return queries.submit(() -> reply(new Entries(since, until, wanted), withCoverage));
    }

    /** Returns one page in PD's indented form, and streams a longer result. */
    private HttpReply reply(Entries entries, boolean withCoverage) {
        HotRegionStorage.Page first = entries.page;
        Coverage coverage = withCoverage ? first.coverage() : null;
        if (first.next().isEmpty()) {
            List<HistoryApi.HotRow> rows =
                    first.entries().stream().map(HotRegionJson::toRow).toList();
            return HttpResponses.ok(response(coverage, rows.isEmpty() ? null : rows));
        }
        String empty = ApiJson.write(response(coverage, List.of()));
        return HttpReply.streamed(
                200,
                List.of(new HttpField("Content-Type", "application/json; charset=UTF-8")),
                new JsonListPublisher<>(
                        empty.substring(0, empty.lastIndexOf(']')),
                        entries,
                        (json, entry) -> ApiJson.write(HotRegionJson.toRow(entry), json),
                        queries.executor()));
    }

    private HistoryApi.HotHistory response(Coverage coverage, List<HistoryApi.HotRow> rows) {
        return coverage == null
                ? new HistoryApi.HotHistory(0, null, null, rows)
                : new HistoryApi.HotHistory(
                        wallMillis.getAsLong(), coverage.apiPeriods(), coverage.apiGaps(), rows);
    }

    /** Iterates over the result with one page in memory. Blocks on the disk. */
    private final class Entries implements Iterator<HotRegionEntry> {
        private final long until;
        private final Predicate<HotRegionEntry> wanted;
        private HotRegionStorage.Page page;
        private int index;

        Entries(long since, long until, Predicate<HotRegionEntry> wanted) {
            this.until = until;
            this.wanted = wanted;
            page = history.find(since, until, wanted);
        }

        @Override
        public boolean hasNext() {
            while (index == page.entries().size() && page.next().isPresent()) {
                page = history.find(page.next().getAsLong(), until, wanted);
                index = 0;
            }
            return index < page.entries().size();
        }

        @Override
        public HotRegionEntry next() {
            if (!hasNext()) {
                throw new NoSuchElementException();
            }
            return page.entries().get(index++);
        }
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
