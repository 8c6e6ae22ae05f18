package org.pdtoolkit.ctl;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsParameters;
import com.sun.net.httpserver.HttpsServer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;

/** A mock PD: an HTTP server on loopback that returns scripted responses. */
public final class PdServer implements AutoCloseable {
    private static final Random PORTS = new Random();
    private static final List<Socket> HELD = new CopyOnWriteArrayList<>();

    private static final CountDownLatch OPEN = new CountDownLatch(0);

    /**
     * A scripted response, which is held back until the {@code gate} latch is released. A negative
     * status closes the connection without a response.
     */
    private record Reply(CountDownLatch gate, int status, String body) {}

    private final HttpServer server;
    private final String scheme;
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final Map<String, Deque<Reply>> replies = new ConcurrentHashMap<>();
    private final List<String> requests = new ArrayList<>();
    private final CountDownLatch closed = new CountDownLatch(1);

    private volatile boolean completes;
    private volatile String lastAuthorization;
    private volatile Map<String, String> headers = Map.of();

    private PdServer(HttpServer server, String scheme) {
        this.server = server;
        this.scheme = scheme;
        server.createContext("/", this::handle);
        server.setExecutor(threads);
        server.start();
    }

    /** Starts a server that completes its responses; see {@link Abbreviated}. */
    public static PdServer abbreviated() {
        PdServer server = start();
        server.completes = true;
        return server;
    }

    public static PdServer start() {
        try {
            HttpServer server = HttpServer.create();
            bind(server);
            return new PdServer(server, "http");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static PdServer startTls(SSLContext context, boolean clientCertificate) {
        try {
            HttpsServer server = HttpsServer.create();
            server.setHttpsConfigurator(
                    new HttpsConfigurator(context) {
                        @Override
                        public void configure(HttpsParameters parameters) {
                            SSLParameters tls = context.getDefaultSSLParameters();
                            tls.setNeedClientAuth(clientCertificate);
                            parameters.setSSLParameters(tls);
                        }
                    });
            bind(server);
            return new PdServer(server, "https");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Binds to a free port below those that the servers' tests use at the same time. */
    private static void bind(HttpServer server) throws IOException {
        for (int attempt = 0; ; attempt++) {
            try {
                server.bind(loopback(10_000 + PORTS.nextInt(9_000)), 0);
                return;
            } catch (BindException e) {
                if (attempt == 50) {
                    throw e;
                }
            }
        }
    }

    private static InetSocketAddress loopback(int port) {
        return new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
    }

    /**
     * Returns a loopback URL on which nothing listens. Its port stays bound until the JVM exits, so
     * that no other test can take it.
     */
    public static String unusedUrl() {
        Socket holder = new Socket();
        HELD.add(holder);
        try {
            holder.bind(loopback(0));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return "http://127.0.0.1:" + holder.getLocalPort();
    }

    /**
     * Adds a response for a request. Several responses are returned in order, and the last one
     * repeats.
     */
    public PdServer on(String methodAndPath, int status, String body) {
        return on(methodAndPath, OPEN, status, body);
    }

    /** Adds a response that is held back until the {@code gate} latch is released. */
    public PdServer on(String methodAndPath, CountDownLatch gate, int status, String body) {
        replies.computeIfAbsent(methodAndPath, k -> new ArrayDeque<>())
                .add(
                        new Reply(
                                gate,
                                status,
                                completes && status == 200
                                        ? Abbreviated.response(methodAndPath, body)
                                        : body));
        return this;
    }

    /** Adds a successful response that is not completed. */
    public PdServer verbatim(String methodAndPath, String body) {
        replies.computeIfAbsent(methodAndPath, k -> new ArrayDeque<>())
                .add(new Reply(OPEN, 200, body));
        return this;
    }

    /** Makes the server close the connection after it receives this request. */
    PdServer closeWithoutResponse(String methodAndPath) {
        return on(methodAndPath, -1, "");
    }

    /** Makes the server accept this request and never respond. */
    public PdServer stall(String methodAndPath) {
        return on(methodAndPath, closed, -1, "");
    }

    /** Sets the headers that are added to every response. */
    void setHeaders(Map<String, String> more) {
        headers = more;
    }

    public String url() {
        return scheme + "://127.0.0.1:" + server.getAddress().getPort();
    }

    String hostAndPort() {
        return "127.0.0.1:" + server.getAddress().getPort();
    }

    /** Returns the method, path and body of each request received so far. */
    public List<String> requests() {
        synchronized (requests) {
            return List.copyOf(requests);
        }
    }

    /** Returns the {@link #requests} other than reads. */
    List<String> writes() {
        return requests().stream().filter(request -> !request.startsWith("GET ")).toList();
    }

    /** Returns the Authorization header of the latest request, or null if it had none. */
    String lastAuthorization() {
        return lastAuthorization;
    }

    private void handle(HttpExchange exchange) throws IOException {
        lastAuthorization = exchange.getRequestHeaders().getFirst("Authorization");
        String call = exchange.getRequestMethod() + " " + exchange.getRequestURI();
        String body = new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
        // pd-server ignores these parameters of pd-node.
        Reply reply = next(call.replaceFirst("\\?hottest=\\d+$|(&also=\\d+)+$", ""));
        synchronized (requests) {
            requests.add((call + " " + body).strip());
            requests.notifyAll();
        }
        try {
            reply.gate().await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        if (reply.status() > 0) {
            byte[] bytes = reply.body().getBytes(StandardCharsets.UTF_8);
            exchange.getResponseHeaders().set("Content-Type", "application/json; charset=UTF-8");
            headers.forEach(exchange.getResponseHeaders()::set);
            exchange.sendResponseHeaders(reply.status(), bytes.length == 0 ? -1 : bytes.length);
            if (bytes.length > 0) {
                exchange.getResponseBody().write(bytes);
            }
        }
        exchange.close();
    }

    /** Returns the key of the responses that a path ending in {@code ?*} has for every query. */
    private static String anyQuery(String call) {
        return call.replaceFirst("\\?.*", "?*");
    }

    private Reply next(String call) {
        Deque<Reply> queue = replies.getOrDefault(call, replies.get(anyQuery(call)));
        if (queue == null) {
            return new Reply(OPEN, 404, "404 page not found\n");
        }
        synchronized (queue) {
            return queue.size() > 1 ? queue.poll() : queue.peek();
        }
    }

    /** Waits until the server has received this request. */
    public void awaitRequest(String methodAndPath) throws InterruptedException {
        synchronized (requests) {
            while (requests.stream().noneMatch(r -> r.startsWith(methodAndPath))) {
                requests.wait(10_000);
            }
        }
    }

    @Override
    public void close() {
        closed.countDown();
        server.stop(0);
        threads.shutdownNow();
    }
}
