package org.pdtoolkit.tests.support;

import java.nio.file.Path;
import java.util.List;

/**
 * The members that a test or a benchmark starts from a {@link ClusterSpec}. {@code EmbeddedCluster}
 * in the server's tests runs them in this JVM, and {@code ProcessCluster} as processes.
 *
 * @param <N> the type of a running node
 */
public interface ClusterFixture<N> extends AutoCloseable {
    ClusterSpec spec();

    /** Starts the initial members, without waiting for an election. */
    void start();

    /**
     * Starts one node with further flags, which override those of the spec. A new name gets its own
     * ports and directory, and no {@code --initial-cluster}.
     */
    N start(String name, String... flags);

    /** Stops a node gracefully. */
    void stop(String name);

    N node(String name);

    /** Waits until a PD leader serves, and returns its name. */
    String awaitLeader();

    default String clientUrl(String name) {
        return spec().clientUrl(name);
    }

    /** Returns the client URLs of the initial members. */
    default List<String> clientUrls() {
        return spec().names().stream().map(this::clientUrl).toList();
    }

    default String peerUrl(String name) {
        return spec().peerUrl(name);
    }

    default Path dataDir(String name) {
        return spec().dataDir(name);
    }

    /** Ends all nodes, and closes the fixture's clients. */
    @Override
    void close();
}
