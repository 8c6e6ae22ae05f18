package org.pdtoolkit.net.observe;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pdtoolkit.net.support.MetricText;

class MetricRegistryTest {
    private final Histogram histogram = new Histogram();
    private final MetricRegistry metrics =
            new MetricRegistry().histogram("disk_seconds", "How long.", histogram);

    @Test
    void bucketsAreCumulativeAndTheLastCountsAll() {
        histogram.record(500_000);
        histogram.record(3_000_000);
        histogram.record(60_000_000_000L);
        List<String> lines = metrics.scrape().lines().toList();
        assertEquals("# TYPE disk_seconds histogram", lines.get(1));
        assertEquals("disk_seconds_bucket{le=\"0.001\"} 1", lines.get(2));
        assertEquals("disk_seconds_bucket{le=\"0.002\"} 1", lines.get(3));
        assertEquals("disk_seconds_bucket{le=\"0.004\"} 2", lines.get(4));
        assertEquals("disk_seconds_bucket{le=\"8.192\"} 2", lines.get(15));
        assertEquals("disk_seconds_bucket{le=\"+Inf\"} 3", lines.get(16));
        assertEquals("disk_seconds_sum 60.0035", lines.get(17));
        assertEquals("disk_seconds_count 3", lines.get(18));
    }

    @ParameterizedTest
    @CsvSource(
            useHeadersInDisplayName = true,
            delimiter = '|',
            textBlock =
                    """
                    NANOS         | BOUND
                    -1            | 0.001
                    0             | 0.001
                    1_000_000     | 0.001
                    1_000_001     | 0.002
                    2_000_000     | 0.002
                    2_000_001     | 0.004
                    4_000_000     | 0.004
                    8_192_000_000 | 8.192
                    8_192_000_001 | +Inf
                    """)
    void aDurationIsInTheFirstBucketWhoseBoundItDoesNotPass(String nanos, String bound) {
        histogram.record(Long.parseLong(nanos.replace("_", "")));
        String first =
                metrics.scrape()
                        .lines()
                        .filter(line -> line.contains("_bucket") && line.endsWith(" 1"))
                        .findFirst()
                        .orElseThrow();
        assertTrue(first.contains("le=\"" + bound + "\""), first);
    }

    @Test
    void aNameBelongsToOneHistogram() {
        assertThrows(
                IllegalArgumentException.class,
                () -> metrics.histogram("disk_seconds", "Again.", new Histogram()));
    }

    @Test
    void labelSetsMayChangeBetweenScrapes() {
        Counters calls = new Counters("method", "code");
        Histograms sizes = new Histograms(() -> Histogram.ofSizes(3), "method");
        AtomicReference<MetricSamples> readings = new AtomicReference<>(MetricSamples.NONE);
        metrics.counters("calls", "Calls.", calls)
                .histograms("sizes", "Sizes.", sizes)
                .gauges("depth", "Depth.", readings::get);
        assertFalse(metrics.scrape().contains("calls"), "nothing has been counted");
        calls.of("get", "a \"b\" \\ c\n").increment();
        sizes.of("get").record(3);
        MetricSamples now = new MetricSamples();
        now.put("depth", Map.of("queue", "one"), 0.5);
        readings.set(now);
        Map<String, Double> figures = MetricText.read(metrics.scrape());
        assertEquals(1, figures.get("calls{method=\"get\",code=\"a \\\"b\\\" \\\\ c\\n\"}"));
        assertEquals(0, figures.get("sizes_bucket{method=\"get\",le=\"2\"}"));
        assertEquals(1, figures.get("sizes_bucket{method=\"get\",le=\"4\"}"));
        assertEquals(3, figures.get("sizes_sum{method=\"get\"}"));
        assertEquals(0.5, figures.get("depth{queue=\"one\"}"));
        readings.set(MetricSamples.NONE);
        assertFalse(metrics.scrape().contains("depth"));
    }
}
