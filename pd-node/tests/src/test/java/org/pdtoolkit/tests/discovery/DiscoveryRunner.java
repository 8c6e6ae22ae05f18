package org.pdtoolkit.tests.discovery;

import static org.junit.jupiter.api.Assertions.assertThrows;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.pdtoolkit.config.ConfigLoader;
import org.pdtoolkit.config.LoadResult;
import org.pdtoolkit.member.start.InitialCluster;
import org.pdtoolkit.member.start.NodeStartException;
import org.pdtoolkit.server.start.discovery.Discovery;
import org.pdtoolkit.tests.support.Await;

/**
 * Runs cluster discovery in the test's JVM, in the same way as a node with an empty data directory.
 * Thread-safe.
 */
final class DiscoveryRunner implements AutoCloseable {
    /** The peer port for tests with only one node. No process opens this port. */
    static final int PORT = 20_001;

    private final Path directory;
    private final List<String> flags;
    private final ExecutorService threads = Executors.newCachedThreadPool();

    /**
     * Creates a client.
     *
     * @param directory parent of the data directories, which are never created
     * @param flags flags for every node
     */
    DiscoveryRunner(Path directory, String... flags) {
        this.directory = directory;
        this.flags = List.of(flags);
    }

    /**
     * Blocks until the initial members are known.
     *
     * @param peerPort a loopback port, which is not opened
     * @param more additional flags for this node
     */
    InitialCluster discover(String name, int peerPort, String... more) {
        return discovery(name, peerPort, more).initialCluster();
    }

    /** Starts discovery in the background. Pass the returned future to {@link #awaitResult}. */
    Future<InitialCluster> discoverAsync(String name, int peerPort) {
        return CompletableFuture.supplyAsync(() -> discover(name, peerPort), threads);
    }

    /** Runs discovery, asserts that it fails, and returns the error message. */
    String refusal(String name, int peerPort, String... more) {
        return assertThrows(NodeStartException.class, () -> discover(name, peerPort, more))
                .getMessage();
    }

    /** Fetches the peer URLs of the initial members without registering, as a proxy does. */
    Future<List<String>> observeAsync() {
        return CompletableFuture.supplyAsync(() -> discovery("proxy", 1).peerUrls(), threads);
    }

    /** Waits for a result, with a timeout. */
    static <T> T awaitResult(Future<T> answer) throws Exception {
        return answer.get(Await.SECONDS, TimeUnit.SECONDS);
    }

    private Discovery discovery(String name, int peerPort, String... more) {
        List<String> all = new ArrayList<>(flags);
        all.addAll(List.of(more));
        all.add("--name=" + name);
        all.add("--data-dir=" + directory.resolve(name));
        all.add("--peer-urls=http://127.0.0.1:" + peerPort);
        LoadResult result = ConfigLoader.load(all.toArray(String[]::new), Map.of());
        if (result instanceof LoadResult.Exit exit) {
            throw new IllegalArgumentException(exit.stderrText());
        }
        return new Discovery(((LoadResult.Start) result).config());
    }

    @Override
    public void close() {
        threads.shutdownNow();
    }
}
