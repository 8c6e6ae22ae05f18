package org.pdtoolkit.tests.guides;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the guides to a first cluster and to its sizing, with the example files that ship. Simulated
 * stores take the place of TiKV, unless {@code TIKV_SERVER} names a tikv-server binary.
 */
@Tag("long")
class FirstClusterGuideTest {
    private static final String RECORD_PID = "#!/usr/bin/env bash\necho $$ >>~/store-pids\n";

    /** Uses the playground's small caches, because the three stores share one machine. */
    private static final String TIKV =
            "exec \"$TIKV_SERVER\" \"$@\" --config \"$GUIDE_UNITS/../playground-tikv.toml\"\n";

    /** One process simulates all three stores, so only the call for the last store starts it. */
    private static final String SIMULATOR =
            """
            [[ $1 == --pd-endpoints && $* == *tikv3 ]] || exit 0
            exec pd-node stores --pd "$2" --stores 3 --heartbeat 1 --region-heartbeat 1
            """;

    @Test
    void theGuidesLeadToAClusterWithStores(@TempDir Path directory) throws IOException {
        boolean real = System.getenv("TIKV_SERVER") != null;
        System.out.println(
                real ? "using TIKV_SERVER" : "TIKV_SERVER is not set: using simulated stores");
        try (GuideHost host = new GuideHost(directory)) {
            Guide guide = host.guide("first-cluster.md");
            host.install("tikv-server", RECORD_PID + (real ? TIKV : SIMULATOR));
            for (int member = 1; member <= 3; member++) {
                host.write("/etc/pd-node/pd" + member + ".toml", example(member));
            }
            assertTrue(example(1).endsWith(guide.blocks("Configure the members", "toml").get(0)));

            String members = guide.run("Start the members");
            assertEquals(
                    3, members.lines().filter("config check successful"::equals).count(), members);
            try {
                String stores = guide.run("Start TiKV");
                assertEquals(
                        3, stores.lines().filter(line -> line.contains(" Up ")).count(), stores);
                host.awaitTrue("region --jq '.regions[].peers | length == 3'");
            } finally {
                stopStores(host);
            }
            guide.assertAllRan();

            Guide sizing = host.guide("sizing.md");
            sizing.run("Set the heap");
            host.run(
                    "grep -z -x PD_NODE_HEAP=1GiB /proc/$(cat"
                            + " $GUIDE_HOST/run/pd-node@pd1.service.pid)/environ");
            sizing.assertAllRan();
        }
    }

    private static String example(int member) throws IOException {
        return Files.readString(
                GuideHost.ROOT.resolve("scripts/systemd/examples/pd" + member + ".toml"));
    }

    /** Kills the recorded processes that still run in this host. */
    private static void stopStores(GuideHost host) {
        host.attempt(
                """
                for pid in $(cat store-pids); do
                    ! grep -qzxF "GUIDE_HOST=$GUIDE_HOST" /proc/$pid/environ || kill -KILL $pid
                done
                """);
    }
}
