package org.pdtoolkit.tests.tikv;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.pdtoolkit.tests.process.HeldRegions;
import org.pdtoolkit.tests.process.NodeProcess;
import org.pdtoolkit.tests.process.PdEndpoints;
import org.pdtoolkit.tests.process.Pdctl;
import org.pdtoolkit.tests.process.ProcessCluster;
import org.pdtoolkit.tests.support.ClusterSpec;
import org.pdtoolkit.tests.support.TestHttp;

/**
 * Restarts the only member with a slow load, and then moves it, under real TiDB and TiKV. Needs
 * what {@link RealTidbTest} needs. Logs and data stay in {@code target/real-tidb-members-*}.
 */
@Tag("long")
@Tag("real")
class RealTidbMembersTest {
    /** A TiDB that finds no PD leader at its start gives up after 100 attempts, a second apart. */
    private static final Duration LOAD = Duration.ofSeconds(100);

    /** A TiDB that has lost its etcd endpoints fails all statements after 90 s. */
    private static final Duration AFTER_MOVE = Duration.ofSeconds(100);

    private final String tidbBinary = System.getenv().getOrDefault("TIDB_SERVER", "");
    private final String tikvBinary = System.getenv().getOrDefault("TIKV_SERVER", "");
    private final Deque<AutoCloseable> processes = new ArrayDeque<>();
    private ProcessCluster cluster;
    private Path directory;
    private TidbProcess tidb;
    private int commits;

    @AfterEach
    void stop() throws Exception {
        for (AutoCloseable process : processes) {
            process.close();
        }
    }

    @Test
    @Timeout(value = 1, unit = TimeUnit.HOURS)
    void sqlSurvivesALongLoadAndAMove() throws IOException {
        assumeFalse(
                tidbBinary.isEmpty() || tikvBinary.isEmpty(),
                "set TIDB_SERVER and TIKV_SERVER to the programs' paths");
        directory =
                Files.createTempDirectory(Path.of("target").toAbsolutePath(), "real-tidb-members-");
        cluster = own(new ProcessCluster(ClusterSpec.of(0, directory)));
        NodeProcess first = member(0);
        own(new TikvProcess(tikvBinary, directory.resolve("tikv"), List.of(url(0)))).start();
        new PdApi(own(new PdEndpoints(List.of(url(0))))).get("/stores");
        tidb = own(new TidbProcess(tidbBinary, directory.resolve("tidb"), List.of(url(0))));
        tidb.awaitReady();
        tidb.sql(
                "create resource group shop ru_per_sec = 200;"
                        + " create table test.t (id int primary key)");
        commitFor(Duration.ofSeconds(15));

        load(first);
        move(first);

        assertEquals(String.valueOf(commits), tidb.value("select count(*) from test.t"));
    }

    private void load(NodeProcess node) throws IOException {
        node.kill();
        Path data = cluster.dataDir("pd0");
        HeldRegions.addFiles(data, 3);
        HeldRegions held = own(new HeldRegions(List.of(data)));
        long before = reconnects();
        node.start();
        node.awaitWhileAlive("timestamps", this::servesWhileLoading);
        try (TidbProcess starting =
                new TidbProcess(tidbBinary, directory.resolve("tidb2"), List.of(url(0)))) {
            commitFor(LOAD);
            assertTrue(servesWhileLoading(), "the load has ended too soon");
            long during = reconnects() - before;
            System.out.println("TiKV's reconnections during the load: " + during);
            assertTrue(during <= 5, "TiKV has reconnected " + during + " times");
            held.release();
            starting.awaitReady();
        }
    }

    private void move(NodeProcess old) {
        member(2, "--join=" + url(0));
        pdctl(url(0), "member leader transfer pd2");
        String notes = pdctl(url(2), "member delete name pd0 --yes");
        assertTrue(notes.contains("TiDB may not know pd2"), notes);
        old.kill();
        commitFor(AFTER_MOVE);
        tidb.sql("alter table test.t add column note int");
    }

    private static String pdctl(String url, String line) {
        Pdctl.Output output = Pdctl.inProcess(Map.of("PD_ADDR", url), line);
        assertEquals(0, output.exitCode(), output.toString());
        return output.err();
    }

    private void commitFor(Duration time) {
        long end = System.nanoTime() + time.toNanos();
        while (System.nanoTime() < end) {
            tidb.sql(
                    "set resource group shop; insert into test.t (id) values ("
                            + commits
                            + "); do sleep(0.2)");
            commits++;
        }
        System.out.println(Instant.now() + " commits: " + commits);
    }

    private boolean servesWhileLoading() {
        return TestHttp.plain()
                .outcome("GET", url(0) + "/pd/api/v1/admin/identity", "")
                .contains("\"serves_timestamps\": true");
    }

    private long reconnects() throws IOException {
        return Files.readAllLines(directory.resolve("tikv/log")).stream()
                .filter(line -> line.contains("trying to update PD client done"))
                .count();
    }

    private NodeProcess member(int number, String... more) {
        String name = "pd" + number;
        NodeProcess node = cluster.start(name, more);
        node.awaitWhileAlive(
                name,
                () ->
                        TestHttp.plain()
                                .outcome("GET", url(number) + "/pd/api/v2/readyz", "")
                                .startsWith("200"));
        return node;
    }

    private String url(int number) {
        return cluster.clientUrl("pd" + number);
    }

    private <T extends AutoCloseable> T own(T process) {
        processes.push(process);
        return process;
    }
}
