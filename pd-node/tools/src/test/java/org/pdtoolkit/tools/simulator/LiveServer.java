package org.pdtoolkit.tools.simulator;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.pdtoolkit.net.member.MemberDialer;
import org.pdtoolkit.schedule.option.Setting;
import org.pdtoolkit.wire.metapb.Region;
import org.pdtoolkit.wire.metapb.Store;
import org.pdtoolkit.wire.pdpb.AllocIDRequest;
import org.pdtoolkit.wire.pdpb.AllocIDResponse;
import org.pdtoolkit.wire.pdpb.BootstrapRequest;
import org.pdtoolkit.wire.pdpb.PutStoreRequest;
import org.pdtoolkit.wire.pdpb.ResponseHeader;
import org.pdtoolkit.wire.pdpb.ScatterRegionRequest;

/** A running pd-node or pd-server without data, which the stores reach over gRPC and HTTP. */
final class LiveServer implements TrialServer {
    private static final long STEP_MILLIS = 100;
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private final String api;
    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final BlockingQueue<Runnable> responses = new LinkedBlockingQueue<>();
    private final PdSession session;

    /** Creates a client for the member with this client URL. */
    LiveServer(String url) {
        api = url + "/pd/api/v1/";
        session =
                new PdSession(
                        List.of(url),
                        MemberDialer.ofClient(Optional.empty()).connections("test"),
                        responses::add);
        // On a busy machine, loading gRPC can use up the time that the first request has.
        session.connect();
    }

    /** Tries to connect, and returns whether PD has a leader. */
    boolean connect() {
        session.connect();
        return session.connected();
    }

    @Override
    public boolean isLive() {
        return true;
    }

    @Override
    public long now() {
        return PdSession.millis();
    }

    @Override
    public void bootstrap(SimCluster cluster, Store first) {
        session.serve(cluster);
        long id = allocateIds(2);
        BootstrapRequest.Builder request =
                BootstrapRequest.newBuilder().setHeader(session.header()).setStore(first);
        Region.Builder region = request.getRegionBuilder().setId(id);
        region.getRegionEpochBuilder().setVersion(1).setConfVer(1);
        region.addPeersBuilder().setId(id + 1).setStoreId(first.getId());
        check(session.callWithRetry(calls -> calls.bootstrap(request.build())).getHeader());
    }

    private static void check(ResponseHeader response) {
        if (response.hasError()) {
            throw new StoresException("PD rejected a request: " + response.getError());
        }
    }

    @Override
    public void step() {
        session.throwIfFailed();
        if (!session.connected()) {
            session.connect();
        }
        long end = now() + STEP_MILLIS;
        try {
            for (long left = STEP_MILLIS; left > 0; left = end - now()) {
                Runnable response = responses.poll(left, TimeUnit.MILLISECONDS);
                if (response != null) {
                    response.run();
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new StoresException("interrupted");
        }
    }

    @Override
    public long allocateIds(int count) {
        return ClusterBootstrap.consecutiveIds(count, this::allocate);
    }

    private AllocIDResponse allocate(int count) {
        AllocIDRequest.Builder request = AllocIDRequest.newBuilder().setCount(count);
        return session.callWithRetry(
                calls -> calls.allocID(request.setHeader(session.header()).build()));
    }

    @Override
    public void putStore(Store store, double peersPerMinute) {
        PutStoreRequest request =
                PutStoreRequest.newBuilder().setHeader(session.header()).setStore(store).build();
        check(session.callWithRetry(calls -> calls.putStore(request)).getHeader());
        post("store/" + store.getId() + "/limit", "{\"rate\":" + peersPerMinute + "}");
    }

    @Override
    public void deleteStore(long id) {
        retry("DELETE", "store/" + id, "", body -> true);
    }

    @Override
    public void reportStores() {
        session.reportStores();
    }

    @Override
    public boolean report(SimRegion region) {
        return session.report(region);
    }

    @Override
    public void askSplit(SimRegion region, List<ByteString> keys) {
        session.askSplit(region, keys);
    }

    @Override
    public void reportSplit(List<Region> regions) {
        session.reportSplit(regions);
    }

    @Override
    public void set(Setting setting, Object value) {
        String json =
                switch (setting.kind()) {
                    case COUNT, RATIO -> value.toString();
                    case SWITCH, TEXT -> "\"" + value + "\"";
                    case DURATION -> "\"" + value + "ms\"";
                    case WORDS -> "\"" + value.toString().replaceAll("[\\[\\] ]", "") + "\"";
                };
        post("config", "{\"" + setting.path() + "\":" + json + "}");
    }

    @Override
    public void configureHotScheduler(Map<String, String> settings) {
        settings.forEach((name, value) ->
                post(
                        "scheduler-config/balance-hot-region-scheduler/config",
                        "{\"" + name + "\":\"" + value + "\"}"));
    }

    @Override
    public void addTiflashRule() {
        post(
                "config/rule",
                """
                {"group_id":"tiflash","id":"all","role":"learner","count":1,
                 "label_constraints":[{"key":"engine","op":"in","values":["tiflash"]}]}
                """);
    }

    /** Replaces the default placement rule with these rules of the group "pd", given as JSON. */
    void setRules(List<String> rules) {
        post(
                "config/placement-rule/pd",
                "{\"group_id\":\"pd\",\"rules\":[" + String.join(",", rules) + "]}");
    }

    void evictLeaders(long storeId) {
        post("schedulers", "{\"name\":\"evict-leader-scheduler\",\"store_id\":" + storeId + "}");
    }

    /** Requests a scatter once. PD may leave out regions, such as those that lack replicas. */
    void scatter(List<Long> regionIds) {
        ScatterRegionRequest request =
                ScatterRegionRequest.newBuilder()
                        .setHeader(session.header())
                        .addAllRegionsId(regionIds)
                        .setGroup("table")
                        .setSkipStoreLimit(true)
                        .build();
        check(session.callWithRetry(calls -> calls.scatterRegion(request)).getHeader());
    }

    /** Returns PD's description of the region's latest operator, or an error message. */
    String operator(long regionId) {
        return send("GET", "operators/" + regionId, "").body();
    }

    @Override
    public boolean isScheduling() {
        return send("GET", "schedulers", "").body().contains("balance-region-scheduler");
    }

    @Override
    public void changeLeader() {
        String old = retry("GET", "leader", "", body -> body.contains("member_id"));
        post("leader/resign", "");
        session.disconnect();
        retry("GET", "leader", "", body -> body.contains("member_id") && !body.equals(old));
    }

    private void post(String path, String json) {
        retry("POST", path, json, body -> true);
    }

    /** Repeats a request until it succeeds with an expected body, and returns that body. */
    private String retry(String method, String path, String json, Predicate<String> expected) {
        long end = now() + TIMEOUT.toMillis();
        while (true) {
            HttpResponse<String> response = send(method, path, json);
            if (response.statusCode() == 200 && expected.test(response.body())) {
                return response.body();
            }
            if (now() > end) {
                throw new StoresException(
                        method + " " + path + ": " + response.statusCode() + " " + response.body());
            }
            PdSession.pause();
        }
    }

    private HttpResponse<String> send(String method, String path, String json) {
        HttpRequest request =
                HttpRequest.newBuilder(URI.create(api + path))
                        .timeout(TIMEOUT)
                        .header("Content-Type", "application/json")
                        .method(method, HttpRequest.BodyPublishers.ofString(json))
                        .build();
        try {
            return http.send(request, HttpResponse.BodyHandlers.ofString());
        } catch (IOException e) {
            throw new StoresException(method + " " + api + path + " failed: " + e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new StoresException("interrupted");
        }
    }

    @Override
    public void close() {
        session.close();
    }
}
