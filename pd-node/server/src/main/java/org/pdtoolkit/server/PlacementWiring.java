package org.pdtoolkit.server;

import com.google.protobuf.InvalidProtocolBufferException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.cluster.record.ConfigDocument;
import org.pdtoolkit.cluster.record.ServerRows;
import org.pdtoolkit.config.NodeConfig;
import org.pdtoolkit.kv.ReplicatedKv;
import org.pdtoolkit.member.NodeRuntime;
import org.pdtoolkit.member.peer.LogLimiter;
import org.pdtoolkit.net.member.MemberConnections;
import org.pdtoolkit.net.rest.HttpEndpoints;
import org.pdtoolkit.pdapi.grpc.CallAdmission;
import org.pdtoolkit.pdapi.grpc.LeaderChange;
import org.pdtoolkit.pdapi.grpc.PdCalls;
import org.pdtoolkit.pdapi.grpc.member.IdCalls;
import org.pdtoolkit.pdapi.grpc.member.MemberCalls;
import org.pdtoolkit.pdapi.grpc.tso.AllocatorCalls;
import org.pdtoolkit.pdapi.grpc.tso.AllocatorClient;
import org.pdtoolkit.pdapi.grpc.tso.TsoCalls;
import org.pdtoolkit.pdapi.grpc.tso.TsoCounters;
import org.pdtoolkit.pdapi.http.ElectionEndpoints;
import org.pdtoolkit.pdapi.http.MemberClient;
import org.pdtoolkit.pdapi.http.member.AllocatorEndpoints;
import org.pdtoolkit.pdapi.http.member.MemberEndpoints;
import org.pdtoolkit.pdapi.http.member.NamedPriorities;
import org.pdtoolkit.pdapi.http.member.PeerEndpoints;
import org.pdtoolkit.placement.EventSink;
import org.pdtoolkit.placement.PdCluster;
import org.pdtoolkit.placement.PdKv;
import org.pdtoolkit.placement.PdLeadership;
import org.pdtoolkit.placement.PlacementConfig;
import org.pdtoolkit.placement.PlacementEvent;
import org.pdtoolkit.placement.driver.PlacementDriver;
import org.pdtoolkit.placement.election.PlannedHandover;
import org.pdtoolkit.server.observe.MeasuredKv;
import org.pdtoolkit.server.observe.NodeMetrics;
import org.pdtoolkit.server.observe.PlacementMetrics;
import org.pdtoolkit.server.settings.FileSettings;
import org.pdtoolkit.server.settings.SettingsSeed;
import org.pdtoolkit.units.PdRelease;
import org.pdtoolkit.wire.pdpb.Member;

/**
 * Wires up the PD leader election, timestamps, ids and cluster bootstrap. Not used with {@code
 * --etcd-only}.
 */
final class PlacementWiring implements Wiring {
    private static final Logger LOG = LogManager.getLogger(PlacementWiring.class);

    private static final int TICK_MILLIS = 50;
    private static final int LOCAL_TSO_TICK_MILLIS = 25;

    /** The time that the "cluster" thread gets to end a stop, beyond the handover's own limit. */
    private static final long STOP_MARGIN_MILLIS = 1_000;

    /**
     * The placeholder that PD reports for an unknown Git commit or build time. pd-node's builds are
     * reproducible and record neither; see {@link BuildId}.
     */
    static final String NO_BUILD = "None";

    private final LogLimiter retries = new LogLimiter();
    private final NodeContext node;
    private final MemberConnections channels;
    private final AllocatorClient allocators;
    private final PlacementConfig settings;
    private final ReplicatedKv kv;
    private final PlacementDriver driver;
    private final NamedPriorities priorities;
    private final SettingsSeed seed;
    private final LeaderChange change;
    private final TsoCounters counters = new TsoCounters();
    private final PlacementMetrics metrics;
    private final MemberClient memberClient;
    private final TsoCalls timestamps;
    private volatile EventSink listener = event -> {};

    PlacementWiring(NodeContext node) {
        this.node = node;

        channels = node.members().connections("timestamps");
        allocators = new AllocatorClient(channels, node.runtime().consensus().memberId());
        settings = settings(node.config(), node.runtime());
        kv = new MeasuredKv(node.runtime().kv(), node.metrics());
        driver = driver(node.runtime());
        priorities = new NamedPriorities(driver, driver, driver);
        seed = new SettingsSeed(kv, driver::key, new FileSettings(node.config().clusterSettings()));
        driver.addLeaderService(seed);
        change =
                new LeaderChange(
                        driver,
                        node.threads().timer(),
                        node.runtime().peerTraffic()::isDisconnected,
                        electionTimeout());
        if (node.runtime().storedPdClusterId() != 0) {
            change.expectLeader();
        }
        memberClient = new MemberClient(node.members(), node.runtime().consensus().memberId());
        TsoCalls.Tuning tuning =
                new TsoCalls.Tuning(
                        node.config().tsoFastPath(), node.config().throttleHeartbeats());
        timestamps =
                new TsoCalls(
                        driver,
                        driver,
                        driver,
                        change,
                        node.threads().timer(),
                        counters,
                        tuning,
                        channels::to);
        counters.register(node.metrics());
        NodeMetrics.registerPd(node.metrics(), driver, node.announcedVersion());
        metrics = new PlacementMetrics(node.metrics(), driver, driver);
    }

    private PlacementConfig settings(NodeConfig config, NodeRuntime runtime) {
        Member self =
                Member.newBuilder()
                        .setName(config.name())
                        .setMemberId(runtime.consensus().memberId())
                        .addAllPeerUrls(NodeAddresses.strings(config.advertisePeerUrls()))
                        .addAllClientUrls(NodeAddresses.strings(config.advertiseClientUrls()))
                        .build();
        return new PlacementConfig(
                config.leaseSeconds(),
                config.tsoSaveIntervalMillis(),
                config.tsoUpdateIntervalMillis(),
                config.leaderPriorityCheckMillis(),
                Bytes.wrap(self.toByteArray()),
                PlacementWiring::memberIdOf,
                stored -> ConfigDocument.of(stored).get(ServerRows.MAX_GAP_RESET_TS),
                deployPath(),
                node.announcedVersion(),
                BuildId.CURRENT,
                config.localTso(),
                config.zone(),
                new SecureRandom()::nextLong);
    }

    boolean clusterHas(PdRelease.Trait trait) {
        return node.clusterHas(trait);
    }

    private PlacementDriver driver(NodeRuntime runtime) {
        return new PlacementDriver(
                settings,
                kv,
                runtime.consensus(),
                SystemClock.INSTANCE,
                node.threads().cluster()::execute,
                this::onEvent,
                allocators);
    }

    private Duration electionTimeout() {
        return Duration.ofMillis(node.config().tickMillis())
                .multipliedBy(node.config().electionTicks());
    }

    /** Returns access to the KV store, for PD data that is not cached in memory. */
    PdKv kv() {
        return driver;
    }

    /** Returns the replicated store, with metrics for PD's own operations. */
    ReplicatedKv store() {
        return kv;
    }

    PlacementDriver driver() {
        return driver;
    }

    CallAdmission admission() {
        return CallAdmission.of(driver, driver, change);
    }

    TsoCalls timestamps() {
        return timestamps;
    }

    PdLeadership leadership() {
        return driver;
    }

    PdCluster cluster() {
        return driver;
    }

    /** Returns the {@code max-replicas} value to use when bootstrapping the cluster. */
    int initialMaxReplicas() {
        return seed.maxReplicas();
    }

    /** Returns the HTTP client for requests to other members. */
    MemberClient memberClient() {
        return memberClient;
    }

    @Override
    public List<PdCalls> calls() {

        return List.of(
                new MemberCalls(driver, driver, change),
                timestamps,
                new AllocatorCalls(driver, driver),
                new IdCalls(driver));
    }

    @Override
    public List<HttpEndpoints> endpoints() {
        return List.of(
                new MemberEndpoints(
                        driver,
                        driver,
                        driver,
                        node.runtime().members(),
                        memberClient,
                        priorities::update),
                new ElectionEndpoints(driver),
                new PeerEndpoints(node.runtime().consensus(), node.runtime().members()),
                new AllocatorEndpoints(driver));
    }

    /** Starts campaigning for the PD leadership. */
    @Override
    public void start() {
        driver.start();
        node.runtime().handOverWith(driver);
        node.threads().cluster().every(tickMillis(), this::tick);
        node.threads().cluster().every(NamedPriorities.TICK_MILLIS, priorities::tick);
        node.runtime().watchThread("cluster", node.threads().cluster()::finishedTasks);
        node.runtime().onStuckTransfer(driver::noteStuckTransfer);
        node.runtime().onElection(() -> node.threads().cluster().execute(this::tick));
        seed.logDifferences(() -> driver.clusterId() != 0, node.threads().timer());
    }

    private void tick() {
        driver.tick();
        change.poll();
    }

    /**
     * Returns the tick interval. It is capped at {@code tso-update-physical-interval}, because the
     * physical part of timestamps is updated only on a tick.
     */
    private int tickMillis() {
        int longest = settings.localTso() ? LOCAL_TSO_TICK_MILLIS : TICK_MILLIS;
        return (int) Math.min(longest, settings.tsoUpdateIntervalMillis());
    }

    /** Hands over the PD leadership. */
    @Override
    public void stop() {
        change.stop();
        try {
            driver.stop()
                    .get(PlannedHandover.STOP_MILLIS + STOP_MARGIN_MILLIS, TimeUnit.MILLISECONDS);
        } catch (ExecutionException | TimeoutException e) {
            LOG.warn("failed to resign the PD leadership: {}", e.toString());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public void close() {
        allocators.close();
        memberClient.close();
    }

    private static OptionalLong memberIdOf(Bytes leaderValue) {
        try {
            long id = Member.parseFrom(leaderValue.asByteBuffer()).getMemberId();
            return id == 0 ? OptionalLong.empty() : OptionalLong.of(id);
        } catch (InvalidProtocolBufferException e) {
            return OptionalLong.empty();
        }
    }

    /** Sets a listener for the driver's events. Call before {@link #start}. */
    void setEventListener(EventSink eventListener) {
        listener = eventListener;
    }

    private void onEvent(PlacementEvent event) {
        if (event instanceof PlacementEvent.TransferStarted) {
            change.expectLeader();
        }
        change.poll();
        metrics.count(event);
        listener.accept(event);
        String text = event.message();
        if (event.memberId() != 0) {
            text += " name=" + node.runtime().memberName(event.memberId());
        }
        if (event.isRetried() && !retries.allow(text)) {
            return;
        }
        switch (event.severity()) {
            case DEBUG -> LOG.debug("placement: {}", text);
            case INFO -> LOG.info("placement: {}", text);
            case WARN -> LOG.warn("placement: {}", text);
        }
    }

    private static String deployPath() {
        return Path.of("").toAbsolutePath().toString();
    }
}
