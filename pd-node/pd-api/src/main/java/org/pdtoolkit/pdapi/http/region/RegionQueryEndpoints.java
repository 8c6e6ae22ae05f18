package org.pdtoolkit.pdapi.http.region;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import org.pdtoolkit.api.RegionApi;
import org.pdtoolkit.cluster.region.RegionStatistics;
import org.pdtoolkit.net.port.HttpCall;
import org.pdtoolkit.net.port.HttpReply;
import org.pdtoolkit.net.rest.GoNumbers;
import org.pdtoolkit.net.rest.HttpEndpoints;
import org.pdtoolkit.net.rest.Query;
import org.pdtoolkit.net.rest.RawQuery;
import org.pdtoolkit.net.rest.Router;
import org.pdtoolkit.net.work.BackgroundPool;
import org.pdtoolkit.pdapi.http.ClusterRoutes;
import org.pdtoolkit.schedule.query.CountFilter;
import org.pdtoolkit.schedule.query.RegionFilter;
import org.pdtoolkit.schedule.query.RegionMeasure;
import org.pdtoolkit.schedule.query.RegionQuery;
import org.pdtoolkit.schedule.region.KeySpan;
import org.pdtoolkit.wire.ApiException;
import org.pdtoolkit.wire.RequestErrors;

/** The endpoint that applies the filters, the order and the limit of {@code pdctl region}. */
public final class RegionQueryEndpoints implements HttpEndpoints {
    private final BooleanSupplier known;
    private final RegionStatistics statistics;
    private final BackgroundPool readers;

    /**
     * Creates the endpoint.
     *
     * @param known returns whether this member has all regions
     * @param readers the thread pool on which the scans run
     */
    public RegionQueryEndpoints(
            BooleanSupplier known, RegionStatistics statistics, BackgroundPool readers) {
        this.known = known;
        this.statistics = statistics;
        this.readers = readers;
    }

    @Override
    public void addTo(Router router) {
        new ClusterRoutes(router, known).add(RegionApi.QUERY, this::query);
    }

    private CompletionStage<HttpReply> query(HttpCall call, List<String> variables) {
        KeySpan span =
                new KeySpan(RawQuery.first(call, "start_key"), RawQuery.first(call, "end_key"));
        RegionMeasure order = order(call);
        int limit = RegionEndpoints.limit(call, RegionEndpoints.LIMIT);
        if (limit <= 0) {
            throw invalid("limit", Query.first(call, "limit"), "a positive number");
        }
        return statistics
                .query(filter(call), Query.isOn(call, "reports_due"))
                .thenCompose(query -> readers.submit(() -> reply(query, span, order, limit)));
    }

    private HttpReply reply(RegionQuery query, KeySpan span, RegionMeasure order, int limit) {
        return RegionListPublisher.reply(
                order == null ? query.first(span, limit) : query.largest(span, order, limit),
                readers.executor());
    }

    private static RegionMeasure order(HttpCall call) {
        String word = Query.first(call, "sort");
        RegionMeasure order = RegionMeasure.ofWord(word);
        if (order == null && !word.isEmpty()) {
            throw invalid("sort", word, String.join(", ", RegionMeasure.words()));
        }
        return order;
    }

    private static RegionFilter filter(HttpCall call) {
        Set<String> checks = values(call, "check");
        for (String check : checks) {
            if (!RegionFilter.CHECKS.contains(check)) {
                throw invalid("check", check, String.join(", ", RegionFilter.CHECKS));
            }
        }
        return new RegionFilter(
                ids(call, "store"),
                ids(call, "not_store"),
                ids(call, "leader"),
                count(call, "peers"),
                count(call, "voters"),
                bytes(call, "min_bytes", 0),
                bytes(call, "max_bytes", Long.MAX_VALUE),
                checks);
    }

    private static CountFilter count(HttpCall call, String name) {
        String text = Query.first(call, name);
        return text.isEmpty()
                ? CountFilter.ANY
                : CountFilter.parse(text)
                        .orElseThrow(() -> invalid(name, text, CountFilter.EXPECTED));
    }

    /** Returns the values of a parameter that may be repeated, or be a list with commas. */
    private static Set<String> values(HttpCall call, String name) {
        Set<String> values = new HashSet<>();
        Query.values(call, name).forEach(list -> values.addAll(List.of(list.split(",", -1))));
        return values;
    }

    private static Set<Long> ids(HttpCall call, String name) {
        Set<Long> ids = new HashSet<>();
        values(call, name).forEach(id -> ids.add(GoNumbers.parseId(id)));
        return ids;
    }

    private static long bytes(HttpCall call, String name, long absent) {
        String text = Query.first(call, name);
        return text.isEmpty() ? absent : GoNumbers.parseLong(text);
    }

    private static ApiException invalid(String name, String value, String expected) {
        return new ApiException(RequestErrors.INVALID_PARAMETER, name, value, expected);
    }
}
