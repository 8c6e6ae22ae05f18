package org.pdtoolkit.tests.bench.soak;

import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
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

    /** The options of {@code scripts/bench/soak}. */
    record Options(
            String storage,
            boolean localTso,
            int regions,
            Duration length,
            Duration round,
            long seed,
            Path directory) {}

    private final Options options;
    private final Violations violations = new Violations(this::log);
    private final IdCheck ids = new IdCheck(violations);
    private final BackgroundLoad load = new BackgroundLoad(violations);
    private final SoakCluster cluster;
    private final Faults faults;
    private final Sampler sampler;
    private final TimestampCheck timestamps;
    private final WriteCheck writes;
    private final GcCheck gc;
    private final SettingCheck settings;
    private StoreSimulator stores;
    private StoreSimulator.Counts counts = new StoreSimulator.Counts(0, 0, 0, 0, 0);
    private volatile long began = System.nanoTime();
    private volatile boolean splitting = true;
    private int rounds;
    private int regionChecks;
    private int slowRecoveries;
    private long recoveryNanosMax;

    SoakRun(Options options) throws IOException {
        this.options = options;
        cluster = new SoakCluster(options.storage(), options.localTso(), options.directory());
        // All clients together send about 40 requests per second.
        cluster.endpoints().paced(Duration.ofMillis(options.localTso() ? 100 : 50));
        faults = new Faults(cluster, options.seed());
        sampler = new Sampler(cluster, options.regions(), options.directory());
        timestamps = new TimestampCheck(cluster, options.localTso(), violations);
        writes = new WriteCheck(cluster, violations);
        gc = new GcCheck(cluster, violations);
        settings = new SettingCheck(cluster, violations);
    }

    /** Runs to the end, prints the charts and the JSON line, and returns whether all is well. */
    boolean run() throws InterruptedException {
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
        } catch (RuntimeException e) {
            violations.add("the run cannot continue: " + e);
        }
        long seconds = seconds();
        String resources =
                ResourceReport.judge(sampler.samples(), options.regions(), violations, System.out);
        System.out.println(json(seconds, resources));
        return violations.count() == 0;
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
                        cluster.local().clientUrls(), STORES, options.regions(), ids::add, silent);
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
        log("the stores have joined; the clock starts now");
        began = System.nanoTime();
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
        String fault = faults.injectNext();
        long recovery = awaitRecovery();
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

    /** Waits until all members know a leader and timestamps flow; returns the nanoseconds taken. */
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
        timestamps.awaitResponses();
        long nanos = System.nanoTime() - from;
        recoveryNanosMax = Math.max(recoveryNanosMax, nanos);
        slowRecoveries += nanos > SLOW_RECOVERY.toNanos() ? 1 : 0;
        return nanos;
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
            load.failures(),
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
        return json.toString();
    }

    @Override
    public void close() {
        load.close();
        timestamps.close();
        writes.close();
        if (stores != null) {
            stores.close();
        }
        cluster.close();
    }
}
