package org.pdtoolkit.ctl.client;

import java.io.IOException;
import java.net.ConnectException;
import java.net.SocketTimeoutException;
import java.util.Optional;
import javax.net.ssl.SSLException;

/** An address at which no member identified itself, and what that proves. */
public record NoResponse(String url, Evidence evidence, String message, String hint) {
    /** What the failure proves about the member, from the strongest to the weakest claim. */
    public enum Evidence {
        /** The host refuses the connection, so no member listens there. */
        NOT_RUNNING,
        /** A time-out or no route: the host may be off, or only cut off from this machine. */
        UNKNOWN,
        /** A process accepts connections, but pdctl cannot use it. */
        RUNNING
    }

    static NoResponse of(Endpoint endpoint, CtlException failure) {
        Throwable cause = failure.getCause();
        Evidence evidence = Evidence.UNKNOWN;
        if (cause instanceof ConnectException) {
            evidence = Evidence.NOT_RUNNING;
        } else if (cause instanceof SSLException
                || failure.getMessage().contains("TLS handshake")
                || failure.exit() == ExitCode.UNKNOWN_OUTCOME
                || cause instanceof SocketTimeoutException
                        && !failure.getMessage().contains("cannot be reached")) {
            evidence = Evidence.RUNNING;
        }
        return new NoResponse(endpoint.base(), evidence, failure.getMessage(), failure.hint());
    }

    /** Returns evidence of a running member if its peer port accepts a TCP connection. */
    public static Optional<NoResponse> ofPeerPort(Endpoint peer, Connection connection) {
        Endpoint plain = new Endpoint("http://" + peer.authority(), true);
        long deadline = System.nanoTime() + connection.timeout().toNanos();
        try {
            new Dialer(connection).open(plain, deadline).close();
        } catch (IOException e) {
            Cancellation.check();
            return Optional.empty();
        }
        String message = "the peer URL " + peer + " accepts connections";
        return Optional.of(new NoResponse(peer.base(), Evidence.RUNNING, message, ""));
    }
}
