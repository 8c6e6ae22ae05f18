package org.pdtoolkit.tests.bench.soak;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntPredicate;
import java.util.function.IntToDoubleFunction;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pdtoolkit.tests.bench.soak.Trend.Verdict;

class ResourceReportTest {
    private static final int HOUR = 120;
    private static final IntPredicate SOMETIMES = i -> i % 5 < 2;

    /** Returns samples of pd1 in which every measure but one is constant. */
    private static List<Sample> samples(
            int count, Measure measure, IntPredicate leads, IntToDoubleFunction value) {
        List<Sample> samples = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            Map<Measure, Double> values = new EnumMap<>(Measure.class);
            for (Measure other : Measure.values()) {
                values.put(other, other == measure ? value.applyAsDouble(i) : 20);
            }
            samples.add(new Sample(30L * i, "pd1", 1, leads.test(i), values));
        }
        return samples;
    }

    private static Verdict heap(int count, IntPredicate leads, IntToDoubleFunction value) {
        return Trend.of(
                        samples(count, Measure.NET_HEAP_MIB, leads, value),
                        Measure.NET_HEAP_MIB,
                        200)
                .verdict();
    }

    @ParameterizedTest
    @CsvSource({
        "NET_HEAP_MIB, 0.1",
        "HEAP_MIB, 2",
        "FILE_DESCRIPTORS, 0.2",
        "THREADS, 0.2",
        "METRIC_SERIES, 2",
        "DATA_MIB, 1",
        "RESIDENT_MIB, 8"
    })
    void aPlantedLeakIsAViolation(Measure measure, double perSample) {
        List<String> logged = new ArrayList<>();
        ByteArrayOutputStream chart = new ByteArrayOutputStream();
        String json =
                ResourceReport.judge(
                        samples(HOUR, measure, SOMETIMES, i -> 20 + perSample * i),
                        100_000,
                        new Violations(logged::add),
                        new PrintStream(chart, true, StandardCharsets.UTF_8));
        assertEquals(1, logged.size(), logged.toString());
        assertTrue(logged.get(0).startsWith("VIOLATION: " + measure.label() + " of pd1"));
        String verdict = measure.mustBeFlat ? "growing" : "over_limit";
        assertTrue(
                json.contains("\"" + measure.label() + "\":{\"pd1\":{\"verdict\":\"" + verdict),
                json);
        assertTrue(chart.toString(StandardCharsets.UTF_8).contains("# " + verdict));
    }

    @Test
    void aLeakInOneRoleIsFound() {
        assertEquals(
                Verdict.GROWING, heap(HOUR, SOMETIMES, i -> SOMETIMES.test(i) ? 80 + 0.1 * i : 50));
        assertEquals(
                Verdict.GROWING, heap(HOUR, SOMETIMES, i -> SOMETIMES.test(i) ? 80 : 50 + 0.1 * i));
        assertEquals(Verdict.GROWING, heap(HOUR, i -> false, i -> 50 + 0.1 * i));
    }

    @Test
    void warmUpSpikesAndSawtoothAreFlat() {
        assertEquals(Verdict.FLAT, heap(HOUR, SOMETIMES, i -> 20 + 2 * Math.min(i, 25)));
        assertEquals(Verdict.FLAT, heap(HOUR, SOMETIMES, i -> i == HOUR - 1 ? 190 : 50));
        assertEquals(Verdict.FLAT, heap(HOUR, SOMETIMES, i -> 50 + 5 * (i % 6)));
    }

    @Test
    void leadingMoreOftenIsNoGrowth() {
        IntPredicate mostlyLate = i -> (i < 75) == (i % 5 == 0);
        assertEquals(Verdict.FLAT, heap(HOUR, mostlyLate, i -> mostlyLate.test(i) ? 90 : 50));
    }

    @Test
    void aRestartedMemberHasOnlyItsLimit() {
        List<Sample> samples = samples(HOUR, Measure.NET_HEAP_MIB, SOMETIMES, i -> 50 + i);
        samples.set(0, new Sample(0, "pd1", 2, false, samples.get(0).values()));
        assertEquals(Verdict.BOUNDED, Trend.of(samples, Measure.NET_HEAP_MIB, 200).verdict());
        assertEquals(Verdict.OVER_LIMIT, Trend.of(samples, Measure.NET_HEAP_MIB, 100).verdict());
    }

    @Test
    void aShortRunIsNeverCalledFlatButHasItsLimit() {
        assertEquals(Verdict.BOUNDED, heap(6, SOMETIMES, i -> 50));
        assertEquals(Verdict.OVER_LIMIT, heap(6, SOMETIMES, i -> i == 0 ? 201 : 50));
    }
}
