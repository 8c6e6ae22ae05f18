package org.pdtoolkit.tests.guides;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pdtoolkit.tests.check.TsoHistory;
import org.pdtoolkit.tests.process.KvWriter;
import org.pdtoolkit.tests.process.PdEndpoints;
import org.pdtoolkit.tests.process.TsoClient;
import org.pdtoolkit.tests.support.Await;

/**
 * Upgrades three members from an older release with {@code pd-rolling-restart}, under timestamp and
 * KV load, and then goes back.
 *
 * <p>The release is built from this repository's history into {@code target/releases}. The system
 * property {@code upgrade.from} names a built checkout to use instead.
 */
class RollingUpgradeTest {
    /** The commit of the previous release, 0.3.0. */
    private static final String RELEASE = "f949d81";

    private static final String LEADER_CHANGES = "pdctl member history -o raw --jq '.[].cause'";

    /**
     * The allowance for scheduling noise and a cold JVM. It is far below the election timeout, so
     * an election cannot hide in it.
     */
    private static final long NOISE_MILLIS = 500;

    @TempDir Path directory;

    private Path release;

    @Test
    void noResultIsWrongAndNoGapExceedsAPlannedTransfer() throws Exception {
        release = release();
        String old =
                "#!/usr/bin/env bash\nPD_NODE_JAVA_OPTS='-Xmx256m -XX:TieredStopAtLevel=1' exec '"
                        + release.resolve("scripts/pd-node")
                        + "' \"$@\"\n";
        try (GuideHost host = new GuideHost(directory);
                PdEndpoints endpoints = new PdEndpoints(host.clientUrls())) {
            String current = Files.readString(directory.resolve("bin/pd-node"));
            host.install("pd-node", old);
            host.startCluster("election-interval = \"5s\"", "lease = 20");
            host.startStores("--stores=3", "--regions=8");
            host.run("pdctl config set leader-schedule-limit 7");
            TsoClient first = new TsoClient(endpoints, 1).eager();
            TsoClient second = new TsoClient(endpoints, 2);
            KvWriter writer = new KvWriter(endpoints);
            long[] times = new long[4];
            try (first;
                    second;
                    writer) {
                writer.start();
                TsoClient.awaitMore(List.of(first.start(), second.start()), 100, Await.LIMIT);
                host.run("pdctl member leader transfer pd1");
                times[0] = System.nanoTime();
                host.run(
                        "for n in 2 3 1; do sleep 2; pdctl member leader transfer pd$n;"
                                + " done; sleep 2");
                times[1] = System.nanoTime();
                restartAll(host, current, false);
                times[2] = System.nanoTime();
                restartAll(host, old, true);
                TsoClient.awaitMore(List.of(first, second), 100, Await.LIMIT);
                times[3] = System.nanoTime();
            }
            long planned = gapMillis(first, times[0], times[1]);
            long upgrade = gapMillis(first, times[1], times[2]);
            System.out.printf(
                    Locale.ROOT,
                    "%d timestamp responses, %d writes; longest gap: planned transfers"
                            + " %d ms, upgrade %d ms, downgrade %d ms; load average %.1f%n",
                    first.answered() + second.answered(),
                    writer.acknowledged(),
                    planned,
                    upgrade,
                    gapMillis(first, times[2], times[3]),
                    ManagementFactory.getOperatingSystemMXBean().getSystemLoadAverage());
            assertEquals(
                    List.of(), TsoHistory.violations(List.of(first.history(), second.history())));
            assertTrue(writer.acknowledged() > 100);
            assertEquals(List.of(), writer.lost());
            assertTrue(
                    upgrade <= planned + NOISE_MILLIS, upgrade + " ms against " + planned + " ms");
        }
    }

    /**
     * Installs a release, restarts the members, and checks that exactly one planned transfer
     * happened.
     */
    private void restartAll(GuideHost host, String launcher, boolean old) throws IOException {
        long before = host.run(LEADER_CHANGES).lines().count();
        host.install("pd-node", launcher);
        host.run("pd-rolling-restart");
        List<String> causes = host.run(LEADER_CHANGES).lines().toList();
        assertEquals(before + 1, causes.size(), causes::toString);
        assertTrue(causes.get(0).startsWith("handed over"), causes::toString);
        // The old release reports no commit, so its processes are recognized by their class path.
        for (int member = 1; member <= 3; member++) {
            String pid = host.run("cat \"$GUIDE_HOST\"/run/pd-node@pd" + member + ".service.pid");
            String command = Files.readString(Path.of("/proc", pid, "cmdline"));
            assertEquals(old, command.contains(release + "/"), command);
        }
        assertEquals(
                "7\n", host.run("pdctl config show --jq '.schedule[\"leader-schedule-limit\"]'"));
        host.await("test $(pdctl region --jq .count) -ge 8");
    }

    private static long gapMillis(TsoClient client, long from, long until) {
        return TimeUnit.NANOSECONDS.toMillis(client.history().longestGapNanos(from, until));
    }

    private static Path release() throws IOException, InterruptedException {
        String given = System.getProperty("upgrade.from", "");
        if (!given.isEmpty()) {
            return Path.of(given).toAbsolutePath();
        }
        Path checkout = GuideHost.ROOT.resolve("target/releases/" + RELEASE);
        assumeTrue(
                succeeds("git", "cat-file", "-e", RELEASE),
                "the git history lacks " + RELEASE + "; set -Dupgrade.from to a built checkout");
        if (!Files.exists(checkout)) {
            assertTrue(succeeds("git", "clone", "-q", "--no-checkout", ".", checkout.toString()));
        }
        assertTrue(succeeds("git", "-C", checkout.toString(), "checkout", "-q", RELEASE));
        assertTrue(
                succeeds(checkout.resolve("scripts/build").toString()), "cannot build " + checkout);
        return checkout;
    }

    private static boolean succeeds(String... command) throws IOException, InterruptedException {
        Process process =
                new ProcessBuilder(command)
                        .directory(GuideHost.ROOT.toFile())
                        .redirectErrorStream(true)
                        .start();
        process.getOutputStream().close();
        process.getInputStream().transferTo(System.out);
        return process.waitFor() == 0;
    }
}
