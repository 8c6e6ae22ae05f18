package org.pdtoolkit.tests.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import org.pdtoolkit.tests.support.Await;
import org.pdtoolkit.tests.support.ClusterSpec;

/** Changes the leader of real members under HTTP requests, and reads what pdctl says about it. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("long")
class PlannedLeaderChangeTest {
    private static final List<String> NAMES = List.of("pd1", "pd2", "pd3");
    private static final String V1 = "/pd/api/v1";

    private PlainClient client;
    @AutoClose private ProcessCluster cluster;
    private Path home;

    @BeforeAll
    void start(@TempDir Path directory) {
        home = directory;
        cluster =
                new ProcessCluster(
                        ClusterSpec.of(List.of("file", "h2", "file"), directory)
                                .flags(
                                        "--leader-priority-check-interval=1h",
                                        "--election-interval=3s"));
        cluster.start();
        client = new PlainClient(cluster);
        client.bootstrap();
        awaitReady();
    }

    private void awaitReady() {
        for (String name : NAMES) {
            Await.until(
                    name + " with the regions",
                    () -> client.send(name, "GET", "/pd/api/v2/ready", "").startsWith("200"));
        }
    }

    private String pdctl(String member, String line) {
        Pdctl.Output output =
                Pdctl.inProcess(
                        Map.of("HOME", home.toString(), "PD_ADDR", cluster.clientUrl(member)),
                        line + " --timeout 60s");
        assertEquals(0, output.exitCode(), output.err());
        return output.out();
    }

    private void request(String member, List<String> failures) {
        List<String> responses = new ArrayList<>();
        responses.add(client.send(member, "GET", V1 + "/store/1", ""));
        responses.add(client.send(member, "GET", "/pd/api/v2/keyspaces", ""));
        String group = V1 + "/config/rule_group/" + member;
        responses.add(
                client.send(
                        member,
                        "POST",
                        V1 + "/config/rule_group",
                        "{\"id\":\"" + member + "\",\"index\":1}"));
        responses.add(client.send(member, "GET", group, ""));
        responses.add(client.send(member, "DELETE", group, ""));
        responses.stream().filter(one -> !one.startsWith("200 ")).forEach(failures::add);
    }

    @Test
    @Order(1)
    void noRequestFailsDuringTransfersAndResignations() {
        List<String> failures = new CopyOnWriteArrayList<>();
        AtomicBoolean running = new AtomicBoolean(true);
        AtomicInteger turns = new AtomicInteger();
        ExecutorService clients = Executors.newCachedThreadPool();
        List<CompletableFuture<Void>> loads = new ArrayList<>();
        for (String name : NAMES) {
            Runnable load =
                    () -> {
                        while (running.get()) {
                            request(name, failures);
                            turns.incrementAndGet();
                        }
                    };
            loads.add(CompletableFuture.runAsync(load, clients));
        }
        try {
            for (int change = 0; change < 9; change++) {
                int before = turns.get();
                Await.until("requests", () -> turns.get() > before + NAMES.size());
                String target = NAMES.get(change % NAMES.size());
                pdctl("pd1", "member leader " + (change < 6 ? "transfer " + target : "resign"));
            }
        } finally {
            running.set(false);
            loads.forEach(CompletableFuture::join);
            clients.shutdown();
        }

        assertEquals(List.of(), failures);
    }

    @Test
    @Order(2)
    void aStoppedLeaderHandsOverByPriorityAndRequestsWaitForIt() {
        // Either follower may be the next in id order, so both are preferred once.
        for (String preferred : List.of("pd2", "pd3")) {
            pdctl("pd1", "member leader transfer pd1");
            for (String name : NAMES) {
                pdctl(
                        "pd1",
                        "member leader_priority " + name + (name.equals(preferred) ? " 5" : " -1"));
            }
            Await.until(
                    "a ready successor",
                    () ->
                            pdctl("pd1", "explain leader")
                                    .contains("stopped, " + preferred + " follows"));

            CompletableFuture<Integer> exit =
                    CompletableFuture.supplyAsync(cluster.node("pd1")::stop);
            List<String> failures = new ArrayList<>();
            while (!exit.isDone()) {
                request("pd2", failures);
            }

            assertEquals(List.of(), failures);
            assertEquals(preferred, cluster.awaitLeader());
            cluster.node("pd1").start();
            awaitReady();
        }
    }

    @Test
    @Order(3)
    void theElectionAfterAKillIsExplained() {
        pdctl("pd1", "member leader transfer pd1");
        cluster.node("pd1").kill();
        String winner = cluster.awaitLeader();
        String voter = winner.equals("pd2") ? "pd3" : "pd2";
        Await.until(
                "the record",
                () -> pdctl(voter, "member history --jq .[0].cause").contains("gone"));

        String text = pdctl(voter, "explain leader -o table");

        assertTrue(text.contains("Why " + winner + "\npd1 crashed or lost its connection"), text);
        assertTrue(text.contains("pd1 did not respond, " + voter + " granted"), text);
        assertTrue(
                Pattern.compile("(?m)^" + winner + " .*campaigns.*serves").matcher(text).find(),
                text);
        assertTrue(text.contains("pd1 (priority -1) cannot take over"), text);
        String history = pdctl(voter, "member history --jq .[0].detection_ms");
        assertTrue(Long.parseLong(history.strip()) >= 2_000, history);
    }

    @Test
    @Order(4)
    void withoutAQuorumEachMemberSaysWhatItWaitsFor() {
        cluster.node("pd3").kill();
        Await.until(
                "pd2 without a quorum",
                () ->
                        pdctl("pd2", "explain leader --jq .waiting.pd2")
                                .contains("1 of 3 voters and needs 2; it waits for pd1 or pd3"));

        assertEquals(
                "[[\"pd1\",null,null],[\"pd2\",\"h2\",true],[\"pd3\",null,null]]\n",
                pdctl("pd2", "member status --jq map([.name,.storage,.has_regions])"));
    }
}
