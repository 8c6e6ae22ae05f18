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
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.pdtoolkit.net.support.RawHttp;
import org.pdtoolkit.tests.process.LocalCluster;
import org.pdtoolkit.tests.process.NodeProcess;
import org.pdtoolkit.tests.support.Await;
import org.pdtoolkit.tests.support.Elections;
import org.pdtoolkit.wire.metapb.Peer;
import org.pdtoolkit.wire.metapb.Region;
import org.pdtoolkit.wire.metapb.RegionEpoch;
import org.pdtoolkit.wire.metapb.Store;
import org.pdtoolkit.wire.metapb.StoreLabel;
import org.pdtoolkit.wire.pdpb.BootstrapRequest;
import org.pdtoolkit.wire.pdpb.PDGrpc;
import org.pdtoolkit.wire.pdpb.RequestHeader;

/** A bootstrapped cluster whose members have a heap of 256 MiB and exit when it is full. */
final class SmallCluster implements AutoCloseable {
    static final List<String> JVM_FLAGS =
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

    private final LocalCluster members;
    private final RequestHeader header;

    SmallCluster(int size, Path directory, String... moreFlags) {
        List<String> flags = new ArrayList<>(FLAGS);
        flags.addAll(List.of(moreFlags));
        members =
                new LocalCluster(
                        Collections.nCopies(size, "file"), directory, flags, name -> JVM_FLAGS);
        try {
            members.start();
            awaitAll();
            String leader = leaderUrl();
            header =
                    RequestHeader.newBuilder()
                            .setClusterId(members.endpoints().clusterId())
                            .build();
            bootstrap(leader);
        } catch (RuntimeException | AssertionError e) {
            members.close();
            throw e;
        }
    }

    private void bootstrap(String leader) {
        Region first =
                Region.newBuilder()
                        .setId(10)
                        .setRegionEpoch(RegionEpoch.newBuilder().setConfVer(1).setVersion(1))
                        .addPeers(Peer.newBuilder().setId(101).setStoreId(1))
                        .build();
        BootstrapRequest request =
                BootstrapRequest.newBuilder()
                        .setHeader(header)
                        .setStore(store(1))
                        .setRegion(first)
                        .build();
        assertFalse(
                PDGrpc.newBlockingStub(channel(leader)).bootstrap(request).getHeader().hasError());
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
    void awaitAll() {
        Await.until(
                "response of every member",
                () -> {
                    members.nodes().forEach(SmallCluster::assertAlive);
                    return members.clientUrls().stream()
                            .allMatch(url -> members.endpoints().members(url).isPresent());
                });
    }

    LocalCluster members() {
        return members;
    }

    RequestHeader header() {
        return header;
    }

    String leaderUrl() {
        return members.clientUrl(members.awaitLeader(Await.LIMIT));
    }

    String followerUrl() {
        String leader = leaderUrl();
        return members.clientUrls().stream()
                .filter(url -> !url.equals(leader))
                .findFirst()
                .orElseThrow();
    }

    ManagedChannel channel(String url) {
        return members.endpoints().channel(url);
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

    @Override
    public void close() {
        members.close();
    }
}
