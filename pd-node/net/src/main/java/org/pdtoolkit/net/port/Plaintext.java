package org.pdtoolkit.net.port;

import java.net.InetSocketAddress;
import java.net.SocketAddress;

/** The clients that may connect without TLS to a port that has a certificate. */
public enum Plaintext {
    NONE,
    LOOPBACK,
    ALL;

    boolean allows(SocketAddress client) {
        return this == ALL
                || (this == LOOPBACK
                        && client instanceof InetSocketAddress address
                        && address.getAddress().isLoopbackAddress());
    }
}
