package org.pdtoolkit.pdapi.http.access;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.pdtoolkit.net.observe.MetricRegistry;
import org.pdtoolkit.net.port.HttpCall;
import org.pdtoolkit.net.port.HttpField;

class RequestTimesTest {
    private final MetricRegistry metrics = new MetricRegistry();
    private final RequestTimes times = new RequestTimes(metrics);

    private void request(String caller, long nowNanos) {
        HttpCall call =
                new HttpCall(
                        "GET",
                        "/pd/api/v1/stores",
                        List.of(new HttpField("X-Caller-ID", caller)),
                        new byte[0],
                        new InetSocketAddress("127.0.0.7", 1),
                        new CompletableFuture<>());
        times.record("GetAllStores", call, nowNanos, nowNanos);
    }

    private List<String> counts() {
        return metrics.scrape().lines().filter(line -> line.contains("_count{")).toList();
    }

    @Test
    void aSeriesNamesTheCallerAndItsAddress() {
        request("a\"b\t", 0);
        assertEquals(
                List.of(
                        "pd_service_audit_handling_seconds_count{service=\"GetAllStores\","
                                + "method=\"HTTP\",caller_id=\"a\\\"b?\",ip=\"127.0.0.7\"} 1"),
                counts());
    }

    @Test
    void theSeriesAreLimitedAndAnIdleOneMakesRoom() {
        for (int i = 0; i < 10 * RequestTimes.SERIES_MAX; i++) {
            request("caller" + i, 0);
        }
        assertEquals(RequestTimes.SERIES_MAX + 1, counts().size());
        assertTrue(metrics.scrape().contains("ip=\"other\"} " + 9 * RequestTimes.SERIES_MAX));

        request("flood", RequestTimes.IDLE_NANOS);
        assertEquals(RequestTimes.SERIES_MAX + 1, counts().size());
        assertTrue(metrics.scrape().contains("caller_id=\"flood\""));
    }
}
