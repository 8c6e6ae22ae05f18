package org.pdtoolkit.tests.guides;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the guide to draining a store, and checks explain, wait and top as the cluster fails. */
@Tag("long")
class DrainGuideTest {
    private GuideHost host;

    @Test
    void drainsAStoreAndExplainsWhatIsStuck(@TempDir Path directory) {
        try (GuideHost started = new GuideHost(directory)) {
            host = started;
            host.startCluster(GuideHost.TIMING);
            host.startStores("--stores=4", "--zones=3", "--regions=4", "--write-mib=0");
            Guide guide = host.guide("drain-a-store.md");

            stuckDrain(guide);
            guide.run("Before you start");
            assertTrue(guide.run("Drain", 0).contains("Success!"));
            host.powerStore(4, false);
            guide.run("Drain", 1);
            // A last heartbeat of store 4 may arrive after its removal, and cause a note.
            assertEquals(
                    "[1,2,3]\n",
                    host.run("pdctl store --jq '[.stores[].store.id] | sort' 2>/dev/null"));
            guide.assertAllRan();

            host.powerStore(2, false);
            host.powerStore(3, false);
            evictionAndPause();
            lostRegionQuorum();
            lostMemberQuorum();
        }
    }

    /** Store 3 is the only store of its zone. */
    private void stuckDrain(Guide guide) {
        host.run(
                """
                pdctl <<END
                config set location-labels zone
                config set isolation-level zone
                config set halt-scheduling true
                store delete 3
                END
                """);
        awaitOutput("explain store 3", "isolation-level (zone)");
        assertContains(
                guide.run("If the drain is stuck"), "regions left", "halt-scheduling (true)");
        assertContains(top(), "halt-scheduling is true");
        host.run("pdctl config set halt-scheduling false");
        awaitOutput("top", "the drain of store 3 is stuck");
        assertContains(timesOut("store 3 Tombstone"), "regions left", "stuck: ", "an unused zone");
        assertContains(timesOut("idle"), "store 3 is Offline", "pdctl store cancel-delete 3");
        guide.run("Keep the store after all");
    }

    private void evictionAndPause() {
        String table =
                host.run(
                        """
                        pdctl <<END
                        scheduler add evict-leader-scheduler 2
                        scheduler pause balance-region-scheduler 600
                        scheduler show -o table
                        END
                        """);
        assertContains(
                table.replaceAll(" +", " "),
                "balance-region-scheduler paused",
                "evict-leader-scheduler running 2 (added manually)");
    }

    private void lostRegionQuorum() {
        String lost = "no quorum: no heartbeat from stores 2, 3";
        assertContains(awaitOutput("top", lost), "store 2: leaders evicted");
        String region =
                awaitOutput(
                        "explain region " + host.run("pdctl region --jq '.regions[0].id'").strip(),
                        "no heartbeat arrives from stores 2, 3");
        assertFalse(region.contains("satisfy"), region);
        assertContains(timesOut("idle"), lost, "pdctl recover");
    }

    private void lostMemberQuorum() {
        host.run("systemctl kill pd-node@pd2; systemctl kill pd-node@pd3");
        String page = awaitOutput("top", "PD HAS NO QUORUM: 1 of 3");
        assertContains(page, "pd2           NO REPLY", "pd3           NO REPLY");
        assertFalse(page.contains("healthy"), page);
        assertNotEquals(0, host.attempt("pdctl top --timeout 1s").exitCode());
    }

    private String top() {
        return host.run("pdctl top");
    }

    /** Repeats a pdctl command, whatever its exit code, until it prints the text. */
    private String awaitOutput(String command, String text) {
        return host.awaitPdctl(command, output -> output.contains(text));
    }

    private String timesOut(String condition) {
        GuideHost.Result result = host.attempt("pdctl wait " + condition + " --wait 1ms");
        assertEquals(5, result.exitCode(), result.output());
        return result.output();
    }

    private static void assertContains(String output, String... texts) {
        for (String text : texts) {
            assertTrue(output.contains(text), () -> "no '" + text + "' in:\n" + output);
        }
    }
}
