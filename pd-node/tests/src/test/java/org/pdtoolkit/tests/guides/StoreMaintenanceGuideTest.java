package org.pdtoolkit.tests.guides;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pdtoolkit.tests.process.NodeProcess;

/**
 * Runs the guide to store maintenance: nine simulated stores in three zones restart under writes,
 * while the PD leader is killed and one store does not come back. The simulator reports every lost
 * quorum and every leader on a stopped store.
 *
 * <p>The environment variable {@code PD_SERVER} is the path of pd-server. Without it, pdctl's code
 * for pd-server runs against pd-node with the newer routes hidden.
 */
@Tag("long")
class StoreMaintenanceGuideTest {
    /** Restarts the store whose number ends the host name. */
    private static final String SSH =
            """
            #!/usr/bin/env bash
            set -eu
            [[ $1 != -- ]] || shift
            store=$GUIDE_HOST/run/store-${1: -1}
            if [[ -e $store.kills-leader ]]; then
                rm "$store.kills-leader"
                kill-member "$(pdctl member leader show --jq .name -r)"
            fi
            if [[ -e $store.broken ]]; then
                touch "$store.stopped"
                echo 'Job for tikv.service failed'
                exit 1
            fi
            touch "$store.restart"
            rm -f "$store.stopped"
            """;

    /**
     * Presses Ctrl-C while the command runs. Job control gives pdctl a process group, and Python
     * restores SIGINT, which a test run in the background ignores.
     */
    private static final String INTERRUPT =
            """
            set -m
            python3 -c 'import os, signal, sys; signal.signal(2, signal.SIG_DFL); \
            os.execvp("pdctl", sys.argv[1:])' \
            pdctl store restart 1 --exec 'touch running; sleep 600' &
            until [[ -e running ]]; do kill -0 $!; sleep 0.1; done
            rm running
            kill -INT -- -$!
            wait $! && code=0 || code=$?
            test $code = 130
            """;

    private static final String ZONES = "[replication]\nlocation-labels = [\"zone\"]";

    private static final String EVICTED =
            "pdctl -r --jq '.[\"store-id-ranges\"] | keys | join(\",\")'"
                    + " scheduler config evict-leader-scheduler";

    private final List<Process> pdServers = new ArrayList<>();
    private GuideHost host;
    private NodeProcess stores;

    @BeforeEach
    void createHost(@TempDir Path directory) {
        host = new GuideHost(directory);
        host.install("ssh", SSH);
    }

    @AfterEach
    void stop() {
        pdServers.forEach(Process::destroyForcibly);
        if (host != null) {
            host.close();
        }
    }

    @Test
    void restartsStoresOfPdNode() throws IOException {
        host.install("kill-member", "#!/usr/bin/env bash\nsystemctl kill \"pd-node@$1\"\n");
        host.startCluster(GuideHost.TIMING, ZONES);
        startStores();

        try (RouteHidingProxy older =
                new RouteHidingProxy(
                        host.clientUrls().get(0), "/stores/maintenance", "/stores/ok-to-stop")) {
            host.run("members=$PD_ADDR PD_ADDR=" + older.url());
            evictionsAreEndedUnlessTheyExistedBefore();
            host.run("PD_ADDR=$members");
        }
        followGuide();
    }

    @Test
    @Tag("real")
    void restartsStoresOfPdServer() throws IOException {
        String program = System.getenv().getOrDefault("PD_SERVER", "");
        assumeTrue(!program.isEmpty(), "set PD_SERVER to the path of pd-server");
        host.install("kill-member", "#!/usr/bin/env bash\nkill -KILL \"$(<\"$HOME/$1.pid\")\"\n");
        host.configure("http", ZONES);
        for (int n = 1; n <= 3; n++) {
            Process member =
                    new ProcessBuilder(
                                    program,
                                    "--config",
                                    host.path("/etc/pd-node/pd" + n + ".toml").toString())
                            .redirectErrorStream(true)
                            .redirectOutput(host.path("../run/pd" + n + ".log").toFile())
                            .start();
            pdServers.add(member);
            host.write("pd" + n + ".pid", member.pid() + "\n");
        }
        host.await("pdctl wait ready --members 3");
        startStores();
        host.await("pdctl scheduler show | grep balance-leader");

        evictionsAreEndedUnlessTheyExistedBefore();
        followGuide();
    }

    /** As with TiKV, the peers of a stopped store are reported as down only after ten minutes. */
    private void startStores() {
        stores =
                host.startStores(
                        "--stores=9",
                        "--zones=3",
                        "--regions=27",
                        "--write-mib=10",
                        "--down-after=600");
        host.await("pdctl scheduler add evict-leader-scheduler 4");
    }

    private void evictionsAreEndedUnlessTheyExistedBefore() {
        assertContains(
                host.run("pdctl store maintenance begin 4 7"), "so pdctl uses leader evictions");
        assertEquals("4,7\n", host.run(EVICTED));
        GuideHost.Result second = host.attempt("pdctl store maintenance begin --label zone=z2");
        assertEquals(7, second.exitCode(), second.output());
        assertContains(
                host.run("pdctl store maintenance end 4 7"),
                "store 4: the earlier leader eviction stays");

        assertContains(host.run(INTERRUPT), "store 1: ended the maintenance");
        assertNothingIsLeft();
    }

    private void followGuide() {
        Guide guide = host.guide("store-maintenance.md");
        guide.run("Stop one store", 0);
        assertContains(host.run("pdctl store 3 -o table"), "Up, maintenance");
        assertContains(host.attempt("pdctl doctor").output(), "store 3 is in maintenance");
        guide.run("Stop one store", 1);

        guide.run("Restart all stores", 0);
        host.run("cd $GUIDE_HOST/run; touch store-7.kills-leader store-5.broken; cd");
        assertContains(
                guide.run("Restart all stores", 1),
                "store 5 | Job for tikv.service failed",
                "3 of 9 stores are done");
        // PD still shows store 5 as Up.
        GuideHost.Result unsafe = host.attempt("pdctl store maintenance begin --label zone=z3");
        assertEquals(7, unsafe.exitCode(), unsafe.output());
        assertNothingIsLeft();

        host.run("rm $GUIDE_HOST/run/store-5.broken");
        guide.run("After a failure");
        guide.assertAllRan();
        assertNothingIsLeft();

        String log = stores.output();
        assertFalse(log.contains("lost their quorum"), log);
        for (int store = 1; store <= 9; store++) {
            String stop = "store " + store + " has stopped; leaders lost: ";
            List<String> stops = log.lines().filter(line -> line.startsWith(stop)).toList();
            assertEquals(store == 3 ? List.of(stop + 0, stop + 0) : List.of(stop + 0), stops, log);
        }
    }

    private void assertNothingIsLeft() {
        assertEquals(
                "0\n4\n",
                host.await(
                        "pdctl store maintenance --jq '.stores | length' 2>/dev/null; "
                                + EVICTED
                                + " 2>/dev/null"));
    }

    private static void assertContains(String output, String... texts) {
        for (String text : texts) {
            assertTrue(output.contains(text), () -> "no '" + text + "' in:\n" + output);
        }
    }
}
