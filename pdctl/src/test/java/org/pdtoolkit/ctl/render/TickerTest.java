package org.pdtoolkit.ctl.render;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.pdtoolkit.tests.support.Await;

class TickerTest {
    private final List<Duration> reports = new CopyOnWriteArrayList<>();

    @Test
    void longWorkIsReportedAtEachInterval() {
        Ticker.during(
                Duration.ofMillis(1),
                reports::add,
                () -> {
                    Await.until("two reports", () -> reports.size() >= 2);
                    return null;
                });

        assertEquals(List.of(Duration.ofMillis(1), Duration.ofMillis(2)), reports.subList(0, 2));
    }

    @Test
    void shortWorkIsNotReported() {
        assertEquals("done", Ticker.during(Duration.ofDays(1), reports::add, () -> "done"));
        assertEquals(List.of(), reports);
    }
}
