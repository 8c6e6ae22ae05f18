package org.pdtoolkit.ctl.client;

import java.io.IOException;
import java.time.Duration;

/** The {@link Transport} to a running cluster. */
final class NetworkTransport implements Transport {
    private final Connection connection;
    private final HttpExchange exchange;

    NetworkTransport(Connection connection) {
        this.connection = connection.withTransport(null);
        this.exchange = new HttpExchange(this.connection);
    }

    @Override
    public Response http(Endpoint member, Request request, BodyReader reader, long nanosMax)
            throws IOException {
        return exchange.run(member, request, reader, nanosMax);
    }

    @Override
    public GrpcReply grpc(Endpoint member, Request request, ProtoMessage message, long nanosMax)
            throws IOException {
        return new GrpcCall(connection.withTimeout(Duration.ofNanos(nanosMax)))
                .send(member, request, message, null);
    }

    @Override
    public Probe probe(Endpoint member, long nanosMax) throws IOException {
        return Probe.measure(member, connection, nanosMax);
    }
}
