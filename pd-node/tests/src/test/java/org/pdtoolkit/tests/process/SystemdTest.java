package org.pdtoolkit.tests.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.File;
import java.io.IOException;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pdtoolkit.net.support.NotifyListener;
import org.pdtoolkit.tests.bench.RegionLoader;
import org.pdtoolkit.tests.support.Await;
import org.pdtoolkit.tests.support.ClusterSpec;

/**
 * Tests a node's systemd notifications, with this class acting as systemd. Also checks the unit
 * file statically with systemd-analyze.
 */
@Tag("long")
class SystemdTest {
    private static final Path ROOT = Path.of("..", "..").toAbsolutePath().normalize();
    private static final Path UNIT = ROOT.resolve("scripts/systemd/pd-node@.service");
    private static final String WATCHDOG_MICROS = "4000000";

    /**
     * The highest acceptable exposure score of {@code systemd-analyze security}, multiplied by ten.
     * The score goes from 0 (safe) to 10.
     */
    private static final int EXPOSURE_MAX = 30;

    @TempDir Path directory;

    private NotifyListener systemd;
    private Path config;
    @AutoClose private ProcessCluster cluster;

    @BeforeEach
    void listen() throws IOException {
        systemd = new NotifyListener(directory.resolve("notify").toString());
        config = Files.writeString(directory.resolve("pd1.toml"), "[log]\nlevel = \"info\"\n");
    }

    /** Returns the first member of a new cluster. */
    private NodeProcess node(int members) {
        cluster =
                new ProcessCluster(ClusterSpec.of(members, directory).flags("--config=" + config));
        return cluster.node("pd1")
                .with(Map.of("NOTIFY_SOCKET", systemd.address(), "WATCHDOG_USEC", WATCHDOG_MICROS));
    }

    @Test
    void aNodeSendsReadyWatchdogAndStoppingNotifications() throws Exception {

        try (NodeProcess node = node(1)) {
            node.start();
            systemd.await("READY=1");
            systemd.await("STATUS=leader");
            systemd.await("WATCHDOG=1");

            assertEquals(0, node.stop());

            systemd.await("STOPPING=1");
            systemd.await("STATUS=stopped");
            systemd.clear();

            node.start();
            systemd.await("READY=1");
            node.kill();
            systemd.clear();

            node.start();
            systemd.await("READY=1");
            assertEquals(0, node.stop());
        }
    }

    /**
     * A member must report READY without waiting for a quorum. Otherwise a script that starts three
     * members in sequence would block on the first.
     */
    @Test
    void theFirstOfThreeIsReadyWithoutTheOthers() {
        try (NodeProcess node = node(3)) {
            node.start();

            systemd.await("READY=1");
            systemd.await("STATUS=waiting for a leader: 1 of 3 members are connected");
            assertEquals(0, node.stop());
        }
    }

    @Test
    void theStatusShowsTheProgressOfALoad() throws Exception {

        try (NodeProcess node = node(1)) {
            node.start();
            // Enough regions for two files.
            RegionLoader.fill(cluster.channel(cluster.leaderUrl()), 100_000);
            assertEquals(0, node.stop());
            systemd.clear();

            HeldRegions held = HeldRegions.oldest(cluster.dataDir("pd1"));
            try (held) {
                node.start();

                Await.value(
                        "a status that counts the newer file's regions",
                        () -> systemd.received().toString(),
                        lines -> lines.matches(".*loading regions: [1-9].*"));
            }
        }
    }

    @Test
    void aReloadAppliesTheLogLevelAndIgnoresAnInvalidFile() throws Exception {

        try (NodeProcess node = node(1)) {
            node.start();
            systemd.await("READY=1");

            Files.writeString(config, "lease = 5\n[log]\nlevel = \"debug\"\n");
            reload(node);
            awaitLine(node, "configuration reloaded: log-level=debug at-next-start=lease");

            Files.writeString(config, "lease = \"long\"\n[log]\nlevel = \"error\"\n");
            reload(node);
            awaitLine(node, "configuration not reloaded, keeping the old one");
            assertTrue(node.isAlive());
            assertEquals(0, node.stop());
        }
    }

    @Test
    void aPortInUseIsTheStatusAfterTheFailedStart() throws Exception {

        try (NodeProcess node = node(1);
                ServerSocket taken = new ServerSocket(cluster.spec().clientPort("pd1"))) {
            node.start();

            assertEquals(1, node.await(Await.SECONDS));
            String status = systemd.await("STATUS=not started: ");
            assertTrue(status.contains(":" + taken.getLocalPort()), status);
        }
    }

    @Test
    void aReloadNeedsNoProgramOfProcps() throws IOException {
        assertFalse(Files.readString(UNIT).matches("(?s).*\nExec\\w+=\\S*/p?kill .*"));
    }

    private static void awaitLine(NodeProcess node, String text) {
        Await.value(text, node::output, output -> output.contains(text));
    }

    private void reload(NodeProcess node) {
        systemd.clear();
        node.hangUp();
        assertTrue(systemd.await("MONOTONIC_USEC=").matches("MONOTONIC_USEC=\\d+"));
        systemd.await("READY=1");
        List<String> heard = systemd.received();
        assertTrue(heard.indexOf("RELOADING=1") < heard.lastIndexOf("READY=1"), heard.toString());
    }

    @Test
    void theUnitIsValidAndSandboxesTheNode() throws Exception {
        assumeTrue(
                new File("/usr/bin/systemd-analyze").canExecute(),
                "systemd-analyze is not installed");
        // systemd-analyze checks that the unit's executable exists, so point the unit at this
        // checkout.
        String unit = Files.readString(UNIT).replace("/usr/bin/pd-", ROOT + "/scripts/pd-");
        Path installed = Files.writeString(directory.resolve("pd-node@pd1.service"), unit);

        String file = installed.toString();
        Verdict mistakes = analyze("verify", "--man=no", file);
        assertFalse(mistakes.text().contains("pd-node@"), mistakes.text());
        Verdict exposure =
                analyze("security", "--offline=true", "--threshold=" + EXPOSURE_MAX, file);
        assertEquals(0, exposure.exit(), exposure.text());
    }

    private record Verdict(int exit, String text) {}

    private static Verdict analyze(String... words) throws Exception {
        List<String> command = new ArrayList<>(List.of("systemd-analyze", "--no-pager"));
        command.addAll(List.of(words));
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        return new Verdict(process.waitFor(), said);
    }
}
