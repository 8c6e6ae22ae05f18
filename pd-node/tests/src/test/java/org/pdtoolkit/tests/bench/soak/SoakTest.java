package org.pdtoolkit.tests.bench.soak;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.pdtoolkit.tests.support.Elections;

/** Runs two minutes of {@code scripts/bench/soak}, with elections that a busy machine allows. */
@Tag("long")
class SoakTest {
    @Test
    void twoMinutesOfLoadAndFaultsViolateNothing(
            @TempDir(cleanup = CleanupMode.ON_SUCCESS) Path directory) throws Exception {
        SoakRun.Options options =
                new SoakRun.Options(
                        Path.of("../../scripts/pd-node"),
                        "mixed",
                        false,
                        2_000,
                        Duration.ofMinutes(2),
                        Duration.ofSeconds(15),
                        Long.getLong("soak.seed", 1),
                        directory,
                        Elections.SLOW);
        Thread.UncaughtExceptionHandler handler = Thread.getDefaultUncaughtExceptionHandler();
        try (SoakRun run = new SoakRun(options)) {
            assertEquals(List.of(), run.run(), "the logs are in " + directory);
            run.clientCounts().forEach((name, count) -> assertTrue(count > 0, name));
        } finally {
            Thread.setDefaultUncaughtExceptionHandler(handler);
        }
    }
}
