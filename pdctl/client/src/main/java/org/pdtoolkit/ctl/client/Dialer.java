package org.pdtoolkit.ctl.client;

import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NoRouteToHostException;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;
import org.apache.hc.core5.http.ClassicHttpRequest;
import org.apache.hc.core5.http.message.BasicClassicHttpRequest;
import org.pdtoolkit.units.DnsNames;

/**
 * Opens connections to members, directly or through a proxy, with TLS for https endpoints.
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

    /** The address that last accepted a connection, by host and port. It is tried first. */
    private static final Map<String, InetAddress> WORKING = new ConcurrentHashMap<>();

    /** The results of {@link #needsTls}. */
    private static final Map<Endpoint, Boolean> REFUSES_PLAINTEXT = new ConcurrentHashMap<>();

    /** Each HTTP proxy and endpoint to which it has forwarded a ping. */
    private static final Set<List<Object>> FORWARDED = ConcurrentHashMap.newKeySet();

    private static final int REFUSAL_BYTES_MAX = 1024;

    /** Looks up the addresses of a host. */
    interface HostResolver {
        InetAddress[] addresses(String host) throws UnknownHostException;
    }

    private final Connection connection;
    private final Map<String, String> environment;
    private final HostResolver names;
    private SSLSocketFactory tls;

    Dialer(Connection connection) {
        this(connection, System.getenv(), null);
    }

    /**
     * Creates a dialer with its own environment. {@code names} is null for the system's resolver.
     */
    Dialer(Connection connection, Map<String, String> environment, HostResolver names) {
        this.connection = connection;
        this.environment = environment;
        this.names = names;
    }

    /**
     * An open connection.
     *
     * @param proxy the proxy that takes whole HTTP requests on the socket, or {@code null} if the
     *     socket leads to the endpoint. Proxies often allow tunnels only to port 443
     */
    record Link(Socket socket, Endpoint endpoint, ProxyServer proxy) {
        /** Returns a request with the headers that every request has. */
        ClassicHttpRequest request(String method, String path) {
            String target = (proxy == null ? endpoint.prefix() : endpoint.base()) + path;
            ClassicHttpRequest request = new BasicClassicHttpRequest(method, null, null, target);
            request.addHeader("Host", endpoint.authority());
            if (proxy != null && !proxy.authorization().isEmpty()) {
                request.addHeader("Proxy-Authorization", proxy.authorization());
            }
            request.addHeader("Connection", "close");
            request.addHeader("User-Agent", "pdctl");
            return request;
        }
    }

    /** Opens a connection for one HTTP/1.1 request. */
    Link openHttp(Endpoint endpoint, long deadline) throws NotSentException {
        return open(endpoint, deadline, endpoint.secure(), new String[0]);
    }

    /**
     * Connects and completes the TLS handshake, if any.
     *
     * @param deadline the deadline, as a {@link System#nanoTime} value
     * @param protocols the ALPN protocols; empty to disable ALPN
     */
    Socket open(Endpoint endpoint, long deadline, String... protocols) throws NotSentException {
        return open(endpoint, deadline, true, protocols).socket();
    }

    /** Opens a TCP connection, and sends nothing to the endpoint. */
    Socket openTcp(Endpoint endpoint, long deadline) throws IOException {
        requireOnline();
        return reach(endpoint, deadline, true).socket();
    }

    private void requireOnline() {
        if (connection.isOffline()) {
            throw CtlException.usage(
                    "this command needs a running cluster, and --bundle reads only the archive",
                    "run the command without --bundle");
        }
    }

    private Link open(Endpoint endpoint, long deadline, boolean tunnel, String[] protocols)
            throws NotSentException {
        requireOnline();
        if (!endpoint.secure() && needsTls(endpoint, deadline)) {
            return open(
                    new Endpoint(endpoint.base(), false).withTls(true), deadline, true, protocols);
        }
        // Load the TLS files first, so that a bad file is reported even if the port is closed.
        SSLSocketFactory factory = endpoint.secure() ? tls() : null;
        Socket socket = null;
        try {
            Link link = reach(endpoint, deadline, tunnel);
            socket = link.socket();
            if (factory == null) {
                return link;
            }
            socket.setSoTimeout(millisTo(deadline));
            return new Link(secure(factory, socket, endpoint, protocols), endpoint, null);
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
     * Returns whether an http address refuses plaintext from this host. A member that requires
     * client certificates does, even if it advertises the address, and accepts TLS there instead.
     */
    private boolean needsTls(Endpoint endpoint, long deadline) throws NotSentException {
        if (connection.cert().isEmpty() || ProxyRules.isLoopback(endpoint)) {
            return false;
        }
        Boolean refuses = REFUSES_PLAINTEXT.get(endpoint);
        if (refuses == null) {
            try {
                Link link = reach(endpoint, deadline, false);
                try (Socket socket = link.socket()) {
                    HttpCall response =
                            Probe.send(new Link(socket, endpoint, link.proxy()), deadline);
                    refuses =
                            response.status() == 403
                                    && ServerErrors.refusesPlaintext(
                                            new String(
                                                    response.body().readNBytes(REFUSAL_BYTES_MAX),
                                                    StandardCharsets.UTF_8));
                }
            } catch (IOException e) {
                throw new NotSentException(e);
            }
            REFUSES_PLAINTEXT.put(endpoint, refuses);
        }
        return refuses;
    }

    private Link reach(Endpoint endpoint, long deadline, boolean tunnel) throws IOException {
        boolean proxied =
                environment.containsKey("HTTPS_PROXY") || environment.containsKey("https_proxy");
        if (proxied && endpoint.secure() && !connection.cacert().isEmpty()) {
            // pd-ctl ignores the proxy once it has a CA, so use it only as a last resort.
            try {
                return direct(endpoint, deadline);
            } catch (UnknownHostException | NoRouteToHostException | SocketTimeoutException e) {
                if (ProxyRules.proxyFor(endpoint, environment) == null) {
                    throw e;
                }
            }
        }
        ProxyServer proxy = ProxyRules.proxyFor(endpoint, environment);
        if (proxy == null) {
            return direct(endpoint, deadline);
        }
        boolean tunnelled = tunnel || proxy.socks();
        try {
            if (!tunnelled && !FORWARDED.contains(List.of(proxy, endpoint))) {
                requireForwarding(proxy, endpoint, deadline);
                FORWARDED.add(List.of(proxy, endpoint));
            }
            return new Link(
                    through(proxy, endpoint, deadline, tunnelled),
                    endpoint,
                    tunnelled ? null : proxy);
        } catch (IOException e) {
            // Hide the kind of failure: a proxy that refuses connections says nothing about PD.
            throw new IOException(
                    "%s: %s; to connect directly, add %s to NO_PROXY"
                            .formatted(
                                    proxy,
                                    e instanceof UnknownHostException
                                            ? "unknown host name"
                                            : e.getMessage(),
                                    endpoint.host()));
        }
    }

    /** Sends a ping first, because a proxy's error does not say whether a write has reached PD. */
    private void requireForwarding(ProxyServer proxy, Endpoint endpoint, long deadline)
            throws IOException {
        try (Socket socket = through(proxy, endpoint, deadline, false)) {
            HttpCall response = Probe.send(new Link(socket, endpoint, proxy), deadline);
            int status = response.status();
            if ((status == 403 || status == 407 || status >= 500)
                    && response.error().code().isEmpty()) {
                throw new IOException(
                        status == 407 ? "a valid login is required" : "HTTP status " + status);
            }
        }
    }

    private Link direct(Endpoint endpoint, long deadline) throws IOException {
        return new Link(connect(endpoint, deadline), endpoint, null);
    }

    private Socket through(ProxyServer proxy, Endpoint endpoint, long deadline, boolean tunnel)
            throws IOException {
        Socket socket = null;
        try {
            socket = connect(proxy.address(), deadline);
            socket.setSoTimeout(millisTo(deadline));
            if (proxy.address().secure()) {
                socket =
                        secure(
                                (SSLSocketFactory) SSLSocketFactory.getDefault(),
                                socket,
                                proxy.address());
            }
            if (tunnel) {
                proxy.tunnel(socket, endpoint);
            }
            return socket;
        } catch (IOException e) {
            close(socket);
            throw e;
        }
    }

    /** Connects to the first address of the host that accepts. */
    private Socket connect(Endpoint endpoint, long deadline) throws IOException {
        List<InetAddress> untried =
                new ArrayList<>(
                        List.of(
                                names == null
                                        ? InetAddress.getAllByName(endpoint.host())
                                        : names.addresses(endpoint.host())));
        InetAddress known = WORKING.get(endpoint.authority());
        if (untried.remove(known)) {
            untried.add(0, known);
        }
        IOException failure = null;
        for (; !untried.isEmpty(); untried.remove(0)) {
            Socket socket = endpoint.secure() ? new AlertSocket() : new Socket();
            Cancellation.current().watch(socket);
            try {
                // Otherwise a request that follows the handshake waits for a delayed ACK.
                socket.setTcpNoDelay(true);
                socket.connect(
                        new InetSocketAddress(untried.get(0), endpoint.port()),
                        Math.min(millisTo(deadline) / untried.size() + 1, CONNECT_MILLIS_MAX));
                WORKING.put(endpoint.authority(), untried.get(0));
                return socket;
            } catch (IOException e) {
                close(socket);
                failure = failure == null || rank(e) > rank(failure) ? e : failure;
            }
        }
        throw failure;
    }

    /**
     * Ranks the failures of a host's addresses. "Refused" means that the member is not running,
     * which is not certain if another address is silent. An address family that this machine lacks
     * ranks last.
     */
    private static int rank(IOException failure) {
        if (failure instanceof SocketTimeoutException
                || failure instanceof NoRouteToHostException) {
            return 2;
        }
        return failure instanceof ConnectException ? 1 : 0;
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
                (SSLSocket)
                        factory.createSocket(
                                socket,
                                DnsNames.withoutFinalDot(endpoint.host()),
                                endpoint.port(),
                                true);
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
            if (socket != null) {
                socket.close();
            }
        } catch (IOException e) {
            // The socket is being discarded, so ignore the error.
        }
    }
}
