package org.pdtoolkit.tests.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pdtoolkit.tests.support.Await;
import org.pdtoolkit.tests.support.Ports;

/**
 * Operator mistakes and invalid client input produce a clear error and the right status, and lose
 * no data.
 */
@Tag("long")
class BadInputTest {
    private static final int GARBAGE_CONNECTIONS = 10_000;

    @TempDir static Path shared;

    /** A one-member cluster, shared by the tests that must not affect it. */
    private static LocalCluster lone;

    @TempDir Path directory;

    @BeforeAll
    static void start() {
        lone = new LocalCluster(List.of("file"), shared, List.of());
        lone.start();
        lone.awaitLeader(Await.LIMIT);
    }

    @AfterAll
    static void stop() {
        lone.close();
    }

    @Test
    void aFlagTypoGetsASuggestion() {
        NodeProcess node = run("typo", List.of("--data-dirr=" + directory.resolve("x")));
        assertEquals(2, node.await(Await.SECONDS));
        refusedCleanly(node, "--data-dir");
        assertFalse(Files.exists(directory.resolve("x")));
    }

    @Test
    void aPortInUseIsNamedAndTheDataDirStaysUntouched() throws IOException {
        LocalCluster cluster = new LocalCluster(List.of("file"), directory, List.of());
        URI url = URI.create(cluster.clientUrls().get(0));
        try (ServerSocket holder = new ServerSocket()) {
            holder.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), url.getPort()));
            cluster.start();
            NodeProcess node = cluster.nodes().get(0);
            assertEquals(1, node.await(Await.SECONDS));
            refusedCleanly(node, "127.0.0.1:" + url.getPort());
            assertFalse(Files.exists(directory.resolve("pd1").resolve("data")));
        } finally {
            cluster.close();
        }
    }

    @Test
    void aDataDirOfPdIsRefusedAndOursIsMarkedAgainstPd() throws IOException {
        Path data = directory.resolve("pd1").resolve("data");
        Files.createFile(Files.createDirectories(data.resolve("member/snap")).resolve("db"));
        try (LocalCluster cluster = new LocalCluster(List.of("file"), directory, List.of())) {
            cluster.start();
            assertEquals(1, cluster.nodes().get(0).await(Await.SECONDS));
            refusedCleanly(cluster.nodes().get(0), "data directory of pd-server or etcd");
        }
        assertEquals(List.of("member"), List.of(data.toFile().list()));
        String marker = "pd1/data/member/wal/0000000000000000-0000000000000000.wal";
        assertTrue(Files.size(shared.resolve(marker)) > 0);
    }

    @Test
    void twoNodesOnOneDataDirAreRefused() {
        int port = Ports.free(2);
        NodeProcess second =
                run(
                        "second",
                        List.of(
                                "--name=pd1",
                                "--data-dir=" + shared.resolve("pd1").resolve("data"),
                                "--client-urls=http://127.0.0.1:" + port,
                                "--peer-urls=http://127.0.0.1:" + (port + 1)));
        assertEquals(1, second.await(Await.SECONDS));
        refusedCleanly(second, shared.resolve("pd1").resolve("data").toString());
        assertTrue(lone.leader().isPresent(), "the first node must be unaffected");
    }

    /** As in etcd, flags cannot change the identity of the member in an existing data directory. */
    @Test
    void aDataDirKeepsItsMemberWhateverTheFlagsSay() {
        try (LocalCluster cluster = new LocalCluster(List.of("file"), directory, List.of())) {
            cluster.start();
            cluster.awaitLeader(Await.LIMIT);
            NodeProcess node = cluster.nodes().get(0);
            node.stop();
            int port = Ports.free(2);
            try (PdEndpoints endpoints = new PdEndpoints(List.of("http://127.0.0.1:" + port));
                    NodeProcess other =
                            run(
                                    "other",
                                    List.of(
                                            "--name=pd1",
                                            "--data-dir="
                                                    + directory.resolve("pd1").resolve("data"),
                                            "--client-urls=http://127.0.0.1:" + port,
                                            "--peer-urls=http://127.0.0.1:" + (port + 1),
                                            "--initial-cluster-token=other",
                                            "--initial-cluster-state=existing"))) {
                Await.until("a leader", () -> endpoints.leaderUrl().isPresent());
                assertTrue(other.isAlive());
            }
            cluster.start();
            cluster.awaitLeader(Await.LIMIT);
        }
    }

    @Test
    void aNodeSurvivesTenThousandGarbageConnectionsOnBothPorts() throws IOException {
        URI client = URI.create(lone.clientUrls().get(0));
        SplittableRandom random = new SplittableRandom(7);
        try (TsoClient load = new TsoClient(lone.endpoints(), 1).start()) {
            Await.until("timestamps", () -> load.answered() > 100);
            for (int i = 0; i < GARBAGE_CONNECTIONS; i++) {
                garbage(client.getPort() + i % 2, random);
            }
            int before = load.answered();
            Await.until("timestamps", () -> load.answered() > before + 100);
        }
        assertTrue(lone.nodes().get(0).isAlive());
        noStackTrace(lone.nodes().get(0));
    }

    private static void garbage(int port, SplittableRandom random) throws IOException {
        byte[] bytes = new byte[1 + random.nextInt(64)];
        random.nextBytes(bytes);
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            socket.getOutputStream().write(bytes);
            // Close with a reset, so that ten thousand sockets do not stay in TIME_WAIT.
            socket.setSoLinger(true, 0);
        }
    }

    @Test
    void anHttpClientOnThePeerPortIsPointedToTheClientPort() throws IOException {
        int peer = URI.create(lone.clientUrls().get(0)).getPort() + 1;
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), peer)) {
            socket.getOutputStream().write("GET / HTTP/1.1\r\nHost: x\r\n\r\n".getBytes());
            String answer = new String(socket.getInputStream().readAllBytes());
            assertTrue(answer.startsWith("HTTP/1.1 421 "), answer);
            assertTrue(answer.contains("client port"), answer);
        }
    }

    private NodeProcess run(String name, List<String> arguments) {
        NodeProcess node =
                new NodeProcess(name, new ArrayList<>(arguments), directory.resolve(name + ".log"));
        node.start();
        return node;
    }

    private static void refusedCleanly(NodeProcess node, String mention) {
        String output = node.output();
        assertTrue(output.contains("pd-node:"), output);
        assertTrue(output.contains(mention), output);
        noStackTrace(node);
    }

    private static void noStackTrace(NodeProcess node) {
        assertNotEquals(true, node.output().contains("\tat "), node.output());
    }
}
