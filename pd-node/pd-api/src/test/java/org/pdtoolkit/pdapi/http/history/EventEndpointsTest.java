package org.pdtoolkit.pdapi.http.history;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.cluster.history.EventKind;
import org.pdtoolkit.cluster.history.HistoryEvent;
import org.pdtoolkit.cluster.history.MemoryHistory;
import org.pdtoolkit.net.port.HttpCall;
import org.pdtoolkit.net.port.HttpReply;
import org.pdtoolkit.net.rest.Router;
import org.pdtoolkit.net.work.BackgroundPool;
import org.pdtoolkit.wire.JsonTree;

class EventEndpointsTest {
    private final Router router = new Router();
    @AutoClose private final BackgroundPool queries = new BackgroundPool("history-read", 1, 4);

    @BeforeEach
    void recordEvents() {
        MemoryHistory history = new MemoryHistory(() -> 40);
        history.record(event(10, EventKind.SPLIT, "first", 2, "", "b"));
        history.record(event(20, EventKind.QUORUM, "second", 3, "b", "d"));
        history.record(event(30, EventKind.OPERATOR, "third", -1, "d", ""));
        new EventEndpoints("pd1", history, queries, () -> 40).addTo(router);
    }

    /** Returns an event of the region {@code id} on the store {@code time}. */
    private static HistoryEvent event(
            long time, EventKind kind, String text, long id, String start, String end) {
        HistoryEvent.Range range = new HistoryEvent.Range(id, Bytes.utf8(start), Bytes.utf8(end));
        return new HistoryEvent(
                time, kind, text, List.of(id), List.of(time), List.of(range), Map.of(), 0);
    }

    private HttpReply send(String query) {
        HttpCall call =
                new HttpCall(
                        "GET",
                        "/pd/api/v1/history/events?" + query,
                        List.of(),
                        new byte[0],
                        new InetSocketAddress(0),
                        new CompletableFuture<>());
        return router.route(call, call.rawPath()).toCompletableFuture().join();
    }

    private Map<?, ?> get(String query) {
        HttpReply reply = send(query);
        assertEquals(200, reply.status());
        return (Map<?, ?>) JsonTree.parse(Bytes.wrap(reply.body()));
    }

    private static List<String> texts(Map<?, ?> page) {
        return ((List<?>) page.get("events"))
                .stream().map(event -> (String) ((Map<?, ?>) event).get("text")).toList();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    kind=&key=                      | first second third
                    since=20&until=30               | second third
                    order=desc&limit=2              | third second
                    limit=9999999999                | first second third
                    kind=split,operator             | first third
                    store_id=10&store_id=20         | first second
                    region_id=18446744073709551615  | third
                    key=62                          | second
                    key=ff                          | third
                    start_key=61&end_key=64         | first second
                    kind=split&region_id=3          | ''
                    """)
    void selectsEvents(String query, String expected) {
        assertEquals(expected, String.join(" ", texts(get(query))));
    }

    @Test
    void pagesEndWithAnEmptyCursor() {
        List<String> found = new ArrayList<>();
        Object next = "";
        for (int pages = 0; pages < 3; pages++) {
            Map<?, ?> page = get("limit=1&after=" + next);
            found.addAll(texts(page));
            next = page.get("next");
        }
        assertEquals(List.of("first", "second", "third"), found);
        assertEquals("", next);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "since=2h",
                "until=-1",
                "kind=splits",
                "region_id=-1",
                "store_id=1,",
                "key=6",
                "start_key=zz",
                "order=up",
                "limit=0",
                "after=1_2"
            })
    void anInvalidParameterIsNamed(String query) {
        HttpReply reply = send(query);
        String message = new String(reply.body(), StandardCharsets.UTF_8);
        assertEquals(400, reply.status());
        assertTrue(message.contains("invalid " + query.split("=", 2)[0] + " '"), message);
    }
}
