package org.pdtoolkit.tests.guides;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the guide to two sites, except for the planned stop: that waits for the stores to
 * acknowledge each state, which {@code pd-node stores} does not do.
 */
@Tag("long")
class TwoSitesGuideTest {
    @Test
    void setsUpTwoSitesAndRecoversInTheSecond(@TempDir Path directory) {
        try (GuideHost host = new GuideHost(directory)) {
            host.startCluster(GuideHost.TIMING);
            host.startStores("--stores=3", "--regions=4", "--write-mib=0");
            host.run("for id in 1 2; do pdctl store label $id site=east; done");
            host.run("pdctl store label 3 site=west");
            Guide guide = host.guide("two-sites.md");

            guide.run("Set up");
            host.awaitPdctl("store ok-to-stop 3 --no-wait", out -> out.contains("dr_last_voter"));
            host.awaitTrue("region --jq '[.regions[].peers | length] | min == 3'");

            host.powerStore(1, false);
            host.powerStore(2, false);
            host.awaitPdctl("recover", out -> out.contains("remove-failed-stores 1,2"));
            guide.run("The primary site is lost");

            assertEquals("[3]\n", host.run("pdctl store --jq '[.stores[].store.id]' 2>/dev/null"));
            guide.assertAllRan("Stop the second site");
        }
    }
}
