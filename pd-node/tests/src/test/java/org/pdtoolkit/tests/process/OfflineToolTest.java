package org.pdtoolkit.tests.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.pdtoolkit.member.disk.StorageChoice;
import org.pdtoolkit.tests.check.TsoHistory;
import org.pdtoolkit.tests.support.Await;
import org.pdtoolkit.tests.support.ClusterSpec;
import org.pdtoolkit.tools.storage.StorageCommand;

/** Runs {@code pd-node storage} as a process on the data directories of real nodes. */
@Tag("long")
class OfflineToolTest {
    private static final int IN_USE = 4;

    /** The data directory of a stopped node. Tests only read it. */
    private static Path written;

    @TempDir private Path directory;

    private int commands;

    @BeforeAll
    static void writeSomething(@TempDir Path shared) {
        try (ProcessCluster cluster = new ProcessCluster(ClusterSpec.of(1, shared))) {
            cluster.start();
            cluster.awaitLeader();
            write(cluster, 300);
            assertEquals(0, cluster.node("pd1").stop());
        }
        written = shared.resolve("pd1").resolve("data");
    }

    static List<String> backends() {
        return List.copyOf(StorageChoice.available().keySet());
    }

    private NodeProcess tool(Object... words) {
        List<String> arguments = new ArrayList<>(List.of("storage"));
        List.of(words).forEach(word -> arguments.add(word.toString()));
        Path log = directory.resolve("tool" + commands++ + ".log");
        return new NodeProcess("storage", arguments, log);
    }

    private String run(int code, Object... words) {
        try (NodeProcess tool = tool(words)) {
            tool.start();
            assertEquals(code, tool.await(Await.SECONDS), tool.output());
            return tool.output();
        }
    }

    /**
     * Runs a {@code pd-node storage} command in this JVM and returns its output. Used only to
     * inspect the results of other commands, which needs no separate process.
     */
    private static String look(String command, Path data) {
        ByteArrayOutputStream said = new ByteArrayOutputStream();
        PrintStream out = new PrintStream(said, true, StandardCharsets.UTF_8);
        String[] words = {command, data.toString()};
        int code = StorageCommand.run(words, InputStream.nullInputStream(), out, out);
        String text = said.toString(StandardCharsets.UTF_8);
        assertEquals(0, code, text);
        return text;
    }

    /**
     * A node starts from a copy of its data in another backend. Its writes are preserved and its
     * timestamps keep increasing.
     */
    @ParameterizedTest
    @MethodSource("backends")
    void aNodeStartsFromACopyInAnotherBackend(String backend) {
        String original =
                backends().stream().filter(b -> !b.equals(backend)).findFirst().orElse(backend);
        List<String> flags = List.of("--snapshot-count=50", "--snapshot-catchup-entries=10");
        Path data = directory.resolve("pd1").resolve("data");
        try (ProcessCluster cluster =
                new ProcessCluster(ClusterSpec.of(List.of(original), directory).flags(flags))) {
            cluster.start();
            cluster.awaitLeader();
            long clusterId = cluster.endpoints().clusterId();
            KvWriter writer = write(cluster, 200);
            TsoHistory before = timestamps(cluster, 0);
            String refusal = run(IN_USE, "verify", data);
            assertTrue(refusal.contains("process " + cluster.node("pd1").pid()), refusal);
            assertEquals(0, cluster.node("pd1").stop());

            Path copy = copied(data, backend);
            String copied = digest(look("verify", copy));
            try (NodeProcess node =
                    cluster.add("pd1", "--data-dir=" + copy, "--storage=" + backend)) {
                node.start();
                cluster.awaitLeader();
                assertEquals(clusterId, cluster.endpoints().clusterId());
                assertEquals(List.of(), writer.lost());
                TsoHistory after = timestamps(cluster, 1);
                assertEquals(List.of(), TsoHistory.violations(List.of(before, after)));
                write(cluster, 20);
                assertEquals(0, node.stop(), node.output());
            }
            assertNotEquals(copied, digest(look("verify", copy)));
        }
    }

    /**
     * Inspects a data directory and copies it to another backend, once by export and import and
     * once by convert.
     */
    private Path copied(Path data, String backend) {
        Path copy = directory.resolve("copy");
        Path export = directory.resolve("node.export");
        String verified = run(0, "verify", data);
        assertTrue(verified.contains("no damage"), verified);
        String inspected = look("inspect", data);
        assertTrue(inspected.contains("name pd1"), inspected);
        run(0, "export", data, "--output", export);
        run(0, "import", export, "--data-dir", copy, "--to", backend);
        assertEquals(digest(verified), digest(look("verify", copy)));
        Path converted = directory.resolve("converted");
        run(0, "convert", data, "--to", backend, "--output", converted);
        assertEquals(digest(verified), digest(look("verify", converted)));
        return copy;
    }

    private static String digest(String output) {
        return output.replaceAll("(?s).*digest ([0-9a-f]{64}).*", "$1");
    }

    private static KvWriter write(ProcessCluster cluster, int count) {
        KvWriter writer = new KvWriter(cluster.endpoints()).start();
        try {
            Await.until("writes", () -> writer.acknowledged() >= count);
        } finally {
            writer.close();
        }
        return writer;
    }

    private static TsoHistory timestamps(ProcessCluster cluster, long seed) {
        TsoClient client = new TsoClient(cluster.endpoints(), seed).start();
        try {
            Await.until("timestamps", () -> client.answered() >= 100);
        } finally {
            client.close();
        }
        return client.history();
    }

    /**
     * The import reads from a pipe that withholds the end of the input, so the kill happens
     * mid-import.
     */
    @ParameterizedTest
    @MethodSource("backends")
    void aKilledImportLeavesNoDirectoryAndCanBeRepeated(String backend)
            throws IOException, InterruptedException {
        Path export = directory.resolve("node.export");
        run(0, "export", written, "--output", export);
        Path copy = directory.resolve("copy");
        Path pipe = directory.resolve("pipe");
        assertEquals(0, new ProcessBuilder("mkfifo", pipe.toString()).start().waitFor());
        byte[] stream = Files.readAllBytes(export);
        try (NodeProcess killed = tool("import", pipe, "--data-dir", copy, "--to", backend)) {
            killed.start();
            try (OutputStream out = Files.newOutputStream(pipe)) {
                out.write(stream, 0, stream.length - 1);
                Path unfinished = directory.resolve("copy.importing").resolve("data");
                Await.until("an import in progress", () -> Files.exists(unfinished));
                String running = run(IN_USE, "import", export, "--data-dir", copy, "--to", backend);
                assertTrue(running.contains("another import"), running);
                assertTrue(
                        killed.isAlive(),
                        "the import exited before it was killed: " + killed.output());
                killed.kill();
            }
        }
        assertFalse(Files.exists(copy));
        assertTrue(Files.exists(directory.resolve("copy.importing").resolve("data")));

        run(0, "import", export, "--data-dir", copy, "--to", backend);

        look("verify", copy);
        assertFalse(Files.exists(directory.resolve("copy.importing")));
    }

    @Test
    void anExportOntoAFullDeviceFailsAndLeavesTheDevice() throws IOException {

        String output = run(1, "export", written, "--output", "/dev/full");

        assertTrue(output.contains("No space left"), output);
        assertTrue(Files.exists(Path.of("/dev/full")));
    }
}
