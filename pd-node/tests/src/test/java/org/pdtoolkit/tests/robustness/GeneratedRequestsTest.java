package org.pdtoolkit.tests.robustness;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.tests.process.NodeProcess;
import org.pdtoolkit.tests.process.ProcessCluster;
import org.pdtoolkit.tests.support.Await;
import org.pdtoolkit.tests.support.Seeds;
import org.pdtoolkit.wire.JsonTree;

/**
 * Sends well-formed requests with bad values to every route, RPC and setting of three members with
 * heaps of 256 MiB. After each batch the leader changes and the former leader restarts.
 *
 * <p>No member may exit, log a stack trace, count an internal error or store a record that it
 * cannot read, and timestamps may not stall for a second. {@code values.txt} states how addresses
 * and requests that are meant to stop a cluster are handled. The counts of each target are written
 * to {@code target/generated-requests.txt}.
 *
 * <p>The seed determines each request. Concurrent clients may interleave differently in each run.
 * {@code -Dbatches}, {@code -Dbatch} (requests in each) and {@code -Dclients} size the long run.
 * {@code -Dfirst} starts at the request with that number, to repeat a failure quickly.
 */
class GeneratedRequestsTest {
    private static final int CLIENTS = Integer.getInteger("clients", 12);

    /** The number of requests after which the {@link Fixture} is restored. */
    private static final int ROUND = 5_000;

    /**
     * The number of requests after which the regions are restored. Generated heartbeats soon
     * replace the original regions.
     */
    private static final int REGION_ROUND = 500;

    private static final int STALL_MILLIS_MAX = 1_000;
    private static final int TIMEOUT_MILLIS = 10_000;
    private static final int WAITING_TIMEOUT_MILLIS = 300;
    private static final int USUAL_WEIGHT = 8;
    private static final String RESIGN = "/pd/api/v1/leader/resign";

    /**
     * Matches the routes and RPCs that block until an event occurs or stores respond. The client
     * uses a short timeout for them.
     */
    private static final Pattern WAITING =
            Pattern.compile(
                    "(?i)watch|observe|/lock$|campaign|SyncRegions"
                            + "|SplitRegions|SplitAndScatter|regions/split|scatter(Region)?$");

    /**
     * Matches the routes and RPCs that this test calls only rarely, because they take no input and
     * either are expensive or delete all regions.
     */
    private static final Pattern COSTLY =
            Pattern.compile(
                    "(?i)snapshot$|defragment|/hash|/metrics|openapi|swagger|health$|/audit$"
                            + "|cache/regions|server_info");

    /**
     * Matches the routes and RPCs that change stores, regions, operators or rules. They are called
     * ten times as often as the others.
     */
    private static final Pattern CENTRAL =
            Pattern.compile("Heartbeat|PutStore|ReportBuckets|POST .*/operators|POST .*/rule$");

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path directory;

    private final Results results = new Results();
    private final List<Target> weighted = new ArrayList<>();
    private final AtomicLong next = new AtomicLong(Long.getLong("first", 0));
    private final List<TimestampWatch.Gap> gaps = new ArrayList<>();
    private final List<TimestampWatch.Gap> leaderChangeGaps = new ArrayList<>();
    private ProcessCluster cluster;
    private Fixture fixture;
    private long seed;

    /**
     * Runs the short version of the test. It shares the machine with other tests and therefore uses
     * long election timeouts, so it misses shorter stalls of the consensus thread. The long version
     * uses the default timeouts, except in a round of the search.
     */
    @Test
    @Tag("slow")
    void noRequestStopsTheCluster() throws Exception {
        run("noRequestStopsTheCluster", 25, 1, 3_000, SmallHeaps.SLOW_ELECTIONS);
    }

    @Test
    @Tag("long")
    @Tag("search")
    void norDoesAnyOfAMillion() throws Exception {
        Seeds batches = Seeds.ofLongRun(System.currentTimeMillis(), 50);
        run(
                "norDoesAnyOfAMillion",
                batches.first(),
                Integer.getInteger("batches", batches.count()),
                Integer.getInteger("batch", 20_000),
                batches.fresh() ? SmallHeaps.SLOW_ELECTIONS : new String[0]);
    }

    private void run(String test, long defaultSeed, int batches, int batchSize, String... flags)
            throws Exception {
        seed = Long.getLong("seed", defaultSeed);
        String repeat =
                "repeat with: scripts/test %s#%s -Dseed=%d (logs: %s)"
                        .formatted(getClass().getSimpleName(), test, seed, directory);
        System.out.println(repeat);
        try (ServerSocket listener = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                ProcessCluster started = SmallHeaps.start(3, directory, flags)) {
            cluster = started;
            fixture = new Fixture(cluster, "http://127.0.0.1:" + listener.getLocalPort());
            runBatches(batches, batchSize);
        } catch (Exception | AssertionError e) {
            throw new AssertionError(repeat + "\n" + String.join("\n", results.findings()), e);
        }
        assertEquals(List.of(), results.findings(), repeat);
        assertTrue(
                results.acceptedShare() > 0.25,
                "too few requests pass the first checks: " + results.summary());
    }

    private void runBatches(int batches, int batchSize) throws Exception {
        fixture.restore(1);
        chooseTargets();
        try (TimestampWatch watch = new TimestampWatch(cluster)) {
            for (int batch = 0; batch < batches; batch++) {
                for (int sent = 0; sent < batchSize; sent += ROUND) {
                    sendRound(
                            fixture.restore(1 + 1_000L * batch), Math.min(ROUND, batchSize - sent));
                    checkMembers();
                    checkGaps(watch.takeGaps());
                    System.out.println(results.summary());
                    Files.writeString(Path.of("target", "generated-requests.txt"), results.table());
                }
                NodeProcess former = changeLeader(batch % 2 == 0);
                leaderChangeGaps.addAll(watch.takeGaps());
                restart(former);
                checkGaps(watch.takeGaps());
                checkMembers();
                System.out.println("timestamp gaps under load: " + describe(gaps));
                System.out.println(
                        "timestamp gaps at leader changes: " + describe(leaderChangeGaps));
            }
        }
    }

    private void chooseTargets() {
        List<Target> targets = new ArrayList<>(HttpGenerator.routes());
        targets.removeIf(target -> target.name().endsWith(RESIGN));
        targets.addAll(RpcGenerator.targets());
        for (Target target : targets) {
            String name = target.name();
            boolean rare = WAITING.matcher(name).find() || COSTLY.matcher(name).find();
            int weight = rare ? 1 : CENTRAL.matcher(name).find() ? 10 * USUAL_WEIGHT : USUAL_WEIGHT;
            weighted.addAll(Collections.nCopies(weight, target));
        }
        fixture.settings()
                .forEach(
                        setting -> weighted.addAll(Collections.nCopies(USUAL_WEIGHT / 4, setting)));
    }

    private void sendRound(Values.World world, int requests) throws Exception {
        long first = next.get();
        String leader = cluster.leaderUrl();
        String follower = cluster.followerUrl();
        Callable<Void> client =
                () -> {
                    try (Sender sender = new Sender(cluster, leader)) {
                        for (long number = next.getAndIncrement();
                                number < first + requests;
                                number = next.getAndIncrement()) {
                            send(sender, number, world, number % 16 == 0 ? follower : leader);
                        }
                    }
                    return null;
                };
        ExecutorService threads = Executors.newFixedThreadPool(CLIENTS);
        try {
            for (Future<Void> done : threads.invokeAll(Collections.nCopies(CLIENTS, client))) {
                done.get();
            }
        } finally {
            threads.shutdownNow();
        }
        next.set(first + requests);
    }

    private void send(Sender sender, long number, Values.World world, String url) {
        if (number % REGION_ROUND == REGION_ROUND - 1) {
            fixture.restoreRegions(world.firstStore());
        }
        SplittableRandom random =
                new SplittableRandom(new SplittableRandom(seed).nextLong() + number).split();
        Target target = weighted.get(random.nextInt(weighted.size()));
        Values values = new Values(random, world, target.name());
        Target.Request request = target.generator().apply(values);
        int timeout =
                WAITING.matcher(target.name()).find() ? WAITING_TIMEOUT_MILLIS : TIMEOUT_MILLIS;
        results.add(number, target, request, values.usedBad(), sender.send(request, url, timeout));
    }

    private void checkMembers() {
        for (NodeProcess node : cluster.nodes()) {
            SmallHeaps.assertAlive(node);
            for (String trace : SmallHeaps.stackTraces(node)) {
                results.found(
                        "stack trace" + trace.substring(trace.indexOf("\n\tat ")).hashCode(),
                        trace);
            }
            String body =
                    SmallHeaps.http(
                                    cluster.clientUrl(node.name()),
                                    "GET",
                                    "/pd/api/v1/admin/failures",
                                    "")
                            .body();
            if (!(JsonTree.parse(Bytes.utf8(body)) instanceof Map<?, ?> failures
                    && List.of().equals(failures.get("internal_errors"))
                    && List.of().equals(failures.get("invalid_records"))
                    && failures.get("log") instanceof Map<?, ?> logHealth
                    && String.valueOf(logHealth.get("dropped_lines")).equals("0"))) {
                results.found("failures of " + node.name(), Results.abbreviated(body, 2_000));
            }
        }
    }

    private void checkGaps(List<TimestampWatch.Gap> taken) {
        gaps.addAll(taken);
        taken.stream()
                .filter(gap -> gap.stalledMillis() > STALL_MILLIS_MAX)
                .forEach(gap ->
                        results.found(
                                "timestamps stalled before request " + next.get(), gap.toString()));
    }

    private static String describe(List<TimestampWatch.Gap> gaps) {
        return "%d over 1 s; longest %d ms; longest without the time spent waiting for a CPU %d ms"
                .formatted(
                        gaps.stream().filter(gap -> gap.millis() > STALL_MILLIS_MAX).count(),
                        gaps.stream().mapToLong(TimestampWatch.Gap::millis).max().orElse(0),
                        gaps.stream().mapToLong(TimestampWatch.Gap::stalledMillis).max().orElse(0));
    }

    /** Makes the leader resign, or kills it, and returns its process once another member leads. */
    private NodeProcess changeLeader(boolean resign) {
        ProcessCluster members = cluster;
        NodeProcess former = members.node(members.awaitLeader());
        if (resign) {
            Await.until(
                    "resignation",
                    () ->
                            SmallHeaps.http(members.clientUrl(former.name()), "POST", RESIGN, "")
                                            .status()
                                    == 200);
        } else {
            former.kill();
        }
        Await.until(
                "new leader",
                () -> members.leader().filter(name -> !name.equals(former.name())).isPresent());
        return former;
    }

    private void restart(NodeProcess node) {
        node.close();
        node.start();
        SmallHeaps.awaitAll(cluster);
    }
}
