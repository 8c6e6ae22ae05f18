package org.pdtoolkit.tests.tikv;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.abort;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.pdtoolkit.tests.process.NodeProcess;
import org.pdtoolkit.tests.process.ProcessCluster;
import org.pdtoolkit.tests.support.Await;
import org.pdtoolkit.tests.support.ClusterSpec;

/**
 * Runs bank transfers on real TiKV stores while members are killed, paused and lose the leadership,
 * and while a store is added, one is killed and replaced, and one is removed.
 *
 * <p>The environment variable {@code TIKV_SERVER} is the absolute path of tikv-server. {@code
 * -Dtikv.minutes} (5) sets the duration of the member faults and {@code -Dtikv.seed} their order.
 * Logs and data stay in {@code target/real-tikv-*}.
 */
@Tag("long")
@Tag("real")
class RealTikvTest {
    private static final Duration DURATION = Duration.ofMinutes(Long.getLong("tikv.minutes", 5));
    private static final Duration STORE_CHANGE_TIMEOUT = Duration.ofMinutes(8);
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(2);
    private static final int REPLICAS = 3;
    private static final String SCHEDULE =
            """
            {"max-store-down-time": "30s", "split-merge-interval": "10s",
             "max-merge-region-size": 1, "patrol-region-interval": "100ms"}
            """;

    private enum Fault {
        KILL_LEADER,
        KILL_FOLLOWER,
        PAUSE_LEADER,
        PAUSE_FOLLOWER,
        TRANSFER_LEADER
    }

    /**
     * A planned change to the set of stores. It starts after {@code percent} percent of the test's
     * duration, but not before the previous change is done.
     */
    private record StoreChange(int percent, String name, Runnable start, BooleanSupplier done) {}

    private final long seed = Long.getLong("tikv.seed", System.nanoTime());
    private final Random random = new Random(seed);
    private final List<TikvProcess> stores = new ArrayList<>();
    private final Deque<StoreChange> storeChanges = new ArrayDeque<>();
    private final Map<Fault, Integer> faults = new TreeMap<>();
    private final Set<Long> regionsSeen = new HashSet<>();
    private String binary;
    private Path directory;
    private ProcessCluster cluster;
    private PdApi pd;
    private BankLoad load;
    private Instant begin;
    private Instant changeBegin;
    private int emptySplits;

    @AfterEach
    void stop() {
        stores.forEach(TikvProcess::close);
        if (cluster != null) {
            cluster.close();
        }
        if (load != null) {
            load.close();
        }
    }

    @Test
    @Timeout(value = 7, unit = TimeUnit.DAYS) // every wait has a timeout of its own
    void theTotalHoldsAndEveryRegionEndsWithThreeReplicas() throws IOException {
        binary = System.getenv().getOrDefault("TIKV_SERVER", "");
        if (binary.isEmpty()) {
            String reason = "RealTikvTest skipped: set TIKV_SERVER to the path of tikv-server";
            log(reason);
            abort(reason);
        }
        startCluster();
        planStoreChanges();
        begin = Instant.now();
        while (Instant.now().isBefore(begin.plus(DURATION))) {
            splitEmptyRange();
            inject(Fault.values()[random.nextInt(Fault.values().length)]);
            int commits = load.commits();
            await("commit after the fault", () -> load.commits() > commits);
            Instant next = Instant.now().plusSeconds(5 + random.nextInt(45));
            await("next fault", () -> Instant.now().isAfter(next));
        }
        while (!storeChanges.isEmpty()) {
            poll();
        }
        long total = load.finish();
        await("three healthy replicas of every region", this::isFullyReplicated);

        int regions = regions().size();
        int merged = regionsSeen.size() - regions;
        load.failures().forEach((cause, count) -> log(count + " transfers failed: " + cause));
        log("faults " + faults + "; " + load + "; total " + total);
        log(regions + " regions with three replicas each; at least " + merged + " were merged");
        assertTrue(merged > 0, "no region was merged");
        assertTrue(regionsSeen.size() > emptySplits + 1, "TiKV split no region by size");
    }

    private void startCluster() throws IOException {
        directory = Files.createTempDirectory(Path.of("target").toAbsolutePath(), "real-tikv-");
        log("-Dtikv.seed=" + seed + " -Dtikv.minutes=" + DURATION.toMinutes() + " in " + directory);
        cluster = new ProcessCluster(ClusterSpec.of(List.of("file", "h2", "file"), directory));
        cluster.start();
        cluster.awaitAll(Await.LIMIT);
        pd = new PdApi(cluster.endpoints());
        pd.call("POST", "/config", SCHEDULE);
        for (int i = 0; i < REPLICAS; i++) {
            addStore();
        }
        Await.until("three replicas", this::isFullyReplicated);
        load = new BankLoad(cluster.clientUrls());
        load.start();
    }

    private void addStore() {
        Path folder = directory.resolve("tikv" + (stores.size() + 1));
        TikvProcess store = new TikvProcess(binary, folder, cluster.clientUrls());
        stores.add(store);
        start(store);
    }

    private void start(TikvProcess store) {
        store.start();
        Await.until(
                "response from " + store.statusUrl(),
                () -> {
                    store.check();
                    return pd.send("GET", store.statusUrl(), "").isPresent();
                });
    }

    private void planStoreChanges() {
        TikvProcess removed = stores.get(0);
        TikvProcess killed = stores.get(1);
        String removedPath = "/store/" + id(removed);
        storeChanges.add(
                new StoreChange(10, "add tikv4", this::addStore, () -> hasPeers(stores.get(3))));
        storeChanges.add(new StoreChange(30, "kill tikv2", killed::kill, () -> !hasPeers(killed)));
        storeChanges.add(
                new StoreChange(50, "restart tikv2", () -> start(killed), () -> hasPeers(killed)));
        storeChanges.add(
                new StoreChange(
                        70,
                        "remove tikv1",
                        () -> pd.call("DELETE", removedPath, ""),
                        () -> !hasPeers(removed)));
        storeChanges.add(
                new StoreChange(
                        70,
                        "tikv1 becomes Tombstone",
                        () -> {},
                        () ->
                                pd.get(removedPath)
                                        .at("/store/state_name")
                                        .asText()
                                        .equals("Tombstone")));
        storeChanges.add(new StoreChange(70, "shut tikv1 down", removed::kill, () -> true));
    }

    private void advanceStoreChanges() {
        StoreChange change = storeChanges.peek();
        if (change == null) {
            return;
        }
        Instant now = Instant.now();
        if (changeBegin == null) {
            if (now.isBefore(begin.plus(DURATION.multipliedBy(change.percent()).dividedBy(100)))) {
                return;
            }
            log(change.name());
            changeBegin = now;
            change.start().run();
        }
        Duration taken = Duration.between(changeBegin, Instant.now());
        if (change.done().getAsBoolean()) {
            log(change.name() + ": done after " + taken.toSeconds() + " s");
            storeChanges.remove();
            changeBegin = null;
        } else {
            assertTrue(taken.compareTo(STORE_CHANGE_TIMEOUT) < 0, change.name() + " timed out");
        }
    }

    private void inject(Fault fault) {
        NodeProcess leader = cluster.node(cluster.awaitLeader());
        List<NodeProcess> followers = new ArrayList<>(cluster.nodes());
        followers.remove(leader);
        NodeProcess follower = followers.get(random.nextInt(followers.size()));
        NodeProcess target =
                fault == Fault.KILL_LEADER || fault == Fault.PAUSE_LEADER ? leader : follower;
        Duration outage = Duration.ofMillis(500 + random.nextInt(12_000));
        log(fault + " " + target.name() + "; " + load);
        faults.merge(fault, 1, Integer::sum);
        switch (fault) {
            case KILL_LEADER, KILL_FOLLOWER -> {
                target.kill();
                LockSupport.parkNanos(outage.toNanos());
                target.start();
            }
            case PAUSE_LEADER, PAUSE_FOLLOWER -> {
                target.pause();
                LockSupport.parkNanos(outage.toNanos());
                target.resume();
            }
            case TRANSFER_LEADER -> cluster.transferLeader(target.name(), Await.LIMIT);
        }
        cluster.awaitAll(Await.LIMIT);
    }

    /** Creates empty regions after the accounts, for PD to merge. */
    private void splitEmptyRange() {
        List<String> keys = new ArrayList<>();
        for (int i = 0; i < 4; i++) {
            // Build the key in TiKV's memcomparable encoding: seven key bytes, one padding byte
            // (00) and the marker byte (fe).
            String key = String.format(Locale.ROOT, "e%06d", emptySplits++);
            keys.add('"' + HexFormat.of().formatHex(key.getBytes(US_ASCII)) + "00fe\"");
        }
        pd.call("POST", "/regions/split", "{\"split_keys\": " + keys + "}");
    }

    private void await(String what, BooleanSupplier condition) {
        Await.until(
                what,
                () -> {
                    poll();
                    return condition.getAsBoolean();
                });
    }

    /** Checks that nothing has failed, advances the store changes and waits a moment. */
    private void poll() {
        load.check();
        stores.forEach(TikvProcess::check);
        cluster.nodes().forEach(node -> assertTrue(node.isAlive(), node.name() + " has exited"));
        regions();
        advanceStoreChanges();
        LockSupport.parkNanos(POLL_INTERVAL.toNanos());
    }

    /** Returns the regions in key order, and adds them to {@link #regionsSeen}. */
    private JsonNode regions() {
        JsonNode regions = pd.get("/regions/key?limit=10000").path("regions");
        regions.forEach(region -> regionsSeen.add(region.path("id").asLong()));
        return regions;
    }

    private long id(TikvProcess store) {
        for (JsonNode known : pd.get("/stores").path("stores")) {
            if (known.at("/store/address").asText().equals(store.address())) {
                return known.at("/store/id").asLong();
            }
        }
        return 0;
    }

    private boolean hasPeers(TikvProcess store) {
        long id = id(store);
        return regions().findValues("store_id").stream().anyMatch(peer -> peer.asLong() == id);
    }

    /** Returns whether the regions cover all keys, each with three current voters on Up stores. */
    private boolean isFullyReplicated() {
        Set<Long> up = new HashSet<>();
        for (JsonNode store : pd.get("/stores").path("stores")) {
            if (store.at("/store/state_name").asText().equals("Up")) {
                up.add(store.at("/store/id").asLong());
            }
        }
        JsonNode regions = regions();
        String end = "";
        for (JsonNode region : regions) {
            Set<Long> voters = new HashSet<>();
            for (JsonNode peer : region.path("peers")) {
                if (peer.path("role_name").asText().equals("Voter")) {
                    voters.add(peer.path("store_id").asLong());
                }
            }
            if (!region.path("start_key").asText().equals(end)
                    || region.path("peers").size() != REPLICAS
                    || voters.size() != REPLICAS
                    || !up.containsAll(voters)
                    || !region.path("pending_peers").isEmpty()
                    || !region.path("down_peers").isEmpty()) {
                return false;
            }
            end = region.path("end_key").asText();
        }
        return !regions.isEmpty() && end.isEmpty();
    }

    private static void log(String line) {
        System.out.println(Instant.now().truncatedTo(ChronoUnit.SECONDS) + " " + line);
    }
}
