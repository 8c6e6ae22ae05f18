package org.pdtoolkit.tools.simulator;

import io.grpc.StatusRuntimeException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor.DiscardPolicy;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import org.pdtoolkit.net.member.MemberDialer;
import org.pdtoolkit.net.tls.TlsFiles;
import org.pdtoolkit.wire.metapb.Peer;
import org.pdtoolkit.wire.pdpb.Region;
import picocli.CommandLine;

/**
 * Runs the simulated stores on a thread of their own. The public methods are thread-safe; they let
 * a test in the same process drive the stores and compare their regions with PD's.
 */
public final class StoreSimulator implements AutoCloseable {
    private static final long TICK_MILLIS = 100;
    private static final long PROGRESS_MILLIS = 10_000;
    private static final long RECONNECT_MILLIS = 500;

    /** The shortest stop. A start time has whole seconds, and must change with each restart. */
    private static final long STOPPED_MILLIS_MIN = 1_000;

    /**
     * The options of {@code pd-node stores}.
     *
     * @param dir the directory to watch for fault files, or null
     * @param untilQuiet the seconds without a scheduling change that end the run; 0 for no end
     */
    record Options(
            ClusterBootstrap.Plan plan,
            SimCluster.Load load,
            int heartbeatSeconds,
            Path dir,
            int untilQuiet) {}

    /** The number of regions, and the changes that the stores have executed so far. */
    public record Counts(
            int regions, long splits, long merges, long peersAdded, long leadersMoved) {}

    /** Thrown to end the run when the {@code --until-quiet} period has passed. */
    private static final class Quiet extends RuntimeException {
        private static final long serialVersionUID = 1L;
    }

    // Discards responses that arrive from PD after shutdown.
    private final ScheduledExecutorService thread =
            new ScheduledThreadPoolExecutor(
                    1, task -> new Thread(task, "stores"), new DiscardPolicy());

    private final ClusterBootstrap.Plan plan;
    private final int heartbeatSeconds;
    private final Path dir;
    private final int untilQuiet;
    private final PrintStream out;
    private final PdSession pd;
    private final SimCluster cluster;
    private final HotSpots hotSpots;
    private final SimTiflash tiflash;
    private volatile Future<?> ticks;

    /**
     * True once all stores and regions have been reported to PD. Simulated store failures and the
     * timing of the run start only after that.
     */
    private boolean allRegistered;

    private ClusterBootstrap bootstrap;
    private long began;
    private long previousTick;
    private long nextBeat;
    private long nextProgress;
    private long nextConnect;
    private String lastProgress = "";
    private long printedLosses;

    StoreSimulator(List<String> urls, Optional<TlsFiles> tls, Options options, PrintStream out) {
        plan = options.plan();
        heartbeatSeconds = options.heartbeatSeconds();
        dir = options.dir();
        untilQuiet = options.untilQuiet();
        this.out = out;
        pd =
                new PdSession(
                        urls,
                        MemberDialer.ofClient(tls).connections("simulation"),
                        thread::execute);
        cluster = new SimCluster(options.load(), pd);
        hotSpots = new HotSpots(plan.keys() == KeyFormat.TIDB);
        tiflash = new SimTiflash(tls);
        pd.serve(cluster);
        if (untilQuiet == 0) {
            pd.onErrorResponse(out::println);
        }
    }

    /**
     * Starts stores with three replicas of 64 MiB per region, in three zones.
     *
     * @param ids called on the simulator thread with the id of each new region and peer
     */
    public static StoreSimulator start(
            List<String> urls,
            Optional<TlsFiles> tls,
            int stores,
            int regions,
            LongConsumer ids,
            PrintStream out) {
        ClusterBootstrap.Plan plan =
                new ClusterBootstrap.Plan(
                        stores,
                        regions,
                        3,
                        64,
                        (100L << 10) + 6L * 64 * regions / stores,
                        3,
                        0,
                        false,
                        0,
                        KeyFormat.DECIMAL,
                        0,
                        0);
        Options options = new Options(plan, new SimCluster.Load(96, 1), 10, null, 0);
        StoreSimulator simulator = new StoreSimulator(urls, tls, options, out);
        simulator.cluster.onNewId(ids);
        simulator.start();
        return simulator;
    }

    /**
     * Starts stores with the arguments of {@code pd-node stores}, but without the simulated TiDB.
     */
    public static StoreSimulator start(List<String> arguments, PrintStream out) {
        StoreSimulator simulator =
                CommandLine.populateCommand(
                                new StoresCommand(out), arguments.toArray(String[]::new))
                        .simulator();
        simulator.start();
        return simulator;
    }

    void start() {
        ticks = thread.scheduleWithFixedDelay(this::tick, 0, TICK_MILLIS, TimeUnit.MILLISECONDS);
    }

    /** Waits until the run ends, and throws the exception that ended it, if any. */
    void await() {
        try {
            ticks.get();
        } catch (ExecutionException ended) {
            if (!(ended.getCause() instanceof Quiet)) {
                throw unchecked(ended);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private static RuntimeException unchecked(ExecutionException failure) {
        return failure.getCause() instanceof RuntimeException cause
                ? cause
                : new IllegalStateException(failure.getCause());
    }

    /** Returns whether every store and region has been reported to PD. */
    public boolean hasJoined() {
        return call(() -> allRegistered);
    }

    /**
     * Splits a region whatever its size, as TiKV does under load.
     *
     * @param position selects the region: 0 is the start of the key space, and 1 its end
     */
    public void split(double position) {
        thread.execute(() -> cluster.splitRegionAt(position));
    }

    /** Makes the stores ignore PD's commands, or obey them again. Heartbeats continue. */
    public void ignoreCommands(boolean ignore) {
        thread.execute(() -> cluster.ignoreCommands(ignore));
    }

    /** Returns every region with its leader, in key order. */
    public List<Region> regions() {
        return call(() ->
                cluster.regions().stream()
                        .map(region ->
                                Region.newBuilder()
                                        .setRegion(region.meta())
                                        .setLeader(region.leader())
                                        .build())
                        .toList());
    }

    public StoresState state() {
        return call(() -> StoresState.of(cluster, PdSession.millis()));
    }

    /** Makes a following voter of the region stop responding for good, while its store runs on. */
    public void stallPeer(long regionId) {
        call(() -> {
            SimRegion region = cluster.region(regionId);
            Peer follower =
                    region.peers().stream()
                            .filter(peer -> SimRegion.votes(peer) && !peer.equals(region.leader()))
                            .findFirst()
                            .orElseThrow();
            region.stalledPeerId = follower.getId();
            region.stalledAt = PdSession.millis();
            return null;
        });
    }

    public Counts counts() {
        SimulationStats stats = cluster.stats;
        return call(() ->
                new Counts(
                        cluster.regions().size(),
                        stats.splits,
                        stats.merges,
                        stats.peersAdded,
                        stats.leadersMoved));
    }

    /** Runs a query on the simulator thread. Throws the simulator's failure if it has stopped. */
    private <T> T call(Callable<T> query) {
        if (ticks.isDone()) {
            await();
        }
        try {
            return thread.submit(query).get();
        } catch (ExecutionException e) {
            throw unchecked(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new StoresException("interrupted");
        }
    }

    private void tick() {
        pd.throwIfFailed();
        long now = PdSession.millis();
        if (!pd.connected()) {
            if (now < nextConnect) {
                return;
            }
            nextConnect = now + RECONNECT_MILLIS;
            pd.connect();
            if (!pd.connected()) {
                return;
            }
            onConnected(now);
        }
        if (now >= nextBeat) {
            nextBeat = now + heartbeatSeconds * 1_000L;
            pd.reportStores();
        }
        if (now >= nextProgress) {
            nextProgress = now + PROGRESS_MILLIS;
            printProgress();
        }
        if (allRegistered) {
            applyFiles(now);
        }
        // The tick that registers the stores takes seconds, whose load would look like a burst.
        if (allRegistered && previousTick > began) {
            cluster.applyLoad(hotSpots.at(now - began), now);
        }
        previousTick = now;
        cluster.tick(now);
        printQuorumLosses();
        if (!allRegistered && cluster.allReported()) {
            allRegistered = true;
            began = now;
            cluster.stats.changedAt = now;
            if (untilQuiet == 0) {
                // Do not change this message: scripts/playground waits for it.
                out.println("all " + cluster.stores().size() + " stores have joined");
            }
        }
        long busyUntil = Math.max(cluster.stats.changedAt, cluster.stats.sendFailedAt);
        if (untilQuiet > 0 && allRegistered && now - busyUntil > untilQuiet * 1_000L) {
            out.println(summary());
            throw new Quiet();
        }
    }

    /** Starts the stores. Running stores neither register again nor report their regions. */
    private void onConnected(long now) {
        if (bootstrap != null) {
            cluster.stores().forEach(store -> cluster.reconnected(store, now));
            return;
        }
        ClusterBootstrap first = new ClusterBootstrap(pd, plan, tiflash);
        first.populate(cluster);
        cluster.regions().forEach(cluster::announceIds);
        bootstrap = first;
        cluster.reportAll();
    }

    private void applyFiles(long now) {
        if (dir == null) {
            return;
        }
        hotSpots.readFiles(dir, out::println);
        cluster.hibernates = Files.exists(dir.resolve("hibernate"));
        for (SimStore store : cluster.stores()) {
            store.readFaults(dir, now);
            boolean stopped = Files.exists(dir.resolve("store-" + store.number + ".stopped"));
            boolean restart = store.takeRestartRequest(dir);
            if (store.alive()) {
                if (stopped || restart) {
                    int led = cluster.stop(store, now);
                    pd.forget(store.id);
                    out.println("store " + store.number + " has stopped; leaders lost: " + led);
                }
            } else if (!stopped && now - store.stoppedAt >= STOPPED_MILLIS_MIN && pd.connected()) {
                start(store);
            }
        }
    }

    private void printQuorumLosses() {
        if (untilQuiet == 0 && cluster.stats.quorumLosses > printedLosses) {
            out.println(
                    "regions that have lost their quorum: "
                            + (cluster.stats.quorumLosses - printedLosses));
            printedLosses = cluster.stats.quorumLosses;
        }
    }

    /** Restarts a store. If PD is unreachable, a later tick retries. */
    private void start(SimStore store) {
        try {
            out.println("store " + store.number + " " + bootstrap.restart(cluster, store));
        } catch (StatusRuntimeException noAnswer) {
            pd.disconnect();
        }
    }

    private void printProgress() {
        String tally = cluster.regions().size() + " regions, " + cluster.stats;
        if (untilQuiet == 0 && !tally.equals(lastProgress)) {
            lastProgress = tally;
            out.println(tally);
        }
    }

    private String summary() {
        SimulationStats tally = cluster.stats;
        return String.format(
                Locale.ROOT,
                "{\"seconds\":%.1f,\"regions\":%d,\"commands\":%d,\"leaders_moved\":%d,"
                        + "\"peers_added\":%d,\"peers_removed\":%d,\"splits\":%d,"
                        + "\"merges\":%d,\"quorum_losses\":%d,\"stores\":%s}",
                (tally.changedAt - began) / 1_000.0,
                cluster.regions().size(),
                tally.commands,
                tally.leadersMoved,
                tally.peersAdded,
                tally.peersRemoved,
                tally.splits,
                tally.merges,
                tally.quorumLosses,
                cluster.distributionJson());
    }

    @Override
    public void close() {
        thread.shutdownNow();
        try {
            // The session belongs to the simulator thread, so let the current tick finish first.
            thread.awaitTermination(PdSession.CALL_SECONDS, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        pd.close();
        tiflash.close();
    }
}
