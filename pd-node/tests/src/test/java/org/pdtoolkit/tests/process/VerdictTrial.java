package org.pdtoolkit.tests.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.pdtoolkit.tests.support.Await;
import org.pdtoolkit.tests.support.ClusterSpec;
import org.pdtoolkit.tests.support.Elections;
import org.pdtoolkit.tests.support.TestHttp;
import org.pdtoolkit.tools.simulator.StoreSimulator;
import org.pdtoolkit.tools.simulator.StoresState.RegionState;
import org.pdtoolkit.tools.simulator.StoresState.StoreState;

/**
 * A random cluster of two members and simulated stores, which suffers incidents. Each incident is
 * judged once its evidence has reached PD, again after a failover, and until it has healed.
 */
final class VerdictTrial implements AutoCloseable {
    /** What happens to the cluster. */
    enum Incident {
        NONE,
        STALLED_PEER,
        FORBIDDEN_STORE,
        MORE_REPLICAS,
        DRAIN,
        REELECTION,
        TIFLASH_RESTART,
        ONE_STORE_STALLS,
        TWO_STORES_STALL,
        ONE_STORE_STOPS,
        TWO_STORES_STOP,
        ALL_TIKV_STOP
    }

    private static final Pattern REPLACEMENT =
            Pattern.compile("pdctl (operator add [a-z-]+( \\d+)+)");
    private static final Duration PAUSE = Duration.ofMillis(500);
    private static final int ROUNDS = 3;
    private static final Duration STALL_EVIDENCE = Duration.ofSeconds(13);
    private static final String RULE =
            """
            {"group_id":"pd","id":"default","role":"voter","count":%d,
            "label_constraints":[{"key":"disk","op":"notIn","values":["hdd"]}]}\
            """;

    private final SplittableRandom random;
    private final Path directory;
    private final ProcessCluster cluster;
    private final VerdictChecks checks = new VerdictChecks(this::read, this::truth);
    private StoreSimulator stores;
    private final List<RewritingRelay> relays = new ArrayList<>();
    private int voters = 3;
    private long banned;
    private long leaving;
    private int round;

    VerdictTrial(long seed, Path directory) {
        random = new SplittableRandom(seed);
        this.directory = directory;
        cluster =
                new ProcessCluster(
                        ClusterSpec.of(2, directory)
                                .hosted()
                                .flags(Elections.slowWith("--sync-store-config=false")));
    }

    /** Starts the cluster, and waits until every verdict is yes. */
    void start(boolean tiflash) {
        cluster.start();
        cluster.awaitLeader();
        String shape =
                ("--stores %d --regions %d --zones %d --tiflash %d --tiflash-start 8 --heartbeat 1"
                                + " --region-heartbeat 6 --down-after 1 --write-mib 0"
                                + " --region-mib 8"
                                + " --pd %s")
                        .formatted(
                                random.nextInt(4, 7),
                                random.nextInt(8, 20),
                                3 * random.nextInt(2),
                                tiflash ? 2 : 0,
                                String.join(",", cluster.clientUrls()));
        List<String> arguments = new ArrayList<>(List.of(shape.split(" ", -1)));
        arguments.addAll(List.of("--dir", directory.toString()));
        stores = StoreSimulator.start(arguments, new PrintStream(OutputStream.nullOutputStream()));
        Await.until("the stores", stores::hasJoined);
        write("config set merge-schedule-limit 0");
        write("store limit all 200");
        setVoters(3);
        awaitWell(true);
    }

    /** Lets verdicts read responses that a bug of the server or of pdctl has changed. */
    void plant(String route, String regex, String replacement) throws IOException {
        for (String url : cluster.clientUrls()) {
            relays.add(new RewritingRelay(url));
        }
        for (int i = 0; i < 2; i++) {
            relays.get(i).pairWith(relays.get(1 - i));
            relays.get(i).rewrite(route, body -> body.replaceAll(regex, replacement));
        }
    }

    void suffer(Incident incident) throws IOException {
        long losses = stores.state().quorumLosses();
        List<StoreState> tikv =
                truth().tikv().stream().filter(store -> store.id() != leaving).toList();
        int victim = random.nextInt(tikv.size() - 1);
        switch (incident) {
            case NONE -> judge(true);
            case STALLED_PEER -> stallPeer();
            case FORBIDDEN_STORE -> forbid(tikv.get(victim).id());
            case MORE_REPLICAS -> raiseReplicas();
            case DRAIN -> drain(tikv.get(victim).id());
            case REELECTION -> reelectWhileHibernated();
            case ONE_STORE_STALLS -> stall(tikv.subList(victim, victim + 1));
            case TWO_STORES_STALL -> stall(tikv.subList(victim, victim + 2));
            case TIFLASH_RESTART -> restartTiflash();
            case ONE_STORE_STOPS -> stop(tikv.subList(victim, victim + 1));
            case TWO_STORES_STOP -> stop(tikv.subList(victim, victim + 2));
            case ALL_TIKV_STOP -> stop(tikv);
        }
        boolean calm = incident.compareTo(Incident.TIFLASH_RESTART) < 0;
        awaitWell(calm);
        if (calm) {
            assertEquals(losses, stores.state().quorumLosses(), "regions that lost their quorum");
        }
    }

    /** Nothing but the step that {@code explain} prints ends this incident. */
    private void stallPeer() {
        // A move would remove the peer, or have its own reason to wait.
        write("scheduler pause all 3600");
        awaitWell(true);
        List<RegionState> regions = stores.state().regions();
        long id = regions.get(random.nextInt(regions.size())).id();
        stores.stallPeer(id);
        Await.until("the down peer", () -> get("region/id/" + id).contains("down_peers"));
        judge(true);
        Matcher step =
                Await.value(
                        "a next step",
                        () -> REPLACEMENT.matcher(run("explain region " + id + " -o json").out()),
                        Matcher::find);
        write(step.group(1));
        write("scheduler resume all");
    }

    private void forbid(long store) {
        write("store limit all 2 add-peer");
        write("store label " + store + " disk=hdd");
        banned = store;
        judgeAtTheStoreLimit();
        write("store limit all 200");
        if (truth().hasRoom(0)) {
            awaitWell(true);
        }
        banned = 0;
        write("store label " + store + " disk=ssd");
    }

    private void raiseReplicas() {
        write("store limit all 2 add-peer");
        setVoters(random.nextInt(4, 8));
        judgeAtTheStoreLimit();
        setVoters(3);
        write("store limit all 200");
    }

    private void drain(long store) {
        if (truth().hasRoom(store) && leaving == 0) {
            write("store limit all 2 add-peer");
            write("store delete " + store);
            leaving = store;
            judgeAtTheStoreLimit();
            write("store limit all 200");
        }
    }

    /** The store sends heartbeats again long before PD could miss them. */
    private void restartTiflash() throws IOException {
        for (StoreState store : truth().tiflash().stream().limit(1).toList()) {
            String before =
                    get("store/" + store.id())
                            .replaceAll("(?s).*(\"start_timestamp\": ?\\d+).*", "$1");
            Files.createFile(directory.resolve("store-" + store.number() + ".restart"));
            Await.until(
                    "the restart",
                    () -> !get("store/" + store.id()).contains(before) && truth().allRun());
            judge(false);
        }
    }

    private void stop(List<StoreState> victims) throws IOException {
        Function<StoreState, Path> file =
                store -> directory.resolve("store-" + store.number() + ".stopped");
        for (StoreState store : victims) {
            Files.createFile(file.apply(store));
        }
        for (StoreState store : victims) {
            Await.until("the silence", () -> get("store/" + store.id()).contains("Disconnected"));
        }
        judge(false);
        for (StoreState store : victims) {
            Files.delete(file.apply(store));
        }
    }

    /** Nothing but the heartbeats' interval shows the stall, once it exceeds TiKV's usual 10 s. */
    private void stall(List<StoreState> victims) throws IOException {
        Function<StoreState, Path> file =
                store -> directory.resolve("store-" + store.number() + ".stalled");
        for (StoreState store : victims) {
            Files.createFile(file.apply(store));
        }
        long evident = System.nanoTime() + STALL_EVIDENCE.toNanos();
        Await.until("the substitute heartbeats", () -> System.nanoTime() - evident > 0);
        judge(false);
        for (StoreState store : victims) {
            Files.delete(file.apply(store));
        }
    }

    private void reelectWhileHibernated() throws IOException {
        Path hibernate = Files.createFile(directory.resolve("hibernate"));
        Reelection.force(cluster);
        awaitWell(true);
        Files.delete(hibernate);
    }

    private void setVoters(int count) {
        voters = Math.min(voters, count);
        String outcome =
                TestHttp.plain().outcome("POST", api("config/rule"), RULE.formatted(count));
        assertTrue(outcome.startsWith("200"), outcome);
        voters = count;
    }

    /** Includes a pause between operators. A failover refills the limits, and may leave none. */
    private void judgeAtTheStoreLimit() {
        checks.run(true, round++);
        Await.until("a pause between operators", () -> get("operators").strip().equals("[]"));
        judge(true);
    }

    /** Checks the verdicts under the present leader, and from the first moment of the next one. */
    private void judge(boolean calm) {
        checks.run(calm, round++);
        String next = cluster.awaitLeader().equals("pd1") ? "pd2" : "pd1";
        cluster.transferLeader(next, Await.LIMIT);
        Await.until(
                "the regions' heartbeats",
                () -> {
                    checks.run(calm, round++);
                    return !calm
                            || get("regions/repairs?examine=none")
                                    .matches("(?s).*\"unreported\": ?0.*");
                });
        for (int i = 0; i < ROUNDS; i++) {
            checks.run(calm, round++);
        }
    }

    private void awaitWell(boolean calm) {
        Await.value(
                "a yes from every command", PAUSE, () -> checks.run(calm, round++), List::isEmpty);
    }

    private StoreTruth truth() {
        return new StoreTruth(stores.state(), voters, banned, leaving);
    }

    private String api(String path) {
        return cluster.clientUrls().get(0) + "/pd/api/v1/" + path;
    }

    private String get(String path) {
        return TestHttp.plain().get(api(path)).body();
    }

    private void write(String line) {
        Pdctl.Output output = run(line);
        assertEquals(0, output.exitCode(), line + ": " + output);
        assertTrue(!output.err().contains("cancel"), line + ": " + output);
    }

    private Pdctl.Output run(String line) {
        return Pdctl.inProcess(Map.of("PD_ADDR", String.join(",", cluster.clientUrls())), line);
    }

    private Pdctl.Output read(String line) {
        return relays.isEmpty() || line.startsWith("--dry-run")
                ? run(line)
                : Pdctl.inProcess(Map.of("PD_ADDR", relays.get(0).url()), line);
    }

    @Override
    public void close() {
        try (cluster) {
            relays.forEach(RewritingRelay::close);
            if (stores != null) {
                stores.close();
            }
        }
    }
}
