package org.pdtoolkit.tests.proxy;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.grpc.ConnectivityState;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pdtoolkit.tests.process.NodeProcess;
import org.pdtoolkit.tests.process.PdEndpoints;
import org.pdtoolkit.tests.process.ProcessCluster;
import org.pdtoolkit.tests.support.Await;
import org.pdtoolkit.tests.support.ClusterSpec;
import org.pdtoolkit.tests.support.Ports;

/** Changes the address behind a member's host name while a gRPC client stays on the proxy. */
@Tag("long")
class ProxyNameResolutionTest {
    @TempDir private Path directory;

    private final int clientPort = Ports.free(1);
    @AutoClose private ProcessCluster cluster;

    /** A Kubernetes pod gets its DNS record late, and another address after each restart. */
    @Test
    void aClientReachesAMemberWhoseNameResolvesLateAndThenMoves() throws IOException {
        writeHosts("");
        List<String> jvm = List.of("-Djdk.net.hosts.file=" + directory.resolve("hosts"));
        cluster = new ProcessCluster(ClusterSpec.of(1, directory).jvmFlags(name -> jvm));
        String proxyUrl = cluster.clientUrl("proxy");
        NodeProcess before = member("127.0.0.2");
        NodeProcess after = member("127.0.0.3");
        NodeProcess proxy =
                cluster.addProxy(
                        "proxy",
                        "--proxy=on",
                        cluster.spec().initialCluster(),
                        "--proxy-refresh-interval=500ms",
                        "--proxy-failure-wait=500ms");
        try (PdEndpoints client = new PdEndpoints(List.of(proxyUrl))) {
            before.start();
            proxy.start();
            proxy.awaitOutput("the members' client URLs are");
            proxy.awaitOutput("proxying requests");
            Await.until(
                    "a call that fails behind the proxy",
                    () ->
                            client.channel(proxyUrl).getState(true) == ConnectivityState.READY
                                    && client.members(proxyUrl).isEmpty());

            writeHosts("127.0.0.2 pd1.test");
            assertEquals("pd1", client.awaitMembers(proxyUrl).getMembers(0).getName());

            before.kill();
            writeHosts("127.0.0.3 pd1.test");
            after.start();
            assertEquals("pd1", client.awaitMembers(proxyUrl).getMembers(0).getName());
        }
    }

    private void writeHosts(String line) throws IOException {
        Path next = directory.resolve("hosts.next");
        Files.writeString(next, "127.0.0.1 localhost\n" + line + "\n");
        Files.move(next, directory.resolve("hosts"), StandardCopyOption.ATOMIC_MOVE);
    }

    private NodeProcess member(String address) {
        return cluster.add(
                "pd1",
                "--client-urls=http://" + address + ":" + clientPort,
                "--advertise-client-urls=http://pd1.test:" + clientPort);
    }
}
