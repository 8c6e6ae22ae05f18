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
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pdtoolkit.tests.support.Await;
import org.pdtoolkit.tests.support.ClusterSpec;

/**
 * Operator mistakes and invalid client input produce a clear error and the right status, and lose
 * no data.
 */
@Tag("long")
class BadInputTest {
    private static final int GARBAGE_CONNECTIONS = 10_000;

    @TempDir static Path shared;

    /** A one-member cluster, shared by the tests that must not affect it. */
    @AutoClose private static ProcessCluster lone;

    @TempDir Path directory;

    @BeforeAll
    static void start() {
        lone = new ProcessCluster(ClusterSpec.of(1, shared));
        lone.start();
        lone.awaitLeader();
    }

    @Test
    void aFlagTypoGetsASuggestion() {
        NodeProcess node = lone.start("typo", "--data-dirr=" + directory.resolve("x"));
        assertEquals(2, node.await(Await.SECONDS));
        refusedCleanly(node, "--data-dir");
        assertFalse(Files.exists(directory.resolve("x")));
        assertFalse(Files.exists(lone.dataDir("typo")));
    }

    @Test
    void aPortInUseIsNamedAndTheDataDirStaysUntouched() throws IOException {
        ProcessCluster cluster = new ProcessCluster(ClusterSpec.of(1, directory));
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
        try (ProcessCluster cluster = new ProcessCluster(ClusterSpec.of(1, directory))) {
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
        NodeProcess second =
                lone.start("second", "--name=pd1", "--data-dir=" + lone.dataDir("pd1"));
        assertEquals(1, second.await(Await.SECONDS));
        refusedCleanly(second, shared.resolve("pd1").resolve("data").toString());
        assertTrue(lone.leader().isPresent(), "the first node must be unaffected");
    }

    /** As in etcd, flags cannot change the identity of the member in an existing data directory. */
    @Test
    void aDataDirKeepsItsMemberWhateverTheFlagsSay() {
        try (ProcessCluster cluster = new ProcessCluster(ClusterSpec.of(1, directory))) {
            cluster.start();
            cluster.awaitLeader();
            NodeProcess node = cluster.nodes().get(0);
            node.stop();
            try (PdEndpoints endpoints = new PdEndpoints(List.of(cluster.clientUrl("other")));
                    NodeProcess other =
                            cluster.start(
                                    "other",
                                    "--name=pd1",
                                    "--data-dir=" + cluster.dataDir("pd1"),
                                    "--initial-cluster-token=other",
                                    "--initial-cluster-state=existing")) {
                Await.until("a leader", () -> endpoints.leaderUrl().isPresent());
                assertTrue(other.isAlive());
            }
            cluster.start();
            cluster.awaitLeader();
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
