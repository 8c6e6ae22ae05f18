package org.pdtoolkit.tests.report;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TestReportTest {
    @TempDir Path root;

    @Test
    void summarizesAllPartsAndModules() throws IOException {
        write("pdctl", "unit", "ATest", "1.5", "<testcase name='a'/><testcase name='b'/>");
        write(
                "pdctl",
                "integration",
                "ATest",
                "1,200.0",
                """
                <testcase name='c'><skipped><![CDATA[org.opentest4j.TestAbortedException:
                Assumption failed: tmux is not installed
                    at ATest.c]]></skipped></testcase>
                <testcase name='d'><skipped message='disabled here'/></testcase>
                """);
        write(
                "pd-node/kv",
                "unit",
                "BTest",
                "3",
                """
                <testcase name='e'><failure>expected: &lt;1&gt;

                at BTest.e</failure></testcase>
                <testcase name='f'><error>boom</error></testcase>
                """);
        write("pd-node/kv", "unit", "CTest", "0", "");
        Files.writeString(
                root.resolve("pdctl/target/surefire-reports/unit/org.example.ATest.cpu"), "2.5");
        Files.writeString(
                root.resolve("pdctl/target/surefire-reports/integration/org.example.ATest.cpu"),
                "1.0");

        assertEquals(
                """

                Time per module (sum of its test classes):
                   1201.5 s     3.5 s CPU      4 tests  pdctl
                      3.0 s                    3 tests  pd-node/kv

                Slowest classes:
                   1200.0 s     1.0 s CPU      2 tests  pdctl ATest
                      3.0 s                    2 tests  pd-node/kv BTest
                      1.5 s     2.5 s CPU      2 tests  pdctl ATest
                      0.0 s                    1 tests  pd-node/kv CTest

                Classes with the most CPU time:
                      1.5 s     2.5 s CPU      2 tests  pdctl ATest
                   1200.0 s     1.0 s CPU      2 tests  pdctl ATest

                Skipped:
                  pd-node/kv CTest: no test of this class ran (1)
                  pdctl ATest: disabled here (1)
                  pdctl ATest: tmux is not installed (1)

                Left out:
                  the guides

                Failures:
                  pd-node/kv BTest#e
                    expected: <1>
                    at BTest.e
                  pd-node/kv BTest#f
                    boom

                Failed:
                  pd-node/kv BTest#e
                  pd-node/kv BTest#f

                2 passed, 2 failed, 3 skipped
                """,
                report().render(List.of("the guides")));
    }

    @Test
    void aReportThatIsCutOffCountsAsAFailure() throws IOException {
        write("pdctl", "unit", "ATest", "1", "<testcase name='a'");

        assertEquals(1, report().failures().size());
        assertTrue(report().failures().get(0).startsWith("pdctl ATest: cannot read "));
    }

    private TestReport report() throws IOException {
        return new TestReport(root, TestReport.find(root));
    }

    private void write(String module, String part, String name, String time, String cases)
            throws IOException {
        Path folder = root.resolve(module + "/target/surefire-reports/" + part);
        Files.writeString(
                Files.createDirectories(folder).resolve("TEST-org.example." + name + ".xml"),
                "<testsuite time='" + time + "'>" + cases + "</testsuite>");
    }
}
