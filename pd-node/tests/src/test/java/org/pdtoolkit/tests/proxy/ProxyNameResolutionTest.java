package org.pdtoolkit.tests.proxy;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.grpc.ConnectivityState;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pdtoolkit.tests.process.NodeProcess;
import org.pdtoolkit.tests.process.PdEndpoints;
import org.pdtoolkit.tests.support.Await;
import org.pdtoolkit.tests.support.Ports;

/** Changes the address behind a member's host name while a gRPC client stays on the proxy. */
@Tag("long")
class ProxyNameResolutionTest {
    @TempDir private Path directory;

    private final int clientPort = Ports.free(1);
    private final String peerUrl = "http://127.0.0.1:" + Ports.free(1);
    private final String proxyUrl = "http://127.0.0.1:" + Ports.free(1);

    /** A Kubernetes pod gets its DNS record late, and another address after each restart. */
    @Test
    void aClientReachesAMemberWhoseNameResolvesLateAndThenMoves() throws IOException {
        writeHosts("");
        try (NodeProcess before = member("127.0.0.2");
                NodeProcess after = member("127.0.0.3");
                NodeProcess proxy = proxy();
                PdEndpoints client = new PdEndpoints(List.of(proxyUrl))) {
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
        return node(
                "pd1",
                "--client-urls=http://" + address + ":" + clientPort,
                "--advertise-client-urls=http://pd1.test:" + clientPort,
                "--peer-urls=" + peerUrl);
    }

    private NodeProcess proxy() {
        return node(
                "proxy",
                "--proxy=on",
                "--client-urls=" + proxyUrl,
                "--proxy-refresh-interval=500ms",
                "--proxy-failure-wait=500ms");
    }

    private NodeProcess node(String name, String... flags) {
        List<String> arguments = new ArrayList<>(List.of(flags));
        arguments.add("--name=" + name);
        arguments.add("--data-dir=" + directory.resolve(name));
        arguments.add("--initial-cluster=pd1=" + peerUrl);
        return new NodeProcess(
                name,
                arguments,
                directory.resolve(name + ".log"),
                List.of("-Djdk.net.hosts.file=" + directory.resolve("hosts")));
    }
}
