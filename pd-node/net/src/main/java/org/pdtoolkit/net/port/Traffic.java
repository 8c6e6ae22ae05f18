package org.pdtoolkit.net.port;

import io.netty.handler.ssl.ApplicationProtocolNames;

/**
 * What the addresses of a port are for.
 *
 * <p>Where both are served, a client behind TLS that offers both protocols gets HTTP/1.1: clients
 * of the REST API (Go's among them) offer both and expect it to be answered, while gRPC clients
 * offer HTTP/2 only.
 */
public enum Traffic {
    ALL(ApplicationProtocolNames.HTTP_1_1, ApplicationProtocolNames.HTTP_2),
    GRPC(ApplicationProtocolNames.HTTP_2),
    HTTP(ApplicationProtocolNames.HTTP_1_1);

    private final String[] protocols;

    Traffic(String... protocols) {
        this.protocols = protocols;
    }

    /** Names for the TLS handshake, the preferred one first. */
    String[] protocols() {
        return protocols.clone();
    }
}
