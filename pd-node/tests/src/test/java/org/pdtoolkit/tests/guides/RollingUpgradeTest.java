package org.pdtoolkit.tests.guides;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pdtoolkit.tests.check.TsoHistory;
import org.pdtoolkit.tests.process.KvWriter;
import org.pdtoolkit.tests.process.PdEndpoints;
import org.pdtoolkit.tests.process.PreviousRelease;
import org.pdtoolkit.tests.process.TsoClient;
import org.pdtoolkit.tests.support.Await;
import org.pdtoolkit.tests.support.Elections;

/**
 * Upgrades three members from an older release with {@code pd-rolling-restart}, under timestamp and
 * KV load, and then goes back. On the way, {@link BuildComparison} compares the two builds.
 */
@Tag("long")
class RollingUpgradeTest {

    private static final String LEADER_CHANGES = "pdctl member history -o raw --jq '.[].cause'";

    /**
     * The allowance for scheduling noise and a cold JVM. It is far below the election timeout, so
     * an election cannot hide in it.
     */
    private static final long NOISE_MILLIS = 500;

    @TempDir Path directory;

    private Path release;

    @Test
    void noResultIsWrongAndTheLeaderChangesOnce() throws Exception {
        upgradeAndGoBack(false);
    }

    /** Compares times, so it needs an otherwise idle machine. */
    @Test
    @Tag("long")
    @Tag("timing")
    void noGapExceedsAPlannedTransfer() throws Exception {
        upgradeAndGoBack(true);
    }

    private void upgradeAndGoBack(boolean timed) throws Exception {
        release = PreviousRelease.checkout();
        String old =
                "#!/usr/bin/env bash\nPD_NODE_JAVA_OPTS='-Xmx256m -XX:TieredStopAtLevel=1' exec '"
                        + release.resolve("scripts/pd-node")
                        + "' \"$@\"\n";
        try (GuideHost host = new GuideHost(directory);
                PdEndpoints endpoints = new PdEndpoints(host.clientUrls())) {
            endpoints.paced(timed ? Duration.ZERO : Duration.ofMillis(20));
            String current = Files.readString(directory.resolve("bin/pd-node"));
            host.install("pd-node", old);
            host.startCluster(
                    "election-interval = \"" + Elections.SLOW_SECONDS + "s\"",
                    "lease = 20",
                    "announced-version = \"v8.5.2\"");
            host.startStores("--stores=3", "--regions=8");
            host.run("pdctl config set leader-schedule-limit 7");
            BuildComparison builds = new BuildComparison(host, release);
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
                if (timed) {
                    host.run(
                            "for n in 2 3 1; do sleep 2; pdctl member leader transfer pd$n;"
                                    + " done; sleep 2");
                } else {
                    builds.recordRelease();
                }
                times[1] = System.nanoTime();
                restartAll(host, current, false);
                times[2] = System.nanoTime();
                if (!timed) {
                    builds.probeThisBuild();
                }
                restartAll(host, old, true);
                TsoClient.awaitMore(List.of(first, second), 100, Await.LIMIT);
                times[3] = System.nanoTime();
                Await.until("writes", () -> writer.acknowledged() > 100);
                if (!timed) {
                    builds.assertNothingIsLost();
                }
            }
            assertEquals(
                    List.of(), TsoHistory.violations(List.of(first.history(), second.history())));
            assertEquals(List.of(), writer.lost());
            if (timed) {
                assertNoLongerGap(first, times);
            }
        }
    }

    /** Compares the gaps between timestamps. The times delimit transfers, upgrade and downgrade. */
    private static void assertNoLongerGap(TsoClient client, long[] times) {
        long planned = gapMillis(client, times[0], times[1]);
        long upgrade = gapMillis(client, times[1], times[2]);
        System.out.printf(
                Locale.ROOT,
                "longest gap: planned transfers %d ms, upgrade %d ms, downgrade %d ms;"
                        + " load average %.1f%n",
                planned,
                upgrade,
                gapMillis(client, times[2], times[3]),
                ManagementFactory.getOperatingSystemMXBean().getSystemLoadAverage());
        assertTrue(upgrade <= planned + NOISE_MILLIS, upgrade + " ms against " + planned + " ms");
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
        // Both builds may have the same version number, so they are told apart by their class path.
        for (int member = 1; member <= 3; member++) {
            String pid = host.run("cat \"$GUIDE_HOST\"/run/pd-node@pd" + member + ".service.pid");
            String command = Files.readString(Path.of("/proc", pid, "cmdline"));
            assertEquals(old, command.contains(release + "/"), command);
        }
        assertEquals(
                "7\n", host.run("pdctl config show --jq '.schedule[\"leader-schedule-limit\"]'"));
        host.awaitTrue("region --jq '.count >= 8'");
    }

    private static long gapMillis(TsoClient client, long from, long until) {
        return TimeUnit.NANOSECONDS.toMillis(client.history().longestGapNanos(from, until));
    }
}
