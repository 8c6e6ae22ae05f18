package org.pdtoolkit.tests.process;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pdtoolkit.tests.support.Await;
import org.pdtoolkit.tests.support.ClusterSpec;
import org.pdtoolkit.tests.support.Ports;

/**
 * Tests members whose machine becomes unreachable without closing its connections, and then
 * returns.
 */
@Tag("long")
class LostPeerTest {
    private static final Duration NOTICED = Duration.ofSeconds(5);
    private static final Duration USED_AGAIN = Duration.ofSeconds(2);

    @TempDir Path directory;
    @AutoClose private ProcessCluster members;

    @BeforeEach
    void create() {
        members =
                new ProcessCluster(
                        ClusterSpec.of(0, directory)
                                .flags("--etcd-only")
                                .jvmFlags(name -> jvmFlags()));
    }

    /**
     * Two members run on one side of the link and one on the other. Both sides must detect the
     * partition.
     */
    @Test
    void aPartitionIsDetectedAndPeersReconnectPromptlyWhenItHeals() {
        try (TestHosts cable = hostsOrSkip(2)) {
            List<NodeProcess> nodes = new ArrayList<>();
            try {
                for (int i = 1; i <= 3; i++) {
                    nodes.add(member(i).in(cable.namespace(i / 3)));
                }
                nodes.forEach(NodeProcess::start);
                awaitLines(nodes, "ready to serve client requests", 1, Await.LIMIT);
                awaitLines(nodes, "peer connected:", 2, Await.LIMIT);
                cable.cut(0, 1);
                awaitLines(nodes.subList(0, 2), "peer lost:", 1, NOTICED);
                awaitLines(nodes.subList(2, 3), "peer lost:", 2, NOTICED);
                cable.mend();
                awaitLines(nodes.subList(0, 2), "peer connected:", 3, USED_AGAIN);
                awaitLines(nodes.subList(2, 3), "peer connected:", 4, USED_AGAIN);
            } finally {
                nodes.forEach(NodeProcess::close);
            }
        }
    }

    static TestHosts hostsOrSkip(int count) {
        try {
            return TestHosts.create(count);
        } catch (UnsupportedOperationException e) {
            return Assumptions.abort(e.getMessage());
        }
    }

    private NodeProcess member(int number) {
        String url = "http://" + TestHosts.address(number / 3) + ":";
        String cluster =
                "pd1=http://%1$s:2380,pd2=http://%1$s:2480,pd3=http://%2$s:2580"
                        .formatted(TestHosts.address(0), TestHosts.address(1));
        return members.add(
                "pd" + number,
                "--client-urls=" + url + (2279 + 100 * number),
                "--peer-urls=" + url + (2280 + 100 * number),
                "--initial-cluster=" + cluster);
    }

    private Path hosts() {
        return directory.resolve("hosts");
    }

    private List<String> jvmFlags() {
        return Files.exists(hosts()) ? List.of("-Djdk.net.hosts.file=" + hosts()) : List.of();
    }

    private static void awaitLines(
            List<NodeProcess> nodes, String text, int count, Duration patience) {
        for (NodeProcess node : nodes) {
            Await.until(
                    "line \"" + text + "\" for the " + count + ". time in " + node.name(),
                    patience,
                    () -> lines(node, text) >= count);
        }
    }

    private static long lines(NodeProcess node, String text) {
        return Pattern.compile(Pattern.quote(text)).matcher(node.output()).results().count();
    }

    /**
     * The member returns with a new IP address, as a Kubernetes pod does. By default Java would
     * cache the old address for 30 seconds.
     */
    @Test
    void aMemberIsFoundUnderTheNewAddressOfItsName() throws IOException {
        int port = Ports.free(4);
        String cluster = "pd1=http://pd1.test:%d,pd2=http://pd2.test:%d".formatted(port, port + 1);
        Files.writeString(hosts(), "127.0.0.1 pd1.test localhost\n127.0.0.2 pd2.test\n");
        try (NodeProcess stays = named("pd1", "127.0.0.1", port, cluster);
                NodeProcess before = named("pd2", "127.0.0.2", port + 1, cluster);
                NodeProcess after = named("pd2", "127.0.0.3", port + 1, cluster)) {
            stays.start();
            before.start();
            awaitLines(List.of(stays), "ready to serve client requests", 1, Await.LIMIT);
            before.kill();
            awaitLines(List.of(stays), "peer lost:", 1, NOTICED);
            awaitLines(List.of(stays), "no quorum: 1 of 2 members", 1, Await.LIMIT);
            Files.writeString(hosts(), "127.0.0.1 pd1.test localhost\n127.0.0.3 pd2.test\n");
            long moved = System.nanoTime();
            after.start();
            awaitLines(List.of(stays), "peer connected:", 2, Await.LIMIT);
            Duration took = Duration.ofNanos(System.nanoTime() - moved);
            assertTrue(took.toSeconds() < 20, "found after " + took);
        }
    }

    private NodeProcess named(String name, String address, int peerPort, String cluster) {
        return members.add(
                name,
                "--client-urls=http://" + address + ":" + (peerPort + 2),
                "--peer-urls=http://" + address + ":" + peerPort,
                "--advertise-peer-urls=http://" + name + ".test:" + peerPort,
                "--initial-cluster=" + cluster);
    }
}
