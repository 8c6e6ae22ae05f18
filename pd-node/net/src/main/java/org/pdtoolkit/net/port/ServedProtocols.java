package org.pdtoolkit.net.port;

import io.netty.handler.ssl.ApplicationProtocolNames;

/**
 * The protocols that a port serves.
 *
 * <p>If a port serves both and a TLS client offers both, ALPN selects HTTP/1.1. REST clients,
 * including Go's, offer both, while gRPC clients offer only HTTP/2.
 */
public enum ServedProtocols {
    ALL(ApplicationProtocolNames.HTTP_1_1, ApplicationProtocolNames.HTTP_2),
    GRPC(ApplicationProtocolNames.HTTP_2),
    HTTP(ApplicationProtocolNames.HTTP_1_1);

    private final String[] protocols;

    ServedProtocols(String... protocols) {
        this.protocols = protocols;
    }

    /** Returns the ALPN protocol names in order of preference. */
    String[] protocols() {
        return protocols.clone();
    }
}
