package org.pdtoolkit.server;

import io.grpc.BindableService;
import io.grpc.ServerInterceptor;
import java.util.List;
import org.pdtoolkit.config.NodeConfig;
import org.pdtoolkit.net.rest.HttpEndpoints;
import org.pdtoolkit.pdapi.grpc.PdCalls;

/**
 * Constructs the objects and API handlers of one feature area, such as stores or keyspaces. {@link
 * NodeWiring} lists all implementations.
 *
 * <p>The constructor takes its dependencies and registers metrics, but starts nothing. The other
 * methods are called once each: first those that return handlers, then {@link #start}, then {@link
 * #stop} and {@link #close}, both in reverse start order. If the node fails to start, {@link
 * #close} is called without {@link #start} and {@link #stop}.
 *
 * <p>All methods except {@link #checkReload} and {@link #reload} are called by the thread that
 * starts or stops the node.
 */
interface Wiring extends AutoCloseable {
    /**
     * Returns the complete gRPC services of this feature area. For single methods of PD's shared
     * services, see {@link #calls}.
     */
    default List<BindableService> services() {
        return List.of();
    }

    /**
     * Returns handlers for individual methods of PD's gRPC services. The leader and cluster id
     * checks for these methods are made in one shared place.
     */
    default List<PdCalls> calls() {
        return List.of();
    }

    /** Returns interceptors for PD's gRPC services. */
    default List<ServerInterceptor> interceptors() {
        return List.of();
    }

    /** Returns interceptors that run first for every gRPC service, including etcd's. */
    default List<ServerInterceptor> guards() {
        return List.of();
    }

    default List<HttpEndpoints> endpoints() {
        return List.of();
    }

    /** Starts background work. The ports are open and the Raft member is running. */
    default void start() {}

    /**
     * Returns the names of the options that {@link #reload} would change.
     *
     * @throws org.pdtoolkit.pdapi.http.member.ReloadEndpoints.RejectedException if the new values
     *     must not be applied
     */
    default List<String> checkReload(NodeConfig config) {
        return List.of();
    }

    /** Applies the settings that can change at run time, after {@link #checkReload}. */
    default void reload(NodeConfig config) {}

    /** Resigns any leadership while the Raft member is still running. Blocks for a bounded time. */
    default void stop() {}

    /**
     * Waits, for a bounded time, for the clients that still need this member. Runs when the member
     * no longer leads and its client port is still open. After a removal it also runs on a thread
     * of its own, without {@link #stop} and {@link #close}.
     */
    default void beforeExit(boolean removed) throws InterruptedException {}

    /**
     * Releases resources, after the ports and the Raft member have stopped, before the storage
     * closes.
     */
    @Override
    default void close() {}
}
