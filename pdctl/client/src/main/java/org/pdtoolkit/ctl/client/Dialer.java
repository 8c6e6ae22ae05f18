package org.pdtoolkit.ctl.client;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;

/**
 * Opens connections to members, with TLS for https endpoints.
 *
 * <p>Thread-safe. If the calling thread's command is cancelled (see {@link Cancellation}), the
 * socket is closed.
 */
final class Dialer {
    /** Signals that the request was never sent, so it is safe to retry on another member. */
    static final class NotSentException extends IOException {
        private static final long serialVersionUID = 1L;

        NotSentException(IOException cause) {
            super(cause);
        }

        @Override
        public synchronized IOException getCause() {
            return (IOException) super.getCause();
        }
    }

    // The maximum connect timeout. It is long enough to reach a member on the same continent, and
    // short enough that a dead host does not use up the whole request timeout.
    private static final int CONNECT_MILLIS_MAX = 2000;

    private final Connection connection;
    private SSLSocketFactory tls;

    Dialer(Connection connection) {
        this.connection = connection;
    }

    /**
     * Connects and completes the TLS handshake, if any.
     *
     * @param deadline the deadline, as a {@link System#nanoTime} value
     * @param protocols the ALPN protocols; empty to disable ALPN
     */
    Socket open(Endpoint endpoint, long deadline, String... protocols) throws NotSentException {
        if (connection.isOffline()) {
            throw CtlException.usage(
                    "this command needs a running cluster, and --bundle reads only the archive",
                    "run the command without --bundle");
        }
        // Load the TLS files first, so that a bad file is reported even if the port is closed.
        SSLSocketFactory factory = endpoint.secure() ? tls() : null;
        Socket socket = factory == null ? new Socket() : new AlertSocket();
        Cancellation.current().watch(socket);
        try {
            // Otherwise a request that follows the handshake waits for a delayed ACK.
            socket.setTcpNoDelay(true);
            socket.connect(
                    new InetSocketAddress(endpoint.host(), endpoint.port()),
                    Math.min(millisTo(deadline), CONNECT_MILLIS_MAX));
            if (factory == null) {
                return socket;
            }
            socket.setSoTimeout(millisTo(deadline));
            return secure(factory, socket, endpoint, protocols);
        } catch (IOException e) {
            close(socket);
            TlsDiagnosis diagnosis = TlsDiagnosis.of(e, endpoint, connection);
            throw new NotSentException(diagnosis == null ? e : diagnosis);
        } catch (RuntimeException e) {
            close(socket);
            throw e;
        }
    }

    /**
     * Returns the exception to throw for a failure on a socket from {@link #open}. Under TLS 1.3, a
     * client learns only at its first read that its certificate was rejected. The server has then
     * not read the request.
     */
    IOException explain(Endpoint endpoint, SSLException failure) {
        TlsDiagnosis diagnosis = TlsDiagnosis.of(failure, endpoint, connection);
        return diagnosis == null ? failure : new NotSentException(diagnosis);
    }

    private synchronized SSLSocketFactory tls() {
        if (tls == null) {
            tls = TlsFiles.context(connection).getSocketFactory();
        }
        return tls;
    }

    private static Socket secure(
            SSLSocketFactory factory, Socket socket, Endpoint endpoint, String... protocols)
            throws IOException {
        SSLSocket secure =
                (SSLSocket) factory.createSocket(socket, endpoint.host(), endpoint.port(), true);
        SSLParameters parameters = secure.getSSLParameters();
        parameters.setApplicationProtocols(protocols);
        parameters.setEndpointIdentificationAlgorithm("HTTPS");
        secure.setSSLParameters(parameters);
        secure.startHandshake();
        return secure;
    }

    /**
     * Returns the milliseconds left until the deadline.
     *
     * @throws SocketTimeoutException if the deadline has passed
     */
    static int millisTo(long deadline) throws SocketTimeoutException {
        long left = deadline - System.nanoTime();
        if (left <= 0) {
            throw new SocketTimeoutException("request timed out");
        }
        // Round up, because a socket timeout of 0 means no timeout.
        return (int) Math.min(left / 1_000_000 + 1, Integer.MAX_VALUE);
    }

    private static void close(Socket socket) {
        try {
            socket.close();
        } catch (IOException e) {
            // The socket is being discarded, so ignore the error.
        }
    }
}
