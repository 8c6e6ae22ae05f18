package org.pdtoolkit.ctl.client;

import java.io.IOException;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import javax.net.ssl.SSLException;

/**
 * The reason why a member did not respond, in a form that can be stored and thrown again.
 *
 * @param sent false if connecting or the TLS handshake failed
 */
public record TransportFailure(Kind kind, boolean sent, String message) {
    /** The exception classes that {@link Failures} distinguishes. */
    public enum Kind {
        REFUSED,
        TIMEOUT,
        NO_ROUTE,
        UNKNOWN_HOST,
        TLS,
        OTHER
    }

    /** Describes an exception of a {@link Transport}. */
    public static TransportFailure of(IOException failure) {
        IOException cause = failure instanceof Dialer.NotSentException e ? e.getCause() : failure;
        String message = cause.getMessage();
        return new TransportFailure(
                kindOf(cause),
                !(failure instanceof Dialer.NotSentException),
                message == null ? cause.getClass().getSimpleName() : message);
    }

    private static Kind kindOf(IOException cause) {
        if (cause instanceof ConnectException) {
            return Kind.REFUSED;
        }
        if (cause instanceof SocketTimeoutException) {
            return Kind.TIMEOUT;
        }
        if (cause instanceof NoRouteToHostException) {
            return Kind.NO_ROUTE;
        }
        if (cause instanceof UnknownHostException) {
            return Kind.UNKNOWN_HOST;
        }
        return cause instanceof SSLException ? Kind.TLS : Kind.OTHER;
    }

    /** Returns whether the host accepted the connection, but the TLS handshake failed or hung. */
    public boolean inHandshake() {
        // The JDK tells a read timeout from a connect timeout only by its message, which is also
        // all that a bundle stores.
        return kind == Kind.TLS || kind == Kind.TIMEOUT && !sent && message.startsWith("Read");
    }

    /** Returns an exception that the clients treat like the original one. */
    public IOException toException() {
        IOException cause =
                switch (kind) {
                    case REFUSED -> new ConnectException(message);
                    case TIMEOUT -> new SocketTimeoutException(message);
                    case NO_ROUTE -> new NoRouteToHostException(message);
                    case UNKNOWN_HOST -> new UnknownHostException(message);
                    case TLS -> new SSLException(message);
                    case OTHER -> new IOException(message);
                };
        return sent ? cause : new Dialer.NotSentException(cause);
    }
}
