package org.pdtoolkit.pdapi.http.history;

import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletionStage;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.pdtoolkit.api.HistoryApi;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.cluster.history.EventFilter;
import org.pdtoolkit.cluster.history.EventKind;
import org.pdtoolkit.cluster.history.EventQuery;
import org.pdtoolkit.cluster.history.History;
import org.pdtoolkit.cluster.history.HistoryEvent;
import org.pdtoolkit.net.port.HttpCall;
import org.pdtoolkit.net.port.HttpReply;
import org.pdtoolkit.net.rest.HttpEndpoints;
import org.pdtoolkit.net.rest.HttpResponses;
import org.pdtoolkit.net.rest.Router;
import org.pdtoolkit.net.work.BackgroundPool;
import org.pdtoolkit.pdapi.http.ClusterRoutes;

/**
 * Serves {@code GET /pd/api/v1/history/events}: the events that this member recorded while it was
 * the PD leader. It needs neither a leader nor a quorum.
 *
 * <p>All parameters are optional, and an event must match all that are given. A summary matches
 * every region, store and key.
 *
 * <pre>
 * since, until          inclusive Unix milliseconds
 * kind                  comma-separated; see EventKind
 * store_id, region_id   comma-separated; any of them
 * key                   hex; one of the event's ranges contains it
 * start_key, end_key    hex; one of the event's ranges overlaps this range
 * order                 asc (default) or desc, by time
 * limit                 events per page: 1,000 by default, at most 10,000
 * replicated            true adds the replicated events that this member's files lack
 * after                 the "next" of the previous page, with the same other parameters
 *
 * {"member": "pd1", "now": 1700000009000,
 *  "events": [{"time": 1700000001000, "member": "pd1", "kind": "split", "text": "...",
 *              "count": 0, "region_ids": [2, 8], "store_ids": [1],
 *              "fields": {"name": "value"},
 *              "ranges": [{"region_id": 2, "start_key": "7480", "end_key": ""}]}],
 *  "next": "",
 *  "periods": [{"since": 1700000000000, "until": 1700000009000}],
 *  "gaps": [{"since": 1700000002000, "until": 1700000003000,
 *            "stream": "region-events", "cause": "disk-full", "records": 12}]}
 * </pre>
 *
 * <p>Keys are upper-case hex. {@code count} is above 0 only in a summary. {@code next} is empty on
 * the last page; an earlier page may hold fewer events than the limit. {@code periods} and {@code
 * gaps} are those that overlap the whole requested range, and are not clipped to it. The current
 * period ends at about {@code now}, this member's clock.
 */
public final class EventEndpoints implements HttpEndpoints {
    private static final int LIMIT_DEFAULT = 1_000;
    private static final int LIMIT_MAX = 10_000;
    private static final HexFormat HEX = HexFormat.of().withUpperCase();
    private static final String KEY = "a key in hex";
    private static final String KINDS =
            Stream.of(EventKind.values()).map(EventKind::label).collect(Collectors.joining(", "));

    private final String member;
    private final History history;
    private final BackgroundPool queries;
    private final LongSupplier wallMillis;

    public EventEndpoints(
            String member, History history, BackgroundPool queries, LongSupplier wallMillis) {
        this.member = member;
        this.history = history;
        this.queries = queries;
        this.wallMillis = wallMillis;
    }

    @Override
    public void addTo(Router router) {
        new ClusterRoutes(router, () -> true).addUnchecked(HistoryApi.EVENTS, this::events);
    }

    private CompletionStage<HttpReply> events(HttpCall call, List<String> variables) {
        HistoryParameters given = new HistoryParameters(call);
        EventFilter filter =
                new EventFilter(
                        given.values("kind", "one of " + KINDS, EventEndpoints::kind),
                        given.values("region_id", "a region id", Long::parseUnsignedLong),
                        given.values("store_id", "a store id", Long::parseUnsignedLong),
                        keys(given));
        EventQuery query =
                new EventQuery(
                        given.since(),
                        given.until(),
                        filter,
                        given.value("order", "asc or desc", EventEndpoints::isDescending, false),
                        given.value(
                                "limit", "a positive number", EventEndpoints::limit, LIMIT_DEFAULT),
                        given.value(
                                "after", "the 'next' of a page", EventQuery.Cursor::parse, null));
        boolean replicated =
                given.value("replicated", "true or false", EventEndpoints::isTrue, false);
        return queries.submit(() -> {
            EventQuery.Page page =
                    query.run(history, replicated ? history.replicated() : List.of());
            return HttpResponses.ok(response(page));
        });
    }

    private static EventKind kind(String text) {
        return EventKind.valueOf(text.toUpperCase(Locale.ROOT));
    }

    private static boolean isDescending(String order) {
        if (!order.equals("asc") && !order.equals("desc")) {
            throw new IllegalArgumentException(order);
        }
        return order.equals("desc");
    }

    private static boolean isTrue(String text) {
        if (!text.equals("true") && !text.equals("false")) {
            throw new IllegalArgumentException(text);
        }
        return text.equals("true");
    }

    private static int limit(String text) {
        long limit = Long.parseLong(text);
        if (limit < 1) {
            throw new IllegalArgumentException(text);
        }
        return (int) Math.min(limit, LIMIT_MAX);
    }

    private static HistoryEvent.Range keys(HistoryParameters given) {
        Bytes key = given.value("key", KEY, EventEndpoints::key, null);
        Bytes start = given.value("start_key", KEY, EventEndpoints::key, Bytes.EMPTY);
        Bytes end = given.value("end_key", KEY, EventEndpoints::key, Bytes.EMPTY);
        if (key != null) {
            return new HistoryEvent.Range(0, key, key.concat(Bytes.wrap(new byte[1])));
        }
        return start.isEmpty() && end.isEmpty() ? null : new HistoryEvent.Range(0, start, end);
    }

    private static Bytes key(String hex) {
        return Bytes.wrap(HEX.parseHex(hex));
    }

    private HistoryApi.EventPage response(EventQuery.Page page) {
        List<HistoryApi.Event> events = new ArrayList<>();
        for (int i = 0; i < page.events().size(); i++) {
            String recorder = page.recorders().get(i);
            events.add(event(recorder.isEmpty() ? member : recorder, page.events().get(i)));
        }
        return new HistoryApi.EventPage(
                member,
                wallMillis.getAsLong(),
                events,
                page.next() == null ? "" : page.next().format(),
                page.coverage().apiPeriods(),
                page.coverage().apiGaps());
    }

    private static HistoryApi.Event event(String recorder, HistoryEvent event) {
        return new HistoryApi.Event(
                event.timeMillis(),
                recorder,
                event.kind().label(),
                event.text(),
                event.count(),
                event.regionIds(),
                event.storeIds(),
                event.ranges().stream()
                        .map(range ->
                                new HistoryApi.EventRange(
                                        range.regionId(),
                                        HEX.formatHex(range.startKey().toArray()),
                                        HEX.formatHex(range.endKey().toArray())))
                        .toList(),
                event.fields());
    }
}
