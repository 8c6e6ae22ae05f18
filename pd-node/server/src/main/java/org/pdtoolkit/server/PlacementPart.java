package org.pdtoolkit.server;

import com.google.protobuf.InvalidProtocolBufferException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.config.NodeConfig;
import org.pdtoolkit.kv.ReplicatedKv;
import org.pdtoolkit.member.NodeRuntime;
import org.pdtoolkit.net.grpc.MemberChannels;
import org.pdtoolkit.net.rest.HttpEndpoints;
import org.pdtoolkit.pdapi.grpc.LeaderChange;
import org.pdtoolkit.pdapi.grpc.PdCalls;
import org.pdtoolkit.pdapi.grpc.member.IdCalls;
import org.pdtoolkit.pdapi.grpc.member.MemberCalls;
import org.pdtoolkit.pdapi.grpc.store.BootstrapCalls;
import org.pdtoolkit.pdapi.grpc.tso.AllocatorCalls;
import org.pdtoolkit.pdapi.grpc.tso.AllocatorClient;
import org.pdtoolkit.pdapi.grpc.tso.TsoCalls;
import org.pdtoolkit.pdapi.grpc.tso.TsoCounters;
import org.pdtoolkit.pdapi.http.ElectionEndpoints;
import org.pdtoolkit.pdapi.http.MemberClient;
import org.pdtoolkit.pdapi.http.member.AllocatorEndpoints;
import org.pdtoolkit.pdapi.http.member.MemberEndpoints;
import org.pdtoolkit.placement.PdCluster;
import org.pdtoolkit.placement.PdKv;
import org.pdtoolkit.placement.PdLeadership;
import org.pdtoolkit.placement.PlacementConfig;
import org.pdtoolkit.placement.PlacementEvent;
import org.pdtoolkit.placement.TimeSource;
import org.pdtoolkit.placement.driver.PlacementDriver;
import org.pdtoolkit.server.observe.MeasuredKv;
import org.pdtoolkit.server.observe.NodeMetrics;
import org.pdtoolkit.server.observe.PlacementMetrics;
import org.pdtoolkit.server.settings.FileSettings;
import org.pdtoolkit.server.settings.SettingsSeed;
import org.pdtoolkit.wire.Version;
import org.pdtoolkit.wire.pdpb.Member;

/**
 * What makes a node more than an etcd: who leads PD, its timestamps and ids, and the bootstrap of
 * the cluster. A node with {@code --etcd-only} has none of it.
 */
final class PlacementPart implements Part {
    private static final Logger LOG = LogManager.getLogger(PlacementPart.class);

    private static final int TICK_MILLIS = 50;
    private static final int LOCAL_TSO_TICK_MILLIS = 25;
    private static final int STEP_DOWN_SECONDS = 2;

    static final TimeSource CLOCKS =
            new TimeSource() {
                @Override
                public long monotonicNanos() {
                    return System.nanoTime();
                }

                @Override
                public long wallMillis() {
                    return System.currentTimeMillis();
                }
            };

    private final NodeSetup node;
    private final AllocatorClient allocators;
    private final PlacementConfig settings;
    private final ReplicatedKv kv;
    private final PlacementDriver driver;
    private final SettingsSeed seed;
    private final LeaderChange change;
    private final TsoCounters counters = new TsoCounters();
    private final PlacementMetrics figures;
    private final MemberClient memberClient;

    private boolean rehearses;

    PlacementPart(NodeSetup node) {
        this.node = node;

        allocators =
                new AllocatorClient(
                        new MemberChannels(node.tls()), node.runtime().consensus().memberId());
        settings = settings(node.config(), node.runtime());
        kv = new MeasuredKv(node.runtime().kv(), node.metrics());
        driver = driver(node.runtime());
        seed = new SettingsSeed(kv, driver::key, new FileSettings(node.config().clusterSettings()));
        driver.requires(seed);
        change = new LeaderChange(driver, node.threads().timer());
        memberClient = new MemberClient(node.tls());
        node.runtime().incarnation(driver::clusterId);
        counters.register(node.metrics());
        NodeMetrics.registerPd(node.metrics(), driver, Version.SERVER);
        figures = new PlacementMetrics(node.metrics(), driver, driver);
    }

    private PlacementConfig settings(NodeConfig config, NodeRuntime runtime) {
        Member self =
                Member.newBuilder()
                        .setName(config.name())
                        .setMemberId(runtime.consensus().memberId())
                        .addAllPeerUrls(PdNode.texts(config.advertisePeerUrls()))
                        .addAllClientUrls(PdNode.texts(config.advertiseClientUrls()))
                        .build();
        return new PlacementConfig(
                config.leaseSeconds(),
                config.tsoSaveIntervalMillis(),
                config.tsoUpdateIntervalMillis(),
                config.leaderPriorityCheckMillis(),
                Bytes.wrap(self.toByteArray()),
                PlacementPart::memberIdOf,
                deployPath(),
                Version.SERVER,
                AdminPart.NO_BUILD,
                config.localTso(),
                config.zone(),
                new SecureRandom()::nextLong);
    }

    private PlacementDriver driver(NodeRuntime runtime) {
        return new PlacementDriver(
                settings,
                kv,
                runtime.consensus(),
                CLOCKS,
                node.threads().cluster()::execute,
                this::onEvent,
                allocators);
    }

    /** The store for what PD keeps in it and does not need in memory. */
    PdKv kv() {
        return driver;
    }

    /** What PD itself writes goes through it. */
    ReplicatedKv store() {
        return kv;
    }

    PlacementDriver driver() {
        return driver;
    }

    PdLeadership leadership() {
        return driver;
    }

    PdCluster cluster() {
        return driver;
    }

    /** Asks other members over HTTP. */
    MemberClient memberClient() {
        return memberClient;
    }

    @Override
    public List<PdCalls> calls() {
        return List.of(
                new MemberCalls(driver, driver, change),
                new TsoCalls(driver, driver, driver, change, node.threads().timer(), counters),
                new AllocatorCalls(driver, driver),
                new IdCalls(driver),
                new BootstrapCalls(driver, seed::maxReplicas));
    }

    @Override
    public List<HttpEndpoints> pages() {
        return List.of(
                new MemberEndpoints(driver, driver, driver, node.runtime().members(), memberClient),
                new ElectionEndpoints(driver),
                new AllocatorEndpoints(driver));
    }

    /** Takes part in elections from now on. */
    @Override
    public void start() {
        if (node.config().forceNewCluster()) {
            driver.skipPossiblyUsedIds();
        }
        driver.start();
        node.threads().cluster().every(tickMillis(), this::tick);
        node.runtime().onElection(() -> node.threads().cluster().execute(driver::tick));
        seed.logDifferences(() -> driver.clusterId() != 0, node.threads().timer());
    }

    private void tick() {
        driver.tick();
        change.poll();
        // A member on its own takes over from nobody.
        if (!rehearses && driver.members().size() > 1) {
            rehearses = true;
            Understudy.start(settings);
        }
    }

    /** The physical part of timestamps advances only on a tick. */
    private int tickMillis() {
        int longest = settings.localTso() ? LOCAL_TSO_TICK_MILLIS : TICK_MILLIS;
        return (int) Math.min(longest, settings.tsoUpdateIntervalMillis());
    }

    /** Gives up the PD leadership. */
    @Override
    public void stop() {
        try {
            driver.stop().get(STEP_DOWN_SECONDS, TimeUnit.SECONDS);
        } catch (ExecutionException | TimeoutException e) {
            LOG.warn("the PD leadership was not given up cleanly: {}", e.toString());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public void close() {
        allocators.close();
    }

    private static OptionalLong memberIdOf(Bytes leaderValue) {
        try {
            long id = Member.parseFrom(leaderValue.asByteBuffer()).getMemberId();
            return id == 0 ? OptionalLong.empty() : OptionalLong.of(id);
        } catch (InvalidProtocolBufferException e) {
            return OptionalLong.empty();
        }
    }

    private void onEvent(PlacementEvent event) {
        change.poll();
        figures.count(event);
        String text = event.text();
        if (event.memberId() != 0) {
            text += " name=" + node.runtime().memberName(event.memberId());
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
