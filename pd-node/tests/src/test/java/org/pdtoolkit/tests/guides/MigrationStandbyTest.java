package org.pdtoolkit.tests.guides;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pdtoolkit.cluster.region.RegionSyncBuffer;
import org.pdtoolkit.tests.process.NodeProcess;

/**
 * Runs the migration script's move with real standbys, and needs no pd-server: the old members are
 * pd-node too. As with TiUP, old and new members share their units and directories.
 */
@Tag("long")
class MigrationStandbyTest {
    private static final String PLAN =
            """
            {
                echo "cluster_id=$(pdctl cluster --jq .id) pdctl_flags=() deployment=shared"
                for n in 1 2 3; do
                    url=http://10.0.1.1$n
                    echo member pd$n pd$n $url:2379 $url:2380 pd-node@pd$n /var/lib/pd-node/pd$n
                done
            } >cluster
            sed '/^# @CLUSTER@$/r cluster' '%s/pdctl/src/main/resources/migrate.bash' >migrate.sh
            """;

    /** Uploads no regions, so that the routes can come only from the standbys. */
    private static final String MOVE =
            """
            . ./migrate.sh
            read_leader() {
                read -r _ _ name term _ < <(ctl migrate leader -o raw)
                serving=pd-server leader=$((${name#pd} - 1))
            }
            await_service() { ctl wait ready --wait 4m; }
            main move
            """;

    @Test
    void standbysServeTheRestoredDataAndTheCarriedRegions(@TempDir Path directory) {
        try (GuideHost host = new GuideHost(directory)) {
            host.startCluster(GuideHost.TIMING);
            NodeProcess stores = host.startStores("--stores=3", "--regions=40");
            host.await("pdctl migrate check | grep 'every key has a region with a leader'");
            stores.close();
            host.await("pdctl config set leader-schedule-limit 7");
            host.run(PLAN.formatted(GuideHost.ROOT));
            host.write("move.sh", MOVE);
            String output = host.run("MIGRATE_WAIT=4m bash move.sh");
            assertTrue(output.contains("migrate: done"), output);

            String logs = host.run("cat \"$GUIDE_HOST\"/run/pd-node@*.log");
            assertEquals(3, logs.split("the migration has provided the data", -1).length - 1, logs);
            assertTrue(logs.contains("ready for the data"), logs);
            // pd-recover takes the cluster id from the log, which must have no other.
            host.run(
                    "test $(grep -ho 'cluster-id=[0-9]*' \"$GUIDE_HOST\"/run/pd*.log | sort -u |"
                            + " wc -l) = 1");
            host.run(
                    "! ls -d /var/lib/pd-node/pd?{/,.}* | grep -E"
                            + " 'STANDBY|WARM-UP|MIGRATION|[.](regions|placeholder|[0-9]{8}T)'");

            // Followers that have the carried regions need no full sync.
            host.await(
                    "test $(cat \"$GUIDE_HOST\"/run/pd*.log | grep -c 'in sync.*next="
                            + RegionSyncBuffer.CARRIED_INDEX
                            + "') -ge 2");

            // No store reports, so these regions come from the members' disks.
            String count = host.run("pdctl region --jq .count").strip();
            host.run("systemctl stop 'pd-node@*'; systemctl start 'pd-node@*'");
            host.await("test $(pdctl region --jq .count) = " + count);
        }
    }
}
