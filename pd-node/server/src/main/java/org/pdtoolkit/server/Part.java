package org.pdtoolkit.server;

import io.grpc.BindableService;
import io.grpc.ServerInterceptor;
import java.util.List;
import org.pdtoolkit.net.rest.HttpEndpoints;
import org.pdtoolkit.pdapi.grpc.PdCalls;

/**
 * One subject of the node: its state, and how clients reach it. {@link Parts} lists all.
 *
 * <p>The constructor takes what the part needs of the node and of the parts before it, registers
 * its metrics, and begins nothing. Then come, once each: the services, calls and pages; {@link
 * #start}; {@link #stop} and {@link #close}, both in reverse order of the list. If the node fails
 * to start, {@link #close} comes without the others.
 *
 * <p>Thread: the owner of the process.
 */
interface Part extends AutoCloseable {
    /** Whole gRPC services. */
    default List<BindableService> services() {
        return List.of();
    }

    /** Calls of PD's gRPC services, which share their checks. */
    default List<PdCalls> calls() {
        return List.of();
    }

    /** Stand before the calls of PD. */
    default List<ServerInterceptor> interceptors() {
        return List.of();
    }

    /** HTTP pages. */
    default List<HttpEndpoints> pages() {
        return List.of();
    }

    /** Begins to work: the ports are open and the Raft member runs. */
    default void start() {}

    /** Gives up what it leads, while the Raft member still runs; waits a bounded time. */
    default void stop() {}

    /** Releases what it holds: the ports and the Raft member are closed. */
    @Override
    default void close() {}
}
