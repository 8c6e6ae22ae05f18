package org.pdtoolkit.tests.bench;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.pdtoolkit.tests.process.ProcessCluster;
import org.pdtoolkit.tests.support.Await;
import org.pdtoolkit.wire.metapb.Peer;
import org.pdtoolkit.wire.metapb.Region;
import org.pdtoolkit.wire.metapb.Store;
import org.pdtoolkit.wire.metapb.StoreLabel;
import org.pdtoolkit.wire.pdpb.BootstrapRequest;
import org.pdtoolkit.wire.pdpb.PDGrpc;
import org.pdtoolkit.wire.pdpb.PutStoreRequest;
import org.pdtoolkit.wire.pdpb.RequestHeader;
import org.pdtoolkit.wire.pdpb.ResponseHeader;
import org.pdtoolkit.wire.pdpb.StoreHeartbeatRequest;
import org.pdtoolkit.wire.pdpb.StoreStats;

/**
 * Fills a single-member cluster with stores and with rules like those that TiDB creates.
 *
 * <p>Thread-safe.
 */
public final class ScaleClient {
    public static final Duration PATIENCE = Duration.ofMinutes(5);

    private static final int CONNECTIONS = 16;

    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final ProcessCluster cluster;
    private final String url;
    private final RequestHeader header;

    /** Starts the member and bootstraps the cluster with store 1. */
    public ScaleClient(ProcessCluster cluster) {
        this.cluster = cluster;
        cluster.start();
        url = cluster.clientUrl(cluster.awaitLeader(PATIENCE));
        header = RequestHeader.newBuilder().setClusterId(cluster.endpoints().clusterId()).build();
        BootstrapRequest.Builder request =
                BootstrapRequest.newBuilder().setHeader(header).setStore(store(1));
        request.setRegion(
                Region.newBuilder().setId(2).addPeers(Peer.newBuilder().setId(3).setStoreId(1)));
        require(pd().bootstrap(request.build()).getHeader());
        awaitCluster();
    }

    /** Kills the member, restarts it, and waits until it has loaded its persisted state. */
    public void restart() {
        cluster.nodes().get(0).kill();
        cluster.start();
        cluster.awaitLeader(PATIENCE);
        awaitCluster();
    }

    private void awaitCluster() {
        Await.until(
                "running cluster",
                PATIENCE,
                () -> send("GET", "v1/config/rule_group/pd", "").statusCode() == 200);
    }

    private PDGrpc.PDBlockingStub pd() {
        return PDGrpc.newBlockingStub(cluster.endpoints().channel(url))
                .withWaitForReady()
                .withDeadlineAfter(PATIENCE.toSeconds(), TimeUnit.SECONDS);
    }

    private static Store store(long id) {
        return Store.newBuilder()
                .setId(id)
                .setAddress("mock://store-" + id)
                .setVersion("8.5.0")
                .addLabels(StoreLabel.newBuilder().setKey("zone").setValue("z" + id % 3))
                .build();
    }

    /** Registers a store and sends its first heartbeat. */
    void putStore(long id) {
        PutStoreRequest.Builder put = PutStoreRequest.newBuilder().setHeader(header);
        require(pd().putStore(put.setStore(store(id)).build()).getHeader());
        StoreHeartbeatRequest.Builder beat = StoreHeartbeatRequest.newBuilder().setHeader(header);
        beat.setStats(
                StoreStats.newBuilder()
                        .setStoreId(id)
                        .setCapacity(1L << 40)
                        .setAvailable(1L << 39));
        require(pd().storeHeartbeat(beat.build()).getHeader());
    }

    /** Waits until the member's gauges, which it samples every ten seconds, include the store. */
    void awaitGauges(long store) {
        String line = "pd_scheduler_store_status{address=\"" + store(store).getAddress() + "\"";
        Await.until(
                "gauges of store " + store,
                PATIENCE,
                () -> exchange("GET", "/metrics", "").body().contains(line));
    }

    private static void require(ResponseHeader response) {
        if (response.hasError()) {
            throw new IllegalStateException("request failed: " + response.getError());
        }
    }

    /**
     * Sends a request that must succeed, and returns the response body.
     *
     * @param path the path relative to {@code /pd/api/}
     */
    public String call(String method, String path, String body) {
        HttpResponse<String> response = send(method, path, body);
        if (response.statusCode() != 200) {
            throw new IllegalStateException(
                    "%s %s: %d %s".formatted(method, path, response.statusCode(), response.body()));
        }
        return response.body();
    }

    /**
     * Sends a POST request with {@code body.apply(i)} for each {@code i} in {@code [from, until)},
     * over several connections.
     */
    void postAll(String path, int from, int until, IntFunction<String> body) {
        AtomicInteger next = new AtomicInteger(from);
        Runnable post =
                () -> {
                    for (int i = next.getAndIncrement(); i < until; i = next.getAndIncrement()) {
                        call("POST", path, body.apply(i));
                    }
                };
        CompletableFuture.allOf(
                        IntStream.range(0, Math.min(CONNECTIONS, until - from))
                                .mapToObj(i ->
                                        CompletableFuture.runAsync(
                                                post, task -> new Thread(task).start()))
                                .toArray(CompletableFuture<?>[]::new))
                .join();
    }

    /** Like {@link #call}, but accepts any status. */
    public HttpResponse<String> send(String method, String path, String body) {
        return exchange(method, "/pd/api/" + path, body);
    }

    private HttpResponse<String> exchange(String method, String path, String body) {
        HttpRequest request =
                HttpRequest.newBuilder(URI.create(url + path))
                        .method(method, HttpRequest.BodyPublishers.ofString(body))
                        .header("Content-Type", "application/json")
                        .timeout(PATIENCE)
                        .build();
        try {
            return http.send(request, HttpResponse.BodyHandlers.ofString());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }

    /**
     * Returns a JSON array of {@code item.apply(i)} for each {@code i} in {@code [from, until)}.
     */
    public static String array(int from, int until, IntFunction<String> item) {
        return IntStream.range(from, until)
                .mapToObj(item)
                .collect(Collectors.joining(",", "[", "]"));
    }

    /**
     * Returns the JSON fields for a key range that covers the TiDB tables with ids in {@code
     * [fromTable, untilTable)}.
     */
    public static String range(int fromTable, int untilTable) {
        return "\"start_key\":\"%s\",\"end_key\":\"%s\"".formatted(key(fromTable), key(untilTable));
    }

    private static String key(int table) {
        return "7480000000%06xff%02x00000000000000f8".formatted(table >>> 8, table & 0xff);
    }

    /** Returns a placement rule that has a label constraint, as those of TiDB do. */
    public static String rule(String group, String id, String role, int count, String range) {
        return """
        {"group_id":"%s","id":"%s","index":80,%s,"role":"%s","count":%d,"label_constraints":\
        [{"key":"engine","op":"notIn","values":["tiflash"]}],"location_labels":["zone","host"]}\
        """
                .formatted(group, id, range, role, count);
    }

    /**
     * Returns a label rule that forbids merges.
     *
     * @param ranges a JSON array
     */
    public static String labelRule(String id, String ranges) {
        return """
        {"id":"%s","index":3,"labels":[{"key":"merge_option","value":"deny"},\
        {"key":"db","value":"test"}],"rule_type":"key-range","data":%s}\
        """
                .formatted(id, ranges);
    }
}
