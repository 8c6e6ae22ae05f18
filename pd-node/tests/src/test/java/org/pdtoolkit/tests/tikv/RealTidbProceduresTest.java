package org.pdtoolkit.tests.tikv;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.pdtoolkit.tests.tikv.SqlCluster.SIZE;
import static org.pdtoolkit.tests.tikv.SqlCluster.THIS_BUILD;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.pdtoolkit.tests.process.HeldRegions;
import org.pdtoolkit.tests.process.NodeProcess;
import org.pdtoolkit.tests.process.PreviousRelease;
import org.pdtoolkit.tests.support.Await;

/**
 * Runs an administrator's procedures on a {@link SqlCluster}. Logs stay in {@code
 * target/real-procedures-*}.
 */
@Tag("long")
@Tag("real")
class RealTidbProceduresTest {
    private static final int REGIONS = 500;

    private SqlCluster cluster;

    @AfterEach
    void stop() throws Exception {
        if (cluster != null) {
            cluster.stop();
        }
    }

    @Test
    @Timeout(value = 1, unit = TimeUnit.HOURS)
    void theTotalHoldsAndDdlAndGcWorkAfterwards() throws Exception {
        cluster = new SqlCluster("real-procedures-");
        Path previous = PreviousRelease.checkout();
        cluster.bootstrap(previous, "");

        restartInTurn(THIS_BUILD);
        cluster.check("upgrade");
        restartInTurn(previous);
        cluster.check("rollback");
        restartInTurn(THIS_BUILD);
        replaceAll();
        cluster.check("replacement");
        damageAndRepairTheLeader();
        cluster.check("damage");
        assertEquals(List.of(), cluster.bank().failures(), "a quorum has served all the time");
        restartAllWhileClientsStart();
        cluster.check("restart");

        long before = cluster.gcSafePoint();
        Await.until("GC", Duration.ofMinutes(10), () -> cluster.gcSafePoint() > before);
        cluster.check("gc");
    }

    private void restartInTurn(Path release) {
        for (int n : List.copyOf(cluster.members().keySet())) {
            assertEquals(0, cluster.members().get(n).stop());
            cluster.start(n, release);
            cluster.awaitMembers();
        }
    }

    private void replaceAll() throws IOException {
        for (int old = 0; old < SIZE; old++) {
            cluster.configure(old + SIZE, "join", String.join(",", cluster.urls()));
            cluster.start(old + SIZE, THIS_BUILD);
            cluster.awaitMembers();
            cluster.pdctl("member delete name pd" + old + " --yes");
            cluster.members().remove(old).kill();
            cluster.awaitMembers();
        }
    }

    private void damageAndRepairTheLeader() throws IOException {
        int n = cluster.members().firstKey();
        cluster.pdctl("member leader transfer pd" + n);
        try (Stream<Path> files = Files.list(cluster.data(n).resolve("log"))) {
            for (Path file : files.toList()) {
                Files.delete(file);
            }
        }
        Await.until("the damage", () -> cluster.attempt("doctor").out().contains("storage repair"));
        cluster.check("damage_while_running");

        cluster.members().get(n).stop();
        cluster.tool(
                "storage", "repair", cluster.data(n).toString(), "--config", cluster.config(n));
        cluster.start(n, THIS_BUILD);
        cluster.awaitMembers();
    }

    /** The held files make the load take as long as that of millions of regions. */
    private void restartAllWhileClientsStart() throws IOException {
        cluster.tidb()
                .sql(
                        "create table test.wide (id int primary key);"
                                + " split table test.wide between (0) and (1000000) regions "
                                + REGIONS);
        String many = "region --jq '.count > " + REGIONS + "'";
        Await.until("the splits", () -> cluster.pdctl(many).equals("true"));
        List<Path> directories = cluster.members().keySet().stream().map(cluster::data).toList();
        directories.forEach(HeldRegions::awaitFiles);
        cluster.members().values().forEach(NodeProcess::kill);
        cluster.own(new HeldRegions(directories));

        cluster.members().values().forEach(NodeProcess::start);
        TikvProcess newTikv = cluster.startTikv("tikv2");
        TidbProcess newTidb = cluster.startTidb("tidb2");

        newTidb.awaitReady();
        cluster.awaitMembers();
        Await.until("both stores", () -> cluster.pdctl("store --jq .count").equals("2"));
        Await.until("all regions", () -> cluster.pdctl(many).equals("true"));
        assertEquals("0", newTidb.value("select count(*) from test.wide"));
        newTikv.check();
    }
}
