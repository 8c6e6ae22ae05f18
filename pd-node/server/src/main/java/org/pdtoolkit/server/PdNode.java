package org.pdtoolkit.server;

import java.io.IOException;
import java.net.BindException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import javax.net.ssl.SSLSocketFactory;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;
import org.pdtoolkit.config.AutoCompaction;
import org.pdtoolkit.config.EtcdKeys;
import org.pdtoolkit.config.NodeConfig;
import org.pdtoolkit.config.TlsSettings;
import org.pdtoolkit.kv.group.Consensus;
import org.pdtoolkit.kv.group.PeerStatus;
import org.pdtoolkit.member.MemberRemovedException;
import org.pdtoolkit.member.NodeRuntime;
import org.pdtoolkit.member.group.ReconfigurationRules;
import org.pdtoolkit.member.peer.PeerTransport;
import org.pdtoolkit.member.start.CompactionPolicy;
import org.pdtoolkit.member.start.EtcdLayout;
import org.pdtoolkit.member.start.NodeOptions;
import org.pdtoolkit.member.start.NodeStartException;
import org.pdtoolkit.member.start.RuntimeOptions;
import org.pdtoolkit.member.start.StoreBounds;
import org.pdtoolkit.net.member.MemberDialer;
import org.pdtoolkit.net.observe.MetricRegistry;
import org.pdtoolkit.net.tls.OwnCertificate;
import org.pdtoolkit.net.tls.TlsContexts;
import org.pdtoolkit.net.tls.TlsFiles;
import org.pdtoolkit.server.observe.DataDirMetrics;
import org.pdtoolkit.server.observe.ProcessMetrics;
import org.pdtoolkit.server.proxy.ProxyNode;
import org.pdtoolkit.server.start.ConfiguredColdStart;
import org.pdtoolkit.server.systemd.ServiceManager;
import org.pdtoolkit.wire.Version;

/**
 * A running node: the Raft member, the services on top of it, and the client port.
 *
 * <p>{@link #start} and {@link #close} are called by the code that manages the process's lifecycle,
 * normally {@link Main}.
 */
final class PdNode implements AutoCloseable, ServiceManager.Service {
    private static final Logger LOG = LogManager.getLogger(PdNode.class);

    private final NodeRuntime runtime;
    private final NodeThreads threads;
    private final NodeWiring wiring;
    private final ClientListeners listeners;

    private PdNode(
            NodeRuntime runtime,
            NodeThreads threads,
            NodeWiring wiring,
            ClientListeners listeners) {
        this.runtime = runtime;
        this.threads = threads;
        this.wiring = wiring;
        this.listeners = listeners;
    }

    /**
     * Opens the data directory and both ports, and starts serving the requests that need no quorum.
     *
     * @param onFatal called once on a fatal error
     * @throws org.pdtoolkit.server.start.discovery.ClusterFullException if discovery already has
     *     all its initial members; an unused data directory is left unchanged
     * @throws NodeStartException for any other cause; the message says what to do
     */
    static PdNode start(NodeConfig config, Consumer<Throwable> onFatal) {
        return start(config, NodeWiring::of, onFatal);
    }

    /** Starts a node with the wiring that {@code build} returns. */
    static PdNode start(
            NodeConfig config,
            Function<NodeContext, NodeWiring> build,
            Consumer<Throwable> onFatal) {
        LOG.info(
                "pd-node {} starts: name={} data-dir={} client-urls={} peer-urls={} storage={}"
                        + " java={} announced-version={}",
                Version.PD_DEFAULT,
                config.name(),
                config.dataDir().toAbsolutePath(),
                config.clientUrls(),
                config.peerUrls(),
                config.storage(),
                Runtime.version(),
                config.announcedVersion());
        StartChecks.memberPorts(config);
        NodePorts ports = new NodePorts(config);
        try {
            // A refused gRPC client waits up to 3 s before its next attempt, whereas an accepted
            // one is served as soon as possible. A first start may wait for discovery instead.
            if (ProxyNode.usage(config.dataDir()) == ProxyNode.Usage.MEMBER) {
                ports.listen();
            }
            return start(config, ports, build, onFatal);
        } catch (RuntimeException e) {
            ports.close();
            throw e;
        }
    }

    private static PdNode start(
            NodeConfig config,
            NodePorts ports,
            Function<NodeContext, NodeWiring> build,
            Consumer<Throwable> onFatal) {
        Optional<TlsFiles> tls = NodeAddresses.tls(config);
        NodeOptions options = options(config);
        SSLSocketFactory peerTls = options.peerTls() == null ? null : options.peerTls().sockets();
        ConfiguredColdStart coldStarts = new ConfiguredColdStart(config, tls, peerTls);
        if (config.discovery().isPresent()
                && ProxyNode.usage(config.dataDir()) == ProxyNode.Usage.NONE) {
            coldStarts.resolveEarly();
        }
        AtomicReference<PdNode> running = new AtomicReference<>();
        NodeRuntime runtime =
                NodeRuntime.open(
                        options,
                        coldStarts,
                        cause -> {
                            PdNode node = running.get();
                            if (node != null && cause instanceof MemberRemovedException) {
                                node.afterRemoval(() -> onFatal.accept(cause));
                            } else {
                                onFatal.accept(cause);
                            }
                        });
        NodeThreads threads = NodeThreads.start(runtime::onFatal);
        try {
            EtcdLayout.mark(config.dataDir());
            MetricRegistry metrics = new MetricRegistry();
            ProcessMetrics.register(metrics);
            DataDirMetrics.register(metrics, config.dataDir());
            MemberDialer members =
                    MemberDialer.ofMember(
                            tls, runtime.raftClusterId(), runtime.peerTraffic()::isDisconnected);
            NodeContext context = new NodeContext(config, runtime, threads, tls, members, metrics);
            PdNode node = start(context, build.apply(context), ports);
            running.set(node);
            return node;
        } catch (BindException e) {
            throw stopped(runtime, threads, new NodeStartException(e.getMessage(), e));
        } catch (IOException e) {
            String reason = "cannot write to the data directory " + config.dataDir() + ": " + e;
            throw stopped(runtime, threads, new NodeStartException(reason, e));
        } catch (RuntimeException e) {
            throw stopped(runtime, threads, e);
        }
    }

    /**
     * Opens the client port first, so that it serves local status while the member waits for a
     * quorum.
     */
    private static PdNode start(NodeContext context, NodeWiring wiring, NodePorts ports)
            throws BindException {
        ClientListeners listeners = null;
        try {
            listeners = ClientListeners.open(context, wiring, ports);
            context.runtime().start();
        } catch (BindException | RuntimeException e) {
            if (listeners != null) {
                listeners.close();
            }
            wiring.close();
            throw e;
        }
        wiring.start();
        return new PdNode(context.runtime(), context.threads(), wiring, listeners);
    }

    private static RuntimeException stopped(
            NodeRuntime runtime, NodeThreads threads, RuntimeException reason) {
        runtime.close();
        threads.close();
        return reason;
    }

    private static NodeOptions options(NodeConfig config) {
        RuntimeOptions tuning =
                new RuntimeOptions(
                        config.tickMillis(),
                        config.heartbeatTicks(),
                        config.electionTicks(),
                        config.preVote(),
                        config.find(EtcdKeys.INITIAL_ELECTION_TICK_ADVANCE).orElseThrow(),
                        config.snapshotCount(),
                        config.snapshotCatchUpEntries(),
                        config.maxRequestBytes(),
                        config.find(EtcdKeys.MAX_TXN_OPS).orElseThrow().intValue(),
                        compaction(config),
                        config.corruptCheckMillis(),
                        StoreBounds.of(
                                config.quotaBackendBytes(),
                                config.quotaIsSet(),
                                Runtime.getRuntime().maxMemory(),
                                !config.etcdOnly()));
        return new NodeOptions(
                config.name(),
                Version.etcdJson(),
                config.dataDir(),
                config.storageChoice(),
                NodeAddresses.addresses(config.peerUrls()),
                NodeAddresses.strings(config.advertisePeerUrls()),
                NodeAddresses.strings(config.advertiseClientUrls()),
                new ReconfigurationRules(config.strictReconfigCheck(), config.maxLearners()),
                config.forceNewCluster(),
                tuning,
                TlsSettings.peerCertificate(config)
                        .filter(certificate -> NodeAddresses.secure(config.peerUrls()))
                        .map(PdNode::peerTls)
                        .orElse(null));
    }

    private static PeerTransport.PeerTls peerTls(OwnCertificate certificate) {
        TlsFiles files = certificate.files();
        return new PeerTransport.PeerTls(
                TlsContexts.peerPort(files),
                TlsContexts.toPeers(files),
                TlsContexts.jdkClient(files).getSocketFactory(),
                certificate::explain);
    }

    private static CompactionPolicy compaction(NodeConfig config) {
        AutoCompaction wanted = config.autoCompaction();
        return new CompactionPolicy(
                wanted.mode() == AutoCompaction.Mode.PERIODIC,
                wanted.retention(),
                !config.etcdOnly() && wanted.retention() > 0);
    }

    /** Validates a reload; see {@link Wiring#checkReload}. */
    List<String> checkReload(NodeConfig config) {
        return wiring.collect(part -> part.checkReload(config));
    }

    /** Applies the settings that can change at run time. */
    void reload(NodeConfig config) {
        wiring.all().forEach(part -> part.reload(config));
    }

    @Override
    public String state() {
        Consensus group = runtime.consensus();
        return switch (group.memberState()) {
            case STARTING, SERVING -> role(group);
            case LOADING -> role(group) + "; loading regions: " + wiring.regionsRead() + " so far";
            case CATCHING_UP -> role(group) + "; catching up";
            case HANDING_OVER -> "handing over the leadership";
            case STOPPING -> "stopping";
            case CONTESTED -> "refusing clients: " + group.rival().orElse("");
            case DAMAGED -> "left the cluster: " + group.storageDamage().orElseThrow();
            case REMOVED -> "removed; exits when its clients know another member";
        };
    }

    private String role(Consensus group) {
        if (group.leading()) {
            return "leader";
        }
        long leader = group.leaderId();
        long linked = runtime.members().peers().stream().filter(PeerStatus::isLinked).count();
        return leader == 0 || leader == group.memberId()
                ? "waiting for a leader: %d of %d members are connected"
                        .formatted(Math.max(1, linked), Math.max(1, group.members().size()))
                : "follower of " + runtime.memberName(leader);
    }

    @Override
    public boolean alive(long withinMillis) {
        return runtime.isAlive(withinMillis);
    }

    /** Exits once no client needs this member. Returns at once: the caller ticks Raft. */
    private void afterRemoval(Runnable exit) {
        Runnable leave =
                () -> {
                    try {
                        runtime.leaveCluster();
                        awaitClients();
                        // Lets the forwarded calls finish, among them this member's removal.
                        listeners.ports().close();
                    } finally {
                        exit.run();
                    }
                };
        new Thread(leave, "removal").start();
    }

    /** Deployment tools stop a member right after its removal, so a signal waits as long. */
    private void awaitClients() {
        try {
            for (Wiring part : wiring.all()) {
                part.beforeExit(runtime.isRemoved());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /**
     * Hands over the leadership, or else transfers only the Raft leadership. The client port closes
     * while the member still runs, so that the calls in progress finish. The storage closes last.
     */
    @Override
    public void close() {
        wiring.stop();
        runtime.resign();
        runtime.onStopping();
        awaitClients();
        listeners.close();
        threads.stopOwners();
        runtime.stop();
        wiring.close();
        runtime.closeStorage();
        threads.close();
    }
}
