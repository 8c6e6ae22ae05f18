package org.pdtoolkit.server.proxy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Supplier;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;
import org.pdtoolkit.net.member.MemberConnections;
import org.pdtoolkit.net.member.MemberDialer;
import org.pdtoolkit.net.observe.MetricRegistry;
import org.pdtoolkit.net.port.ClientPort;
import org.pdtoolkit.net.port.PortException;
import org.pdtoolkit.net.port.PortLimits;
import org.pdtoolkit.net.port.PortServices;
import org.pdtoolkit.server.observe.ClientMemoryMetrics;
import org.pdtoolkit.server.observe.ProcessMetrics;

/**
 * A node in proxy mode: a client port that forwards requests to the members of a cluster.
 *
 * <p>{@link #start} and {@link #close} are called by the code that manages the process's lifecycle.
 */
public final class ProxyNode implements AutoCloseable {
    private static final Logger LOG = LogManager.getLogger(ProxyNode.class);

    /** The name of a file that exists in a member's data directory but not in a proxy's. */
    private static final String MEMBER_MARK = "FORMAT";

    private final ClientPort port;
    private final MemberRefresher members;
    private final ScheduledExecutorService timer;

    private ProxyNode(ClientPort port, MemberRefresher members, ScheduledExecutorService timer) {
        this.port = port;
        this.members = members;
        this.timer = timer;
    }

    /** What a data directory has been used for. */
    public enum Usage {
        NONE,
        MEMBER,
        PROXY
    }

    /**
     * Returns what a data directory has been used for.
     *
     * @throws PortException if it holds the data of both a member and a proxy
     */
    public static Usage usage(Path dataDir) {
        boolean member = Files.exists(dataDir.resolve(MEMBER_MARK));
        if (!ClusterFile.present(dataDir)) {
            return member ? Usage.MEMBER : Usage.NONE;
        }
        if (member) {
            throw new PortException(
                    dataDir
                            + " holds the data of both a member and a proxy. To start as a"
                            + " member, move its subdirectory \"proxy\" elsewhere",
                    null);
        }
        return Usage.PROXY;
    }

    /**
     * Opens the client port. Requests fail until a member has been found.
     *
     * @param initialPeerUrls supplies the peer URLs from which to fetch the member list; called
     *     only on the first start, and only if no endpoints are configured
     * @param configuredPeerUrls supplies them when no known member responds; may block
     * @throws PortException if the port cannot be opened or the data directory cannot be used
     */
    public static ProxyNode start(
            ProxySettings settings,
            Supplier<List<String>> initialPeerUrls,
            Supplier<List<String>> configuredPeerUrls) {
        ClusterFile file = new ClusterFile(settings.dataDir());
        ClusterFile.Content saved = saved(settings, file, initialPeerUrls);
        MemberDialer dialer = MemberDialer.ofClient(settings.tls(), settings.times().dial());
        Endpoints endpoints =
                new Endpoints(
                        settings.times().failureWait(),
                        System::nanoTime,
                        new Random(),
                        dialer::prefers);
        ScheduledExecutorService timer =
                Executors.newSingleThreadScheduledExecutor(task -> {
                    Thread thread = new Thread(task, "proxy-timer");
                    thread.setDaemon(true);
                    return thread;
                });
        MetricRegistry metrics = new MetricRegistry();
        ProcessMetrics.register(metrics);
        ClientMemoryMetrics.register(metrics);
        metrics.gauge(
                "pd_proxy_endpoints",
                "Number of member endpoints that the proxy considers available.",
                () -> endpoints.available().size());
        MemberConnections client = dialer.connections("proxy");
        HttpForwarder http = new HttpForwarder(endpoints, settings.times(), client, timer);
        GrpcForwarder grpc = new GrpcForwarder(endpoints, settings, dialer);
        ProxyApi api = new ProxyApi(endpoints, http, metrics, timer, settings.readOnly());
        PortServices content =
                PortServices.forwarding(
                        grpc, grpc.connections(), call -> settings.access().apply(call, api));
        PortLimits limits = PortLimits.defaults();
        MemberRefresher members =
                new MemberRefresher(settings, file, saved, endpoints, client, configuredPeerUrls);
        // Fetch the member list in the background while the port opens, to shorten startup.
        members.start();
        ClientPort port;
        try {
            port =
                    ClientPort.start(
                            settings.listen(),
                            settings.portTls(),
                            content,
                            limits.forMessages(limits.messageBytesMax(), Integer.MAX_VALUE),
                            CompletableFuture.completedFuture(null));
        } catch (PortException e) {
            members.close();
            timer.shutdownNow();
            throw e;
        }
        LOG.info(
                "proxying {} to the members, listening on {}",
                settings.readOnly() ? "reads" : "requests",
                port.addresses());
        return new ProxyNode(port, members, timer);
    }

    private static ClusterFile.Content saved(
            ProxySettings settings, ClusterFile file, Supplier<List<String>> initial) {
        try {
            ClusterFile.Content saved = file.read();
            if (!saved.peerUrls().isEmpty() || !settings.endpoints().isEmpty()) {
                return saved;
            }
            ClusterFile.Content first = new ClusterFile.Content(initial.get(), 0, List.of());
            file.write(first);
            return first;
        } catch (IOException e) {
            throw new PortException("cannot use " + file + ": " + e.getMessage(), e);
        }
    }

    ClientPort port() {
        return port;
    }

    @Override
    public void close() {
        members.close();
        port.close();
        timer.shutdownNow();
    }
}
