package org.pdtoolkit.tests.robustness;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.ManagedChannel;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.pdtoolkit.net.support.RawHttp;
import org.pdtoolkit.tests.process.NodeProcess;
import org.pdtoolkit.tests.process.ProcessCluster;
import org.pdtoolkit.tests.support.Await;
import org.pdtoolkit.tests.support.ClusterSpec;
import org.pdtoolkit.tests.support.Elections;
import org.pdtoolkit.wire.metapb.Peer;
import org.pdtoolkit.wire.metapb.Region;
import org.pdtoolkit.wire.metapb.RegionEpoch;
import org.pdtoolkit.wire.metapb.Store;
import org.pdtoolkit.wire.metapb.StoreLabel;
import org.pdtoolkit.wire.pdpb.BootstrapRequest;
import org.pdtoolkit.wire.pdpb.PDGrpc;

/** The options and the checks of nodes that have a heap of 256 MiB and exit when it is full. */
final class SmallHeaps {
    private static final List<String> JVM_FLAGS =
            List.of(
                    "-Xmx256m",
                    "-XX:+ExitOnOutOfMemoryError",
                    "-XX:-OmitStackTraceInFastThrow",
                    "-Xms256m",
                    "-XX:-UseSerialGC",
                    "-XX:+UseG1GC",
                    "-XX:CompileThresholdScaling=1");

    /**
     * With these flags a member connects only to its peers, never to the addresses of registered
     * stores.
     */
    private static final List<String> FLAGS =
            List.of("--sync-store-config=false", "--bcrypt-cost=4", "--log-level=warn");

    private static final Pattern STACK_TRACE =
            Pattern.compile("(?m)^(?!\tat |\t?Caused by).*(\n\tat .*){1,10}");

    /** Prevents an election when a busy machine pauses a member for a few seconds. */
    static final String[] SLOW_ELECTIONS = Elections.SLOW.toArray(String[]::new);

    private SmallHeaps() {}

    /** Starts and bootstraps a cluster. Its proxies get the same heap. */
    static ProcessCluster start(int size, Path directory, String... flags) {
        ClusterSpec spec = ClusterSpec.of(size, directory).flags(FLAGS).flags(flags);
        ProcessCluster cluster = new ProcessCluster(spec.jvmFlags(name -> JVM_FLAGS));
        try {
            cluster.start();
            awaitAll(cluster);
            bootstrap(cluster);
            return cluster;
        } catch (RuntimeException | AssertionError e) {
            cluster.close();
            throw e;
        }
    }

    private static void bootstrap(ProcessCluster cluster) {
        ManagedChannel leader = cluster.channel(cluster.leaderUrl());
        Region first =
                Region.newBuilder()
                        .setId(10)
                        .setRegionEpoch(RegionEpoch.newBuilder().setConfVer(1).setVersion(1))
                        .addPeers(Peer.newBuilder().setId(101).setStoreId(1))
                        .build();
        BootstrapRequest request =
                BootstrapRequest.newBuilder()
                        .setHeader(cluster.header())
                        .setStore(store(1))
                        .setRegion(first)
                        .build();
        assertFalse(PDGrpc.newBlockingStub(leader).bootstrap(request).getHeader().hasError());
    }

    /** Returns a store whose address cannot be dialled. */
    static Store store(long id) {
        return Store.newBuilder()
                .setId(id)
                .setAddress("no address " + id)
                .setVersion("8.5.0")
                .addLabels(StoreLabel.newBuilder().setKey("zone").setValue("z" + id % 3))
                .build();
    }

    /** Waits until every member responds; fails at once if one has exited. */
    static void awaitAll(ProcessCluster members) {
        Await.until(
                "response of every member",
                () -> {
                    members.nodes().forEach(SmallHeaps::assertAlive);
                    return members.clientUrls().stream()
                            .allMatch(url -> members.endpoints().members(url).isPresent());
                });
    }

    static InetSocketAddress address(String url) {
        URI uri = URI.create(url);
        return new InetSocketAddress(uri.getHost(), uri.getPort());
    }

    /**
     * Sends an HTTP request. Writes the whole request before reading the response, as simple
     * clients do.
     */
    static RawHttp.Response http(String url, String method, String target, String body) {
        InetSocketAddress address = address(url);
        try (Socket socket = new Socket(address.getAddress(), address.getPort())) {
            RawHttp http = new RawHttp(socket);
            socket.setSoTimeout(Await.MILLIS);
            http.send(method, target, Map.of("Connection", "close"), body);
            return http.answer();
        } catch (IOException e) {
            throw new UncheckedIOException(method + " " + target, e);
        }
    }

    /** Asserts that the process runs and has logged no stack trace. */
    static void assertHealthy(NodeProcess node) {
        assertAlive(node);
        assertEquals(List.of(), stackTraces(node), node.name());
    }

    static void assertAlive(NodeProcess node) {
        assertTrue(
                node.isAlive(),
                () -> {
                    String log = node.output();
                    return node.name()
                            + " exited:\n"
                            + log.substring(Math.max(0, log.length() - 3_000));
                });
    }

    /** Returns the beginning of each stack trace in the log. */
    static List<String> stackTraces(NodeProcess node) {
        return STACK_TRACE.matcher(node.output()).results().map(MatchResult::group).toList();
    }
}
