package org.pdtoolkit.tests.http;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Requests that were recorded with PD. What is answered otherwise on purpose stands in {@code
 * docs/http-deviations.txt}.
 *
 * <p>Only sessions that change nothing run here, since they share one node; the program in the
 * folder runs the others too.
 */
class PdGoldenTest {
    private static final List<String> SHARED =
            List.of(
                    "basics",
                    "store-read",
                    "region-read",
                    "hot-read",
                    "config-read",
                    "scheduler-read",
                    "misc-read");
    private static final int PASSED_MIN = 290;
    private static final int MINUTES_MAX = 5;

    @TempDir Path directory;

    @Test
    void everyRequestIsAnsweredAsByTheOriginal() throws Exception {
        new PdJudge(directory)
                .replay(SHARED, List.of(), List.of("http-deviations.txt"), PASSED_MIN, MINUTES_MAX);
    }
}
