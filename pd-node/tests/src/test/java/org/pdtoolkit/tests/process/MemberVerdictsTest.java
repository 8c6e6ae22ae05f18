package org.pdtoolkit.tests.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pdtoolkit.tests.support.Await;
import org.pdtoolkit.tests.support.ClusterSpec;
import org.pdtoolkit.tests.support.Elections;
import org.pdtoolkit.tools.simulator.StoreSimulator;

/** Tests the verdicts that depend on PD's own members: their zones, and their terms. */
class MemberVerdictsTest {
    @TempDir Path directory;

    @BeforeAll
    static void needsPdctl() {
        Pdctl.assumePackaged();
    }

    @Test
    void aZoneThatHoldsPdsQuorumMustNotStop() {
        ClusterSpec spec =
                ClusterSpec.of(3, directory)
                        .hosted()
                        .flags(Elections.slowWith("--sync-store-config=false"))
                        .flags(name -> name.equals("pd3") ? List.of() : List.of("--zone=z1"));
        try (ProcessCluster cluster = new ProcessCluster(spec)) {
            try (StoreSimulator stores = start(cluster)) {
                Await.until("the stores", stores::hasJoined);
                String other = "store ok-to-stop --no-wait --label zone=z2";
                Pdctl.Output allowed =
                        Await.value("a yes", () -> run(cluster, other), out -> out.exitCode() == 0);
                assertSays(allowed, 0, "publish no zone label: pd3");

                assertSays(
                        run(cluster, "store ok-to-stop --no-wait --label zone=Z1"),
                        7,
                        "not ok to stop pd1, pd2");
                String risk = "PD loses its quorum without zone z1 (pd1, pd2)";
                assertSays(run(cluster, "doctor --check tolerance --strict -o json"), 9, risk);
                assertSays(run(cluster, "top --once -o table"), 0, risk);
            }
        }
    }

    @Test
    void hibernatedRegionsReportWhenTheSameMemberWinsAgain() throws IOException {
        try (ProcessCluster cluster =
                new ProcessCluster(
                        ClusterSpec.of(1, directory).hosted().flags("--sync-store-config=false"))) {
            try (StoreSimulator stores = start(cluster)) {
                Await.until("the stores", stores::hasJoined);
                Files.createFile(directory.resolve("hibernate"));

                Reelection.force(cluster);

                Await.until(
                        "a yes",
                        () -> run(cluster, "store ok-to-stop 1 --no-wait").exitCode() == 0);
            }
        }
    }

    /** Starts stores whose polls, which also make them reconnect, miss a short election. */
    private StoreSimulator start(ProcessCluster cluster) {
        cluster.start();
        cluster.awaitLeader();
        String shape =
                "--stores 3 --regions 6 --zones 3 --heartbeat 2 --region-heartbeat 1 --write-mib 0";
        List<String> arguments = new ArrayList<>(List.of(shape.split(" ", -1)));
        arguments.addAll(
                List.of(
                        "--pd",
                        String.join(",", cluster.clientUrls()),
                        "--dir",
                        directory.toString()));
        return StoreSimulator.start(arguments, new PrintStream(OutputStream.nullOutputStream()));
    }

    private static Pdctl.Output run(ProcessCluster cluster, String line) {
        return Pdctl.inProcess(Map.of("PD_ADDR", String.join(",", cluster.clientUrls())), line);
    }

    private static void assertSays(Pdctl.Output output, int exit, String text) {
        assertEquals(exit, output.exitCode(), output.toString());
        assertTrue(
                (output.out() + output.err()).replaceAll("\\s+", " ").contains(text),
                output.toString());
    }
}
