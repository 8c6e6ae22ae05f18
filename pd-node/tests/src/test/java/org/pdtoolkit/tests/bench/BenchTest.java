package org.pdtoolkit.tests.bench;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pdtoolkit.tests.bench.report.Statistics;

/** Checks the benchmarks' options, tables and statistics, without starting a server. */
class BenchTest {
    @Test
    void theBenchmarksAcceptTheCommandsOfTheReport() {
        for (ReportBench.Part part : ReportBench.PARTS) {
            for (String command : part.commands()) {
                String programs = " " + String.join("=file ", part.programs()) + "=file";
                assertTrue(
                        Bench.commandLine()
                                .parseArgs((command + programs).split(" "))
                                .hasSubcommand());
            }
        }
    }

    @Test
    void theBenchmarksAcceptTheCommandsOfTheManual() throws IOException {
        List<MatchResult> commands =
                Pattern.compile("(?m)(?:^|`)scripts/bench/(?:run )?((?!NAME|run)[a-z][^`#\\n]*)")
                        .matcher(Files.readString(Path.of("../docs/BENCHMARKS.md")))
                        .results()
                        .toList();
        assertTrue(commands.size() > 5);
        for (MatchResult command : commands) {
            Bench.commandLine().parseArgs(command.group(1).replace(" N ", " 1 ").split(" +"));
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    start --rounds 0                  | expected a positive number, got '0'
                    load --loads nothing              | unknown load 'nothing'
                    cases --only nothing              | no case matches 'nothing'
                    start --pd-server /nonexistent    | /nonexistent not found
                    """)
    void anInvalidOptionIsAUsageError(String command, String message, @TempDir Path directory) {
        StringWriter errors = new StringWriter();
        int code =
                Bench.commandLine()
                        .setErr(new PrintWriter(errors))
                        .execute((command + " --dir " + directory).split(" "));

        assertEquals(2, code);
        assertTrue(errors.toString().contains(message), errors.toString());
        assertEquals(List.of(), List.of(directory.toFile().list()));
    }

    @Test
    void theCasesOfASceneHaveDistinctNames() {
        for (Cases.Scene scene : Cases.SCENES) {
            List<String> names = scene.cases().stream().map(Cases.Case::name).toList();
            assertEquals(names.stream().distinct().toList(), names);
        }
    }

    @Test
    void quantilesInterpolate() {
        List<Double> values = List.of(10.0, 1.0, 4.0, 2.0);

        assertEquals(3, Statistics.median(values));
        assertEquals(5.5, Statistics.quantile(values, 0.75));
        assertEquals(10, Statistics.quantile(values, 1));
        assertEquals(Double.NaN, Statistics.median(List.of()));
    }

    @Test
    void aFailedAttemptOrAnUnfinishedLineIsNoCommit() {
        List<Long> commits =
                SqlCluster.commits("1\t1000\n2\t4000\n2\t4500\n3\t6000\n4\t6050\n5\t61");

        assertEquals(List.of(1_000L, 4_000L, 6_000L, 6_050L), commits);
        assertEquals(3, SqlCluster.longestGap(commits, 0));
        assertEquals(2, SqlCluster.longestGap(commits, 4_000));
    }
}
