package org.pdtoolkit.tests.bench.soak;

import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import javax.net.ssl.HttpsURLConnection;
import org.pdtoolkit.net.tls.TlsFiles;
import org.pdtoolkit.tests.process.DelayProxy;
import org.pdtoolkit.tests.process.NodeProcess;
import org.pdtoolkit.tests.process.PdEndpoints;
import org.pdtoolkit.tests.process.ProcessCluster;
import org.pdtoolkit.tests.support.Await;
import org.pdtoolkit.tests.support.ClusterSpec;
import org.pdtoolkit.tests.support.Ports;
import org.pdtoolkit.wire.pdpb.PDGrpc;
import org.pdtoolkit.wire.pdpb.RequestHeader;
import org.pdtoolkit.wire.pdpb.ResponseHeader;

/**
 * The soak's calls to, and faults of, a {@link ProcessCluster} as users run it: from the launcher,
 * under mutual TLS and roles. The peer connections pass through proxies.
 */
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
                    "--auto-compaction-retention=2m");

    /**
     * What the measurements need of the member that is never killed: reports of leaked buffers, and
     * a full collection that leaves no garbage. A JVM prints these variables, so the other members,
     * which start while the logs are stalled, cannot have them.
     */
    private static final Map<String, String> PROBES =
            Map.of(
                    "JAVA_TOOL_OPTIONS",
                    "",
                    "JDK_JAVA_OPTIONS",
                    "",
                    "_JAVA_OPTIONS",
                    "-Dio.netty.leakDetection.level=simple -XX:MarkSweepDeadRatio=0");

    static final Map<String, String> STORAGE_OPTIONS =
            Map.of(
                    "file", "segment-bytes=1048576,log-cache-bytes=1048576,rewrite-bytes=1048576",
                    "h2", "cache-bytes=1048576,journal-bytes=1048576,compact-bytes=1048576");

    private final SoakRun.Options options;
    private final SoakSecurity security;
    private final ProcessCluster local;
    private final FailedCalls failures;
    private final List<LogPipe> logs = new ArrayList<>();
    private final Map<String, DelayProxy> proxies = new TreeMap<>();

    /** The members that a proxy has identified as callers. */
    private final Set<String> callers = ConcurrentHashMap.newKeySet();

    private volatile RequestHeader header = RequestHeader.getDefaultInstance();

    SoakCluster(SoakRun.Options options, FailedCalls failures) throws IOException {
        this.options = options;
        this.failures = failures;
        security = new SoakSecurity(options.directory());
        ClusterSpec spec =
                ClusterSpec.named(MEMBERS, options.directory())
                        .program(options.launcher().toString())
                        .advertising(peerPort -> Ports.free(1))
                        .flags(FLAGS)
                        .flags(this::flagsOf)
                        .flags(options.flags());
        local = new ProcessCluster(spec, tlsOf(SoakSecurity.STORE));
        observed(local.endpoints());
        for (String member : MEMBERS) {
            NodeProcess node = local.node(member).with(Map.of("PD_NODE_HEAP", HEAP_MIB + "MiB"));
            if (member.equals(Faults.SURVIVOR)) {
                node.with(PROBES);
            } else {
                node.withoutJvmVariables();
            }
            logs.add(new LogPipe(spec.log(member)));
            int port = URI.create(spec.peerUrl(member)).getPort();
            proxies.put(
                    member, new DelayProxy(port, spec.clientPort(member) + 1, 0, this::callerOf));
        }
    }

    private List<String> flagsOf(String name) {
        String storage = options.storageOf(name);
        List<String> flags = new ArrayList<>(ProcessCluster.flags(security.files(name)));
        flags.add("--config=" + security.config());
        flags.add("--storage=" + storage);
        flags.add("--storage-options=" + STORAGE_OPTIONS.get(storage));
        flags.add("--enable-local-tso=" + options.localTso());
        flags.add("--zone=" + datacenter(name));
        return flags;
    }

    private String callerOf(Socket accepted) {
        String name =
                SocketOwner.callerOf(accepted, local.nodes()).map(NodeProcess::name).orElse("");
        callers.add(name);
        return name;
    }

    /** Returns the TLS files of a gRPC client, by its name in {@link SoakSecurity}. */
    Optional<TlsFiles> tlsOf(String client) {
        return Optional.of(security.files(client));
    }

    static String datacenter(String member) {
        return "dc-" + member;
    }

    void start() {
        security.issueCertificates(options.launcher());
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
        // Otherwise breakOutgoing would silently break nothing.
        await("a peer connection from each member", () -> callers.containsAll(MEMBERS));
        MEMBERS.forEach(member -> retry("check of the roles", () -> requireRoles(member)));
    }

    private void requireRoles(String member) throws IOException {
        int status = open(member, "/pd/api/v1/audit", SoakSecurity.STORE).getResponseCode();
        if (status != HttpURLConnection.HTTP_FORBIDDEN) {
            throw new IOException(
                    member + " responds to a store's read of the audit log with " + status);
        }
    }

    ProcessCluster local() {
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
        // An operator may not read etcd's keys.
        return open(
                member, path, path.startsWith("/v3/") ? SoakSecurity.STORE : SoakSecurity.OPERATOR);
    }

    private HttpURLConnection open(String member, String path, String client) throws IOException {
        HttpsURLConnection connection =
                (HttpsURLConnection)
                        URI.create(local.clientUrl(member) + path).toURL().openConnection();
        connection.setSSLSocketFactory(security.sockets(client));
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
        proxies.get(member).breakConnections(caller -> true);
    }

    /** Breaks the connections that this member has dialed to the others. */
    void breakOutgoing(String member) {
        proxies.forEach((name, proxy) -> {
            if (!name.equals(member)) {
                proxy.breakConnections(member::equals);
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
        proxies.values().forEach(proxy -> proxy.breakConnections(caller -> false));
    }

    @Override
    public void close() {
        local.close();
        logs.forEach(LogPipe::close);
        proxies.values().forEach(DelayProxy::close);
    }
}
