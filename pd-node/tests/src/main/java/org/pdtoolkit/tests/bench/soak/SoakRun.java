package org.pdtoolkit.tests.bench.soak;

import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.StringJoiner;
import java.util.concurrent.TimeUnit;
import org.pdtoolkit.tests.process.NodeProcess;
import org.pdtoolkit.tools.simulator.StoreSimulator;
import org.pdtoolkit.wire.pdpb.AllocIDRequest;
import org.pdtoolkit.wire.pdpb.AllocIDResponse;
import org.pdtoolkit.wire.pdpb.GetMembersResponse;

/** One run: rounds of load with one fault each, a sample of each member, and the checks. */
final class SoakRun implements AutoCloseable {
    private static final int STORES = 6;
    private static final int ROUNDS_PER_REGION_CHECK = 20;
    private static final Duration SLOW_RECOVERY = Duration.ofSeconds(20);

    /** The number of regions above the initial number at which splits wait for merges. */
    private static final int SPLITS_AHEAD_MAX = 500;

    /** In every so many rounds, no member's log is read. That must make no call fail. */
    private static final int ROUNDS_PER_STALLED_LOG = 3;

    private static final int HTTP_CLIENTS = 4;

    /** The options of {@code scripts/bench/soak}, and further flags for the members. */
    record Options(
            Path launcher,
            String storage,
            boolean localTso,
            int regions,
            Duration length,
            Duration round,
            long seed,
            Path directory,
            List<String> flags) {
        /** Returns a member's backend. In a mixed cluster, the seed decides which one begins. */
        String storageOf(String member) {
            if (!storage.equals("mixed")) {
                return storage;
            }
            return (seed + SoakCluster.MEMBERS.indexOf(member)) % 2 == 1 ? "file" : "h2";
        }
    }

    private final Options options;
    private final Violations violations = new Violations(this::log);
    private final IdCheck ids = new IdCheck(violations);
    private final FailedCalls failures = new FailedCalls(violations);
    private final BackgroundLoad load = new BackgroundLoad(violations, failures);
    private final List<WatchCheck> watches = new ArrayList<>();
    private final SoakCluster cluster;
    private final Faults faults;
    private final Sampler sampler;
    private final TimestampCheck timestamps;
    private final WriteCheck writes;
    private final GcCheck gc;
    private final SettingCheck settings;
    private final HttpLoad http;
    private BurstLoad bursts;
    private StoreSimulator stores;
    private StoreSimulator.Counts counts = new StoreSimulator.Counts(0, 0, 0, 0, 0);
    private volatile long began = System.nanoTime();
    private volatile boolean splitting = true;
    private int rounds;
    private int stalledRounds;
    private int regionChecks;
    private int slowRecoveries;
    private long recoveryNanosMax;

    SoakRun(Options options) throws IOException {
        this.options = options;
        cluster = new SoakCluster(options, failures);
        // The timestamp clients together send about 40 requests per second.
        cluster.endpoints().paced(Duration.ofMillis(options.localTso() ? 100 : 50));
        faults = new Faults(cluster, options.seed());
        sampler = new Sampler(cluster, options.regions(), options.directory());
        timestamps = new TimestampCheck(cluster, options.localTso(), violations);
        writes = new WriteCheck(cluster, violations);
        gc = new GcCheck(cluster, violations);
        settings = new SettingCheck(cluster, violations);
        http = new HttpLoad(cluster, violations);
    }

    /** Runs to the end, prints the charts and the JSON line, and returns the first violations. */
    List<String> run() throws InterruptedException {
        Thread.setDefaultUncaughtExceptionHandler(
                (thread, failure) -> violations.add(thread.getName() + " failed: " + failure));
        try {
            start();
            while (System.nanoTime() - began < options.length().toNanos()) {
                round();
            }
            load.stop();
            cluster.retry("read of the settings", settings::verifyAll);
            checkRegions();
            requireAlive();
            cluster.leaks().forEach(line -> violations.add("a member leaked a buffer: " + line));
        } catch (RuntimeException e) {
            violations.add("the run cannot continue: " + e);
        }
        long seconds = seconds();
        String resources =
                ResourceReport.judge(sampler.samples(), options.regions(), violations, System.out);
        System.out.println(json(seconds, resources));
        return violations.first();
    }

    private void start() {
        log(
                "starting three members and "
                        + options.regions()
                        + " regions in "
                        + options.directory());
        cluster.start();
        PrintStream silent =
                new PrintStream(OutputStream.nullOutputStream(), false, StandardCharsets.UTF_8);
        stores =
                StoreSimulator.start(
                        cluster.local().clientUrls(),
                        cluster.tlsOf(SoakSecurity.STORE),
                        STORES,
                        options.regions(),
                        ids::add,
                        silent);
        cluster.await("heartbeat of every region", stores::hasJoined);
        // With the default of an hour, no region would merge: each new leader waits that long too.
        cluster.retry(
                "change of split-merge-interval",
                () ->
                        cluster.http(
                                cluster.leader(),
                                "POST",
                                "/pd/api/v1/config",
                                "{\"split-merge-interval\":\"5s\"}"));
        SplittableRandom random = new SplittableRandom(options.seed());
        load.repeat(
                "splits",
                500,
                () -> {
                    if (splitting
                            && stores.counts().regions() < options.regions() + SPLITS_AHEAD_MAX) {
                        stores.split(random.nextDouble());
                    }
                });
        load.repeat("id allocation", 1_000, this::allocateId);
        load.repeat("GC", 2_000, gc::step);
        load.repeat("configuration changes", 3_000, settings::step);
        startClients();
        log("the stores have joined; the clock starts now");
        began = System.nanoTime();
    }

    private void startClients() {
        cluster.retry(
                "keys for the bursts",
                () -> bursts = new BurstLoad(cluster, options.seed(), violations));
        load.repeat("a burst", 1_000, bursts::step);
        for (int i = 0; i < HTTP_CLIENTS; i++) {
            load.repeat(HttpLoad.NAME, 200, http::step);
        }
        load.repeat("a slow HTTP reader", 5_000, http::readSlowly);
        for (String member : SoakCluster.MEMBERS) {
            WatchCheck watch = new WatchCheck(cluster, member, violations);
            watches.add(watch);
            load.repeat("the etcd client of " + member, 200, watch::step);
        }
    }

    private void allocateId() {
        AllocIDResponse response =
                cluster.pd()
                        .allocID(AllocIDRequest.newBuilder().setHeader(cluster.header()).build());
        SoakCluster.require(response.getHeader());
        ids.add(response.getId());
    }

    private void round() throws InterruptedException {
        long roundBegan = System.nanoTime();
        rounds++;
        timestamps.startRound();
        writes.startRound();
        timestamps.awaitResponses();
        boolean stalled = rounds % ROUNDS_PER_STALLED_LOG == 1;
        if (stalled) {
            cluster.stallLogs();
            stalledRounds++;
        }
        failures.faultBegins();
        String fault =
                faults.injectNext(failures::faultIsPlanned)
                        + (stalled ? ", with stalled logs" : "");
        long recovery = awaitRecovery();
        failures.recovered();
        // However long the recovery took, a third of a round has no fault.
        sleepUntil(System.nanoTime() + options.round().toNanos() / 3);
        // Sample late in the round, when the members have settled.
        sleepUntil(roundBegan + options.round().toNanos() * 5 / 6);
        sample();
        if (rounds % ROUNDS_PER_REGION_CHECK == 0) {
            checkRegions();
        }
        sleepUntil(
                Math.min(
                        roundBegan + options.round().toNanos(),
                        began + options.round().toNanos() * rounds));
        timestamps.endRound();
        writes.endRound();
        cluster.resumeLogs();
        counts = stores.counts();
        log(
                String.format(
                        Locale.ROOT,
                        "%s; recovered in %.1f s%s; leader %s, %d regions, %d splits, %d"
                                + " merges, %d violations",
                        fault,
                        recovery / 1e9,
                        recovery > SLOW_RECOVERY.toNanos() ? " (slow)" : "",
                        cluster.leader(),
                        counts.regions(),
                        counts.splits(),
                        counts.merges(),
                        violations.count()));
    }

    /** Waits until all members serve and timestamps flow; returns the nanoseconds taken. */
    private long awaitRecovery() {
        long from = System.nanoTime();
        for (String url : cluster.local().clientUrls()) {
            cluster.await(
                    "leader known to " + url,
                    () -> {
                        requireAlive();
                        return cluster.endpoints()
                                .members(url)
                                .filter(GetMembersResponse::hasLeader)
                                .isPresent();
                    });
        }
        cluster.retry("a read at every member", this::readEverywhere);
        timestamps.awaitResponses();
        long nanos = System.nanoTime() - from;
        recoveryNanosMax = Math.max(recoveryNanosMax, nanos);
        slowRecoveries += nanos > SLOW_RECOVERY.toNanos() ? 1 : 0;
        return nanos;
    }

    /** Fails unless every member follows the same leader, has caught up, and forwards to it. */
    private void readEverywhere() throws IOException {
        String leader = cluster.leader();
        for (String member : SoakCluster.MEMBERS) {
            cluster.http(member, "GET", "/health", "");
            cluster.http(member, "GET", "/pd/api/v1/stores", "");
            if (cluster.endpoints()
                    .members(cluster.local().clientUrl(member))
                    .filter(members -> members.getLeader().getName().equals(leader))
                    .isEmpty()) {
                throw new IOException(member + " does not follow " + leader);
            }
        }
    }

    private void requireAlive() {
        for (NodeProcess node : cluster.local().nodes()) {
            if (!node.isAlive()) {
                throw new IllegalStateException(
                        node.name() + " exited by itself with code " + node.await(1));
            }
        }
    }

    /** Samples the survivor and, in turn, one other member, because a full collection is costly. */
    private void sample() {
        for (String member : List.of(Faults.SURVIVOR, SoakCluster.MEMBERS.get(1 + rounds % 2))) {
            cluster.retry(
                    "sample of " + member,
                    () -> {
                        requireAlive();
                        sampler.sample(cluster.local().node(member), seconds());
                    });
        }
    }

    private void checkRegions() throws InterruptedException {
        splitting = false;
        RegionCheck.awaitAgreement(cluster, stores);
        splitting = true;
        counts = stores.counts();
        regionChecks++;
        log("the leader's " + counts.regions() + " regions agree with the stores");
    }

    private static void sleepUntil(long nanoTime) throws InterruptedException {
        TimeUnit.NANOSECONDS.sleep(nanoTime - System.nanoTime());
    }

    private long seconds() {
        return TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - began);
    }

    private void log(String message) {
        long seconds = seconds();
        System.err.printf(
                Locale.ROOT,
                "[%d:%02d of %d min] %s%n",
                seconds / 60,
                seconds % 60,
                options.length().toMinutes(),
                message);
    }

    private String json(long seconds, String resources) {
        Object[] fields = {
            "storage",
            "\"" + options.storage() + "\"",
            "local_tso",
            options.localTso(),
            "seed",
            options.seed(),
            "seconds",
            seconds,
            "violations",
            violations.count(),
            "faults",
            faults.json(),
            "slow_recoveries",
            slowRecoveries,
            "longest_recovery_ms",
            recoveryNanosMax / 1_000_000,
            "timestamp_calls",
            timestamps.calls(),
            "timestamps",
            timestamps.timestamps(),
            "writes_acknowledged",
            writes.acknowledged(),
            "configuration_changes",
            settings.acknowledged(),
            "gc_advances",
            gc.advances(),
            "ids",
            ids.count(),
            "failed_calls",
            failures.count(),
            "regions",
            counts.regions(),
            "splits",
            counts.splits(),
            "merges",
            counts.merges(),
            "peers_added",
            counts.peersAdded(),
            "region_checks",
            regionChecks,
            "resources",
            resources
        };
        StringJoiner json = new StringJoiner(",", "{", "}");
        for (int i = 0; i < fields.length; i += 2) {
            json.add("\"" + fields[i] + "\":" + fields[i + 1]);
        }
        clientCounts().forEach((name, count) -> json.add("\"" + name + "\":" + count));
        return json.toString();
    }

    /** Returns how much the clients did, by the names in the JSON line. */
    Map<String, Long> clientCounts() {
        Map<String, Long> done = new LinkedHashMap<>();
        done.put("seconds_without_fault", TimeUnit.NANOSECONDS.toSeconds(failures.calmNanos()));
        done.put("rounds_with_stalled_logs", (long) stalledRounds);
        done.put("burst_calls", bursts == null ? 0 : bursts.client().calls());
        done.put("frames_checked", bursts == null ? 0 : bursts.client().frames());
        done.put("http_responses", http.responses());
        done.put("watch_events", watches.stream().mapToLong(WatchCheck::events).sum());
        return done;
    }

    @Override
    public void close() {
        load.close();
        timestamps.close();
        writes.close();
        if (bursts != null) {
            bursts.close();
        }
        if (stores != null) {
            stores.close();
        }
        cluster.close();
    }
}
