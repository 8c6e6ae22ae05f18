package org.pdtoolkit.ctl.command.migrate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.pdtoolkit.ctl.cli.CheckReport;
import org.pdtoolkit.ctl.client.Json;

/**
 * Runs pdctl's part of a move on the responses that {@code MigrateGuideTest} has saved. A sample's
 * lines are a release's default configuration, and the cluster's record before the move, after it,
 * and after the way back.
 */
class ReleaseSamplesTest {
    static List<Path> samples() throws IOException {
        try (Stream<Path> files = Files.list(Path.of("src/test/testdata/releases"))) {
            return files.sorted().toList();
        }
    }

    private static long differences(String before, String after) {
        Map<String, Object> now = new LinkedHashMap<>();
        ((Map<?, ?>) Json.parse(after)).forEach((name, value) -> now.put(name.toString(), value));
        return new RecordComparison(Json.parse(before), now, "")
                .run()
                .count(CheckReport.Verdict.FAILED);
    }

    @ParameterizedTest
    @MethodSource("samples")
    void bothMovesPassVerification(Path sample) throws IOException {
        List<String> lines = Files.readAllLines(sample);
        assertEquals(0, differences(lines.get(1), lines.get(2)));
        assertEquals(0, differences(lines.get(2), lines.get(3)));
        assertEquals(
                1,
                differences(
                        lines.get(1)
                                .replace("witness-interval\": \"1h", "witness-interval\": \"2h"),
                        lines.get(2)));
    }

    @ParameterizedTest
    @MethodSource("samples")
    void timeoutsAndLimitsAreCarriedOrNamed(Path sample) throws IOException {
        String defaults = Files.readAllLines(sample).get(0);
        String config =
                defaults.replaceFirst("(?i)(election-?interval\": )\"3s\"", "$1\"10s\"")
                        .replaceFirst("(?i)(prevote\": )true", "$1false");
        MemberSettings settings = new MemberSettings(Json.parse(config), Json.parse(defaults));
        assertEquals(
                List.of("tick-interval", "election-interval", "enable-prevote"),
                settings.changed());
        assertEquals("10s", settings.get("election-interval"));
        assertTrue(
                settings.changingDefaults(false)
                        .contains("max-request-bytes from 157286400 to 1572864"));
        assertTrue(settings.changingDefaults(true).contains("tick-interval from 500ms to 100ms"));
    }

    @Test
    void theGcWorkerCountsOnlyAsFarAsTheServicesLetItGo() {
        assertEquals(0, differences(safePoints(90), safePoints(80)));
        assertEquals(1, differences(safePoints(90), safePoints(79)));
    }

    private static String safePoints(long worker) {
        String point = "\"service %s\":{\"safe_point\":%d,\"expired_at\":9223372036854775807}";
        return ("{\"cluster id\":1,\"timestamp\":%d,\"id\":%<d,"
                        + "\"settings\":{},\"safe points\":{"
                        + point
                        + ","
                        + point
                        + "}}")
                .formatted(100 - worker, "cdc", 80, "gc_worker", worker);
    }
}
