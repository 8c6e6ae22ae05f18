package org.pdtoolkit.ctl.client;

import java.io.IOException;
import java.time.Instant;
import java.util.Optional;

/**
 * Exchanges one request with one member. A {@link Connection} with a transport opens no socket by
 * itself: {@code debug bundle} records the network through one, and {@code --bundle} replays it.
 *
 * <p>Thread-safe. Each method throws an {@link IOException} if the member does not respond, which
 * {@link TransportFailure} can store. {@code nanosMax} is the timeout.
 */
public interface Transport {
    /** Returns the transport that uses sockets, with the connection's TLS files and user. */
    static Transport network(Connection connection) {
        return new NetworkTransport(connection);
    }

    /**
     * Sends an HTTP request.
     *
     * @param reader streams the body of a successful response; {@code null} to return the body
     */
    Response http(Endpoint member, Request request, BodyReader reader, long nanosMax)
            throws IOException;

    /**
     * Makes a unary gRPC call.
     *
     * @param request has the gRPC method as its path, and the HTTP method GET if it only reads
     */
    GrpcReply grpc(Endpoint member, Request request, ProtoMessage message, long nanosMax)
            throws IOException;

    /** Measures the member's clock offset and certificate expiry. */
    Probe probe(Endpoint member, long nanosMax) throws IOException;

    /** Returns when the responses were recorded; empty if they come from a running cluster. */
    default Optional<Instant> recordedAt() {
        return Optional.empty();
    }

    /** Returns the JSON of the TiDB tables that were saved with the responses, if any. */
    default Optional<String> recordedTables() {
        return Optional.empty();
    }
}
