package org.pdtoolkit.tests.bench.soak;

import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.pdtoolkit.tests.process.DelayProxy;
import org.pdtoolkit.tests.process.LocalCluster;
import org.pdtoolkit.tests.process.PdEndpoints;
import org.pdtoolkit.tests.support.Await;
import org.pdtoolkit.tests.support.Ports;
import org.pdtoolkit.wire.pdpb.PDGrpc;
import org.pdtoolkit.wire.pdpb.RequestHeader;
import org.pdtoolkit.wire.pdpb.ResponseHeader;

/** Three members whose peer connections pass through proxies, and the calls to them. */
final class SoakCluster implements AutoCloseable {
    static final int HEAP_MIB = 512;
    static final List<String> MEMBERS = List.of("pd1", "pd2", "pd3");

    /** How long the cluster may take for anything. Only a longer wait is a violation. */
    static final Duration PATIENCE = Duration.ofMinutes(10);

    static final int CALL_SECONDS = 20;
    private static final long RETRY_NANOS = 250_000_000;

    /**
     * Thresholds far below the defaults. With the defaults, an hour would not fill one log segment
     * or compact any history, and a file that is never deleted would go unnoticed.
     */
    private static final List<String> FLAGS =
            List.of(
                    "--snapshot-count=500",
                    "--snapshot-catchup-entries=50",
                    "--auto-compaction-retention=2m",
                    "--warm-up=false");

    static final Map<String, String> STORAGE_OPTIONS =
            Map.of(
                    "file", "segment-bytes=1048576,log-cache-bytes=1048576,rewrite-bytes=1048576",
                    "h2", "cache-bytes=1048576,journal-bytes=1048576,compact-bytes=1048576");

    private final LocalCluster local;
    private final FailedCalls failures;
    private final List<LogPipe> logs = new ArrayList<>();
    private final Map<String, DelayProxy> proxies = new TreeMap<>();

    /** The first of the ports of the proxies, which the members advertise as their peer ports. */
    private final int firstProxyPort = Ports.free(MEMBERS.size());

    private volatile RequestHeader header = RequestHeader.getDefaultInstance();

    SoakCluster(SoakRun.Options options, FailedCalls failures) throws IOException {
        this.failures = failures;
        String storage = options.storage();
        Path directory = options.directory();
        StringJoiner initial = new StringJoiner(",", "--initial-cluster=", "");
        // Occupy the ports of the proxies while the cluster chooses its own.
        List<ServerSocket> reserved = new ArrayList<>();
        for (String member : MEMBERS) {
            reserved.add(new ServerSocket(proxyPort(member), 0, InetAddress.getLoopbackAddress()));
            initial.add(member + "=" + peerUrl(member));
        }
        List<String> flags = new ArrayList<>(FLAGS);
        flags.add(initial.toString());
        flags.add("--storage-options=" + STORAGE_OPTIONS.get(storage));
        flags.add("--enable-local-tso=" + options.localTso());
        flags.addAll(options.flags());
        local =
                new LocalCluster(
                        Collections.nCopies(MEMBERS.size(), storage),
                        directory,
                        flags,
                        name ->
                                List.of(
                                        "-Xmn64m",
                                        "-Xms192m",
                                        "-Xmx" + HEAP_MIB + "m",
                                        // Otherwise a full collection leaves up to 5% of garbage.
                                        "-XX:MarkSweepDeadRatio=0",
                                        "-XX:+ExitOnOutOfMemoryError",
                                        "-Dio.netty.leakDetection.level=simple"));
        observed(local.endpoints());
        for (ServerSocket socket : reserved) {
            socket.close();
        }
        for (String member : MEMBERS) {
            logs.add(new LogPipe(directory.resolve(member).resolve("log")));
            // A member's peer port follows its client port.
            int peerPort = URI.create(local.clientUrl(member)).getPort() + 1;
            proxies.put(member, new DelayProxy(proxyPort(member), peerPort, 0));
            local.node(member)
                    .withoutJvmVariables()
                    .with(
                            Map.of(
                                    "PD_NODE_ADVERTISE_PEER_URLS",
                                    peerUrl(member),
                                    "PD_NODE_ZONE",
                                    datacenter(member)));
        }
    }

    private int proxyPort(String member) {
        return firstProxyPort + MEMBERS.indexOf(member);
    }

    private String peerUrl(String member) {
        return "http://127.0.0.1:" + proxyPort(member);
    }

    static String datacenter(String member) {
        return "dc-" + member;
    }

    void start() {
        local.start();
        await(
                "cluster id",
                () -> {
                    header =
                            RequestHeader.newBuilder()
                                    .setClusterId(endpoints().clusterId())
                                    .build();
                    return header.getClusterId() != 0;
                });
    }

    LocalCluster local() {
        return local;
    }

    PdEndpoints endpoints() {
        return local.endpoints();
    }

    /** Makes the load generators on these endpoints report each failed call. */
    PdEndpoints observed(PdEndpoints endpoints) {
        return endpoints.reportingTo(failures, Duration.ofSeconds(CALL_SECONDS));
    }

    RequestHeader header() {
        return header;
    }

    /** Waits for a PD leader and returns its name. */
    String leader() {
        return local.awaitLeader(PATIENCE);
    }

    /** Returns a channel to the PD leader, waiting for one if necessary. */
    ManagedChannel channel() {
        return endpoints().channel(local.clientUrl(leader()));
    }

    PDGrpc.PDBlockingStub pd() {
        return PDGrpc.newBlockingStub(channel()).withDeadlineAfter(CALL_SECONDS, TimeUnit.SECONDS);
    }

    /** Treats an error in a response header like a failed call. */
    static void require(ResponseHeader response) {
        if (response.hasError()) {
            throw Status.UNAVAILABLE
                    .withDescription(response.getError().toString())
                    .asRuntimeException();
        }
    }

    HttpURLConnection open(String member, String path) throws IOException {
        HttpURLConnection connection =
                (HttpURLConnection)
                        URI.create(local.clientUrl(member) + path).toURL().openConnection();
        connection.setConnectTimeout(CALL_SECONDS * 1_000);
        connection.setReadTimeout(CALL_SECONDS * 1_000);
        return connection;
    }

    /** Sends a request to a member and returns the response body, if the status is 200. */
    String http(String member, String method, String path, String body) throws IOException {
        HttpURLConnection connection = open(member, path);
        connection.setRequestMethod(method);
        if (!body.isEmpty()) {
            byte[] bytes = body.getBytes(StandardCharsets.UTF_8);
            connection.setDoOutput(true);
            connection.setRequestProperty("Content-Type", "application/json");
            // In streaming mode, the JDK does not repeat a failed POST.
            connection.setFixedLengthStreamingMode(bytes.length);
            connection.getOutputStream().write(bytes);
        }
        int status = connection.getResponseCode();
        try (InputStream in =
                status < 400 ? connection.getInputStream() : connection.getErrorStream()) {
            String response =
                    in == null ? "" : new String(in.readAllBytes(), StandardCharsets.UTF_8);
            if (status != 200) {
                throw new IOException(method + " " + path + ": " + status + " " + response.strip());
            }
            return response;
        }
    }

    /** Calls to the cluster, which fail during a fault. */
    interface Calls {
        void run() throws IOException;
    }

    /** Repeats the calls until they succeed. Each failure counts as a failed call. */
    void retry(String what, Calls calls) {
        awaitNoObstacle(
                what,
                () -> {
                    long start = System.nanoTime();
                    try {
                        calls.run();
                        return Optional.empty();
                    } catch (IOException | StatusRuntimeException e) {
                        failures.onFailure(what, start, e.toString());
                        return Optional.of(e.toString());
                    }
                });
    }

    /** Polls until no obstacle is described. The error after a timeout has the last one. */
    void awaitNoObstacle(String what, Supplier<Optional<String>> obstacle) {
        String[] last = {""};
        try {
            await(
                    what,
                    () -> {
                        Optional<String> found = obstacle.get();
                        found.ifPresent(text -> last[0] = "; last error: " + text);
                        return found.isEmpty();
                    });
        } catch (IllegalStateException e) {
            throw new IllegalStateException(e.getMessage() + last[0], e);
        }
    }

    /** Polls a condition a few times per second. */
    void await(String what, BooleanSupplier condition) {
        Await.until(
                what,
                PATIENCE,
                () -> {
                    if (condition.getAsBoolean()) {
                        return true;
                    }
                    LockSupport.parkNanos(RETRY_NANOS);
                    return false;
                });
    }

    /** Breaks the connections that other members have dialed to this one. */
    void breakIncoming(String member) {
        proxies.get(member).breakConnections(greeting -> true);
    }

    /** Breaks the connections that this member has dialed to the others. */
    void breakOutgoing(String member) {
        // The first frame of a connection contains the caller's peer URL.
        String url = peerUrl(member);
        proxies.forEach(
                (name, proxy) -> {
                    if (!name.equals(member)) {
                        proxy.breakConnections(greeting -> greeting.contains(url));
                    }
                });
    }

    void stallLogs() {
        logs.forEach(LogPipe::stall);
    }

    void resumeLogs() {
        logs.forEach(LogPipe::resume);
    }

    List<String> leaks() {
        return logs.stream().flatMap(log -> log.leaks().stream()).toList();
    }

    void mendLinks() {
        proxies.values().forEach(proxy -> proxy.breakConnections(greeting -> false));
    }

    @Override
    public void close() {
        local.close();
        logs.forEach(LogPipe::close);
        proxies.values().forEach(DelayProxy::close);
    }
}
