package org.pdtoolkit.server;

import java.io.IOException;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import javax.net.ssl.SSLSocketFactory;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;
import org.pdtoolkit.config.AutoCompaction;
import org.pdtoolkit.config.NodeConfig;
import org.pdtoolkit.config.TlsSettings;
import org.pdtoolkit.kv.group.Consensus;
import org.pdtoolkit.kv.group.MemberUrl;
import org.pdtoolkit.member.NodeRuntime;
import org.pdtoolkit.member.disk.StorageChoice;
import org.pdtoolkit.member.group.ReconfigurationRules;
import org.pdtoolkit.member.peer.PeerTransport;
import org.pdtoolkit.member.start.CompactionPolicy;
import org.pdtoolkit.member.start.EtcdLayout;
import org.pdtoolkit.member.start.NodeOptions;
import org.pdtoolkit.member.start.NodeStartException;
import org.pdtoolkit.member.start.RuntimeOptions;
import org.pdtoolkit.member.start.StoreBounds;
import org.pdtoolkit.net.observe.MetricRegistry;
import org.pdtoolkit.net.tls.TlsContexts;
import org.pdtoolkit.net.tls.TlsFiles;
import org.pdtoolkit.server.observe.ProcessMetrics;
import org.pdtoolkit.server.proxy.ProxyNode;
import org.pdtoolkit.server.start.ColdStarts;
import org.pdtoolkit.server.systemd.ServiceManager;
import org.pdtoolkit.wire.Version;

/**
 * A whole node: the Raft member below, the parts on top of it, the client port in front.
 *
 * <p>Thread: {@link #start} and {@link #close} by the owner of the process.
 */
final class PdNode implements AutoCloseable, ServiceManager.Service {
    private static final Logger LOG = LogManager.getLogger(PdNode.class);

    private final NodeRuntime runtime;
    private final NodeThreads threads;
    private final Parts parts;
    private final ClientFront front;

    private PdNode(NodeRuntime runtime, NodeThreads threads, Parts parts, ClientFront front) {
        this.runtime = runtime;
        this.threads = threads;
        this.parts = parts;
        this.front = front;
    }

    /**
     * Opens the data dir and both ports and starts to serve what needs no quorum.
     *
     * @param onFatal told once when the node cannot go on
     * @throws org.pdtoolkit.server.start.discovery.ClusterFullException others are the founders; an
     *     unused data dir is as it was
     * @throws NodeStartException saying what else is wrong and what to do
     */
    static PdNode start(NodeConfig config, Consumer<Throwable> onFatal) {
        return start(config, Parts::of, onFatal);
    }

    /** The same with the parts that {@code build} makes. */
    static PdNode start(
            NodeConfig config, Function<NodeSetup, Parts> build, Consumer<Throwable> onFatal) {
        LOG.info(
                "pd-node {} starts: name={} data-dir={} client-urls={} peer-urls={} storage={}"
                        + " java={}",
                Version.SERVER,
                config.name(),
                config.dataDir().toAbsolutePath(),
                config.clientUrls(),
                config.peerUrls(),
                config.storage(),
                Runtime.version());
        Optional<TlsFiles> tls = tls(config);
        probe(config);
        NodeOptions options = options(config);
        SSLSocketFactory peerTls = options.peerTls() == null ? null : options.peerTls().sockets();
        ColdStarts coldStarts = new ColdStarts(config, tls, peerTls);
        if (config.discovery().isPresent()
                && ProxyNode.usage(config.dataDir()) == ProxyNode.Usage.NONE) {
            coldStarts.lookAhead();
        }
        NodeRuntime runtime = NodeRuntime.open(options, coldStarts, onFatal);
        NodeThreads threads = NodeThreads.start(onFatal);
        try {
            EtcdLayout.mark(config.dataDir());
            MetricRegistry metrics = new MetricRegistry();
            ProcessMetrics.register(metrics);
            NodeSetup setup = new NodeSetup(config, runtime, threads, tls, metrics);
            return start(setup, build.apply(setup));
        } catch (BindException e) {
            throw stopped(runtime, threads, new NodeStartException(e.getMessage(), e));
        } catch (IOException e) {
            String reason = "cannot write to the data directory " + config.dataDir() + ": " + e;
            throw stopped(runtime, threads, new NodeStartException(reason, e));
        } catch (RuntimeException e) {
            throw stopped(runtime, threads, e);
        }
    }

    /** First the client port: it answers what needs no quorum while the member looks for one. */
    private static PdNode start(NodeSetup setup, Parts parts) throws BindException {
        ClientFront front = null;
        try {
            front = ClientFront.open(setup, parts);
            setup.runtime().start();
        } catch (BindException | RuntimeException e) {
            if (front != null) {
                front.close();
            }
            parts.close();
            throw e;
        }
        parts.start();
        return new PdNode(setup.runtime(), setup.threads(), parts, front);
    }

    private static RuntimeException stopped(
            NodeRuntime runtime, NodeThreads threads, RuntimeException reason) {
        runtime.close();
        threads.close();
        return reason;
    }

    /** Towards client ports; none if no port needs the files and they are unusable. */
    static Optional<TlsFiles> tls(NodeConfig config) {
        boolean needed =
                secure(config.clientUrls())
                        || secure(config.clientHttpUrls())
                        || secure(config.peerUrls());
        return TlsSettings.toClientPorts(config)
                .filter(files -> needed || TlsContexts.canUse(files));
    }

    /** TLS of the client port: none if its URLs say http, whatever files there are. */
    static Optional<TlsFiles> portTls(NodeConfig config) {
        return portTls(config, config.clientUrls());
    }

    /** The same of URLs that some of its traffic has to itself. */
    static Optional<TlsFiles> portTls(NodeConfig config, List<URI> urls) {
        return TlsSettings.clientPort(config).filter(files -> secure(urls));
    }

    private static boolean secure(List<URI> urls) {
        return urls.stream().anyMatch(url -> url.getScheme().equals("https"));
    }

    private static NodeOptions options(NodeConfig config) {
        RuntimeOptions numbers =
                new RuntimeOptions(
                        config.tickMillis(),
                        config.heartbeatTicks(),
                        config.electionTicks(),
                        config.preVote(),
                        config.snapshotCount(),
                        config.snapshotCatchUpEntries(),
                        config.maxRequestBytes(),
                        compaction(config.autoCompaction()),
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
                new StorageChoice(config.storage(), config.storageOptions()),
                addresses(config.peerUrls()),
                texts(config.advertisePeerUrls()),
                texts(config.advertiseClientUrls()),
                new ReconfigurationRules(config.strictReconfigCheck(), config.maxLearners()),
                config.forceNewCluster(),
                numbers,
                TlsSettings.peers(config)
                        .filter(files -> secure(config.peerUrls()))
                        .map(PdNode::peerTls)
                        .orElse(null));
    }

    private static PeerTransport.PeerTls peerTls(TlsFiles files) {
        return new PeerTransport.PeerTls(
                TlsContexts.peerPort(files),
                TlsContexts.toPeers(files),
                TlsContexts.calling(files).getSocketFactory());
    }

    private static CompactionPolicy compaction(AutoCompaction wanted) {
        return new CompactionPolicy(
                wanted.mode() == AutoCompaction.Mode.PERIODIC, wanted.retention());
    }

    /** Finds an address in use before anything is written to the data dir. */
    private static void probe(NodeConfig config) {
        for (List<URI> urls :
                List.of(config.clientUrls(), config.clientHttpUrls(), config.peerUrls())) {
            for (InetSocketAddress address : addresses(urls)) {
                try (ServerSocket socket = new ServerSocket()) {
                    socket.setReuseAddress(true);
                    socket.bind(address);
                } catch (IOException e) {
                    throw new NodeStartException(
                            "cannot listen on "
                                    + address.getHostString()
                                    + ":"
                                    + address.getPort()
                                    + ": "
                                    + e.getMessage()
                                    + ". Another process has it, or it is not an address of this"
                                    + " machine: stop that process or choose another port with"
                                    + " --client-urls and --peer-urls",
                            e);
                }
            }
        }
    }

    static List<InetSocketAddress> addresses(List<URI> urls) {
        return urls.stream()
                .map(url -> MemberUrl.of(url.toString()))
                .map(url -> new InetSocketAddress(url.host(), url.port()))
                .toList();
    }

    static List<String> texts(List<URI> urls) {
        return urls.stream().map(URI::toString).toList();
    }

    @Override
    public String state() {
        Consensus group = runtime.consensus();
        if (group.leading()) {
            return "leads the cluster";
        }
        long leader = group.leaderId();
        return leader == 0 || leader == group.memberId()
                ? "waits for a leader: %d of %d members are connected"
                        .formatted(1 + runtime.peersUp(), Math.max(1, group.members().size()))
                : "follows " + runtime.memberName(leader);
    }

    @Override
    public boolean alive(long withinMillis) {
        return runtime.isAlive(withinMillis);
    }

    /** Steps down, hands over the Raft leadership, then closes ports and disk. */
    @Override
    public void close() {
        parts.stop();
        threads.stopOwners();
        runtime.close();
        front.close();
        parts.close();
        threads.close();
    }
}
