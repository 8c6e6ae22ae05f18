package org.pdtoolkit.tests.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pdtoolkit.net.support.NotifyListener;
import org.pdtoolkit.storage.Capability;
import org.pdtoolkit.storage.Storage;
import org.pdtoolkit.storage.StorageOption;
import org.pdtoolkit.storage.StorageProvider;
import org.pdtoolkit.tests.support.Await;
import org.pdtoolkit.tests.support.Ports;

/** Tests the exit code of a failed start, and that systemd receives no READY before it. */
@Tag("long")
class FailedStartTest {

    @TempDir Path directory;

    private int port;

    /** A backend that fails like a jar with a missing dependency, or like one with a bug. */
    public static final class BrokenProvider implements StorageProvider {
        @Override
        public String name() {
            return "broken";
        }

        @Override
        public int apiVersion() {
            return API_VERSION;
        }

        @Override
        public Set<Capability> capabilities() {
            return Set.of(Capability.DURABLE);
        }

        @Override
        public List<StorageOption> options() {
            return List.of();
        }

        @Override
        public Storage open(Path path, Map<String, String> options) {
            throw options.isEmpty()
                    ? new NoClassDefFoundError("x/Gone")
                    : new AssertionError("bug");
        }
    }

    @BeforeEach
    void prepare() throws IOException {
        port = Ports.free(3);
        Files.createFile(directory.resolve("file"));
    }

    /**
     * Returns a process. In {@code words}, DIR is the test's directory, DEAD is an address without
     * a listener, NODE stands for a member's name and URLs, and REGISTRY for a discovery at DEAD.
     */
    private NodeProcess process(String words, String provider) throws IOException {
        Path services = Files.createDirectories(directory.resolve("plugin/META-INF/services"));
        Files.writeString(services.resolve(StorageProvider.class.getName()), provider);
        String node =
                "--name=pd1 --client-urls=http://127.0.0.1:%d --peer-urls=http://127.0.0.1:%d";
        List<String> arguments = new ArrayList<>();
        for (String word :
                words.replace("NODE", node.formatted(port, port + 1))
                        .replace("REGISTRY", "--discovery-endpoints=DEAD --discovery-token=t")
                        .replace("DEAD", "127.0.0.1:" + (port + 2))
                        .split(" ")) {
            arguments.add(word.replace("DIR", directory.toString()));
        }
        String classPath =
                directory.resolve("plugin") + ":" + System.getProperty("java.class.path");
        List<String> jvm = provider.isEmpty() ? List.of() : List.of("-cp", classPath);
        return new NodeProcess("pd1", arguments, directory.resolve("log"), jvm);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    NODE --data-dir=DIR/d --storage=mine             | x.Missing | x.Missing
                    NODE --data-dir=DIR/d --storage=broken                     | | x/Gone
                    NODE --data-dir=DIR/d --storage=broken --storage-options=a=b | | Error: bug
                    storage import DIR/file --data-dir=DIR/d --to=broken       | | x/Gone
                    NODE --data-dir=DIR/file --proxy=on                        | | not a directory
                    """)
    void whateverIsThrownTheExitCodeIsOne(String words, String provider, String cause)
            throws IOException {
        try (NodeProcess node =
                process(words, provider == null ? BrokenProvider.class.getName() : provider)) {
            node.start();
            assertEquals(1, node.await(Await.SECONDS), node.output());
            List<String> lines = node.output().lines().toList();
            assertTrue(lines.getLast().contains(cause), node.output());
        }
    }

    @Test
    void aBrokenBackendDoesNotStopAMemberThatDoesNotUseIt() throws IOException {
        try (NotifyListener systemd = new NotifyListener(directory + "/notify");
                NodeProcess node = process("NODE --data-dir=DIR/d", "x.Missing")) {
            node.with(Map.of("NOTIFY_SOCKET", systemd.address())).start();
            systemd.await("READY=1");
            assertEquals(0, node.stop());
        }
    }

    /** The unit restarts a member after exit code 1, but not after 2. */
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    --data-dir=DIR/d --join=DEAD                        | 0  | 1 | cannot listen
                    --data-dir=DIR/d REGISTRY                           | 1  | 1 | cannot listen
                    --data-dir=DIR/d REGISTRY --proxy=on                | 0  | 1 | cannot listen
                    --data-dir=DIR/d --join=DEAD                        | -1 | 1 | cannot join
                    --data-dir=DIR/file REGISTRY                        | -1 | 2 | not a directory
                    --data-dir=DIR/d REGISTRY --storage-options=a=b     | -1 | 2 | option "a"
                    --data-dir=DIR/d --log-file=DIR/file/log            | -1 | 2 | not a directory
                    --data-dir=DIR/file --initial-cluster-state=existing | -1 | 2 | not a directory
                    """)
    void systemdGetsNoReady(String flags, int takenPort, int code, String cause)
            throws IOException {
        int taken = takenPort < 0 ? 0 : port + takenPort;
        try (ServerSocket other = new ServerSocket(taken, 1, InetAddress.getByName("127.0.0.1"));
                NotifyListener systemd = new NotifyListener(directory + "/notify");
                NodeProcess node = process("NODE " + flags, "")) {
            assertTrue(other.isBound());
            node.with(Map.of("NOTIFY_SOCKET", systemd.address())).start();
            assertEquals(code, node.await(Await.SECONDS), node.output());
            assertTrue(node.output().contains(cause), node.output());
            assertFalse(systemd.received().contains("READY=1"), node.output());
        }
    }

    @Test
    void aMemberThatWaitsInDiscoveryIsReadyAndLeavesItsDirectoryUnused() throws IOException {
        Path data = Files.createDirectory(directory.resolve("d"));
        try (NotifyListener systemd = new NotifyListener(directory + "/notify");
                NodeProcess node = process("NODE --data-dir=DIR/d REGISTRY", "")) {
            node.with(Map.of("NOTIFY_SOCKET", systemd.address())).start();
            systemd.await("READY=1");
            try (Stream<Path> files = Files.list(data)) {
                assertEquals(List.of(), files.toList());
            }
            assertEquals(0, node.stop());
        }
    }
}
