package org.pdtoolkit.tests.tikv;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assumptions.abort;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.pdtoolkit.tests.process.Pdctl;
import org.pdtoolkit.tests.process.ProcessCluster;
import org.pdtoolkit.tests.support.Await;
import org.pdtoolkit.tests.support.ClusterSpec;
import org.pdtoolkit.tests.support.TestHttp;

/**
 * Shows that a table with a PRIMARY_REGION policy keeps its leaders in that region through an
 * eviction and a drain. The stores themselves say who leads, so the result does not rest on PD.
 *
 * <p>Needs the same programs as {@link RealTidbTest}. Logs and data stay in {@code
 * target/real-placement-*}.
 */
@Tag("long")
@Tag("real")
class RealTidbPlacementTest {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final List<String> LOCATIONS = List.of("east", "east", "east", "west");
    private static final Duration LIMIT = Duration.ofMinutes(10);
    private static final int REGIONS = 8;

    private final Map<Long, TikvProcess> stores = new LinkedHashMap<>();
    private final List<TikvProcess> processes = new ArrayList<>();
    private final TestHttp http = TestHttp.plain();
    private ProcessCluster cluster;
    private TidbProcess tidb;
    private PdApi pd;
    private long west;
    private List<String> regions;
    private int rows;

    @AfterEach
    void stop() throws Exception {
        processes.forEach(TikvProcess::kill);
        for (AutoCloseable process : new AutoCloseable[] {tidb, cluster}) {
            if (process != null) {
                process.close();
            }
        }
    }

    @Test
    @Timeout(value = 1, unit = TimeUnit.HOURS)
    void leadersStayInThePrimaryRegion() throws Exception {
        start();
        createTable();
        awaitVotersReady();

        long evicted = leaders().get(0);
        pdctl("scheduler add evict-leader-scheduler " + evicted);
        keepsLeadersEastUntil("the eviction", () -> hasLeadersExceptOn(evicted));
        pdctl("scheduler remove evict-leader-scheduler");

        long drained = leaders().get(0);
        assertNotEquals(evicted, drained);
        pdctl("store delete " + drained + " --yes");
        keepsLeadersEastUntil(
                "the drain",
                () ->
                        pd.get("/store/" + drained)
                                .at("/store/state_name")
                                .asText()
                                .equals("Tombstone"));
        stores.remove(drained).kill();
        keepsLeadersEastUntil(
                "the policy after the drain", () -> isScheduled() && hasLeadersExceptOn(drained));

        assertEquals(Integer.toString(rows), tidb.value("select count(*) from test.orders"));
        stores.values().forEach(TikvProcess::check);
    }

    private void start() throws IOException {
        String tidbBinary = System.getenv().getOrDefault("TIDB_SERVER", "");
        String tikvBinary = System.getenv().getOrDefault("TIKV_SERVER", "");
        if (tidbBinary.isEmpty() || tikvBinary.isEmpty()) {
            abort(
                    "RealTidbPlacementTest skipped: set TIDB_SERVER and TIKV_SERVER to the"
                            + " programs' paths");
        }
        Path directory =
                Files.createTempDirectory(Path.of("target").toAbsolutePath(), "real-placement-");
        cluster = new ProcessCluster(ClusterSpec.of(1, directory));
        cluster.start();
        cluster.awaitAll(Await.LIMIT);
        pd = new PdApi(cluster.endpoints());
        for (String location : LOCATIONS) {
            TikvProcess tikv =
                    new TikvProcess(
                            tikvBinary,
                            directory.resolve("tikv" + processes.size()),
                            cluster.clientUrls());
            processes.add(tikv);
            tikv.start();
            long id =
                    Await.value(
                            "the store at " + tikv.address(), () -> idOf(tikv), found -> found > 0);
            stores.put(id, tikv);
            pdctl("store label " + id + " region=" + location);
            if (location.equals("west")) {
                west = id;
            }
        }
        pdctl("store limit all 200");
        // The stores share two cores, so any of them can look slow.
        pdctl("scheduler remove evict-slow-store-scheduler");
        tidb = new TidbProcess(tidbBinary, directory.resolve("tidb"), cluster.clientUrls());
        tidb.awaitReady();
    }

    private long idOf(TikvProcess tikv) {
        for (JsonNode store : pd.get("/stores").path("stores")) {
            if (store.at("/store/address").asText().equals(tikv.address())) {
                return store.at("/store/id").asLong();
            }
        }
        return 0;
    }

    private void createTable() {
        tidb.sql(
                """
                set global tidb_enable_auto_analyze = off;
                create placement policy east primary_region='east' regions='east,west';
                create table test.orders (id bigint primary key) placement policy = east;
                split table test.orders between (0) and (%d) regions %d;
                """
                        .formatted(REGIONS * 1_000_000, REGIONS));
        pdctl("config set merge-schedule-limit 0");
        regions =
                tidb.sql("show table test.orders regions").stream()
                        .map(row -> row.split("\t", -1)[0])
                        .toList();
        assertEquals(REGIONS, regions.size());
        Await.until("the policy", LIMIT, () -> isScheduled() && hasLeadersExceptOn(west));
        for (String region : regions) {
            assertEquals("Follower", state(west, region), "region " + region);
        }
    }

    /**
     * A leader must leave an evicted store even if only the west can take it. TiKV reports is_busy
     * for up to five minutes after its start, and the peers of a new region are pending at first.
     */
    private void awaitVotersReady() {
        System.out.println("busy stores before the eviction: " + busyStores());
        Await.until(
                "stores that are not busy, and no pending peer",
                LIMIT,
                () ->
                        busyStores().isEmpty()
                                && pd.get("/regions/check/pending-peer").path("count").asInt(-1)
                                        == 0);
    }

    private List<Long> busyStores() {
        return stores.keySet().stream()
                .filter(store -> pd.get("/store/" + store).at("/status/is_busy").asBoolean())
                .toList();
    }

    private boolean isScheduled() {
        return tidb.value("show placement for table test.orders").endsWith("SCHEDULED");
    }

    /** Writes to the table, and asks the store in the west, until the condition holds. */
    private void keepsLeadersEastUntil(String what, BooleanSupplier done) {
        Await.until(
                what,
                LIMIT,
                () -> {
                    boolean finished = done.getAsBoolean();
                    for (String region : regions) {
                        assertNotEquals(
                                "Leader",
                                state(west, region),
                                () ->
                                        "region "
                                                + region
                                                + " during "
                                                + what
                                                + "; busy: "
                                                + busyStores());
                    }
                    tidb.sql(
                            "insert into test.orders values ("
                                    + (rows % REGIONS * 1_000_000 + rows)
                                    + ")");
                    rows++;
                    return finished;
                });
    }

    private boolean hasLeadersExceptOn(long store) {
        List<Long> leaders = leaders();
        return leaders.size() == REGIONS && !leaders.contains(store);
    }

    /** Returns the store of each peer of the table that says that it leads. */
    private List<Long> leaders() {
        return regions.stream()
                .flatMap(region ->
                        stores.keySet().stream()
                                .filter(store -> state(store, region).equals("Leader")))
                .toList();
    }

    /** Returns the Raft state of a store's peer, or an empty string if it has none. */
    private String state(long store, String region) {
        HttpResponse<String> response =
                http.get(stores.get(store).statusUrl().replace("/status", "/region/" + region));
        try {
            return response.statusCode() == 200
                    ? JSON.readTree(response.body())
                            .at("/raft_status/soft_state/raft_state")
                            .asText()
                    : "";
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void pdctl(String line) {
        Pdctl.Output output =
                Pdctl.inProcess(Map.of("PD_ADDR", String.join(",", cluster.clientUrls())), line);
        assertEquals(0, output.exitCode(), line + ": " + output.err());
    }
}
