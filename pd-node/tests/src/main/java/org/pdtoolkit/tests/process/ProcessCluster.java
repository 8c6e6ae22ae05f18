package org.pdtoolkit.tests.process;

import io.grpc.ManagedChannel;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.pdtoolkit.net.tls.TlsFiles;
import org.pdtoolkit.tests.support.Await;
import org.pdtoolkit.tests.support.ClusterFixture;
import org.pdtoolkit.tests.support.ClusterSpec;
import org.pdtoolkit.wire.pdpb.Member;
import org.pdtoolkit.wire.pdpb.RequestHeader;

/**
 * A cluster of processes, with its proxies and simulated stores. Only one thread may add or start
 * nodes.
 */
public final class ProcessCluster implements ClusterFixture<NodeProcess> {
    private final ClusterSpec spec;
    private final Optional<TlsFiles> tls;
    private final PdEndpoints endpoints;
    private final Deque<MemberHost> idleHosts;
    private final Map<String, MemberHost> hosts = new LinkedHashMap<>();

    /** The latest process of each name. */
    private final Map<String, NodeProcess> nodes = new ConcurrentHashMap<>();

    private final List<NodeProcess> created = new ArrayList<>();
    private volatile long clusterId;

    /** Creates a cluster without starting it. */
    public ProcessCluster(ClusterSpec spec) {
        this(spec, Optional.empty());
    }

    /**
     * Creates a cluster without starting it.
     *
     * @param tls the files of {@link #endpoints}, and of each node whose flags name no others
     */
    public ProcessCluster(ClusterSpec spec, Optional<TlsFiles> tls) {
        this(spec, tls, MemberHost.IDLE);
    }

    ProcessCluster(ClusterSpec spec, Optional<TlsFiles> tls, Deque<MemberHost> idleHosts) {
        this.spec = tls.isPresent() ? spec.https() : spec;
        this.tls = tls;
        this.idleHosts = idleHosts;
        endpoints = new PdEndpoints(spec.names().stream().map(spec::clientUrl).toList(), tls);
        if (!spec.isHosted()) {
            spec.names().forEach(this::add);
        }
    }

    /** Returns the flags that make a node or pdctl use these files. */
    public static List<String> flags(TlsFiles tls) {
        List<String> flags = new ArrayList<>();
        tls.authority().ifPresent(file -> flags.add("--cacert=" + file));
        flags.addAll(List.of("--cert=" + tls.certificate(), "--key=" + tls.key()));
        return flags;
    }

    @Override
    public ClusterSpec spec() {
        return spec;
    }

    /** Creates the process that {@link #start(String, String...)} would start. */
    public NodeProcess add(String name, String... flags) {
        return create(name, withTls(name, spec.arguments(name, flags)));
    }

    /** Creates a proxy, which does not get the members' flags, without starting it. */
    public NodeProcess addProxy(String name, String... flags) {
        return create(name, withTls(name, List.of(flags)));
    }

    /** Creates simulated stores for the initial members, without starting them. */
    public NodeProcess addStores(String... flags) {
        String pd = "--pd=" + String.join(",", clientUrls());
        return create("stores", Stream.concat(Stream.of("stores", pd), Stream.of(flags)).toList());
    }

    private List<String> withTls(String name, List<String> flags) {
        List<String> all = new ArrayList<>(tls.map(ProcessCluster::flags).orElse(List.of()));
        all.addAll(flags);
        return spec.bareArguments(name, all);
    }

    private NodeProcess create(String name, List<String> arguments) {
        List<String> command = Stream.concat(spec.command().stream(), arguments.stream()).toList();
        NodeProcess node =
                spec.command().isEmpty()
                        ? new NodeProcess(name, arguments, spec.log(name), spec.jvmFlags(name))
                        : new NodeProcess(name, spec.log(name), command);
        nodes.put(name, node);
        created.add(node);
        return node;
    }

    @Override
    public void start() {
        if (!spec.isHosted()) {
            nodes().forEach(NodeProcess::start);
            return;
        }
        try {
            for (String name : spec.names()) {
                MemberHost host = idleHosts.poll();
                if (host == null) {
                    host = new MemberHost(Path.of("target", "member-hosts").toAbsolutePath());
                }
                host.start(withTls(name, spec.arguments(name)));
                hosts.put(name, host);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public NodeProcess start(String name, String... flags) {
        NodeProcess node = add(name, flags);
        node.start();
        return node;
    }

    @Override
    public void stop(String name) {
        node(name).stop();
    }

    /** Returns the processes of the initial members. */
    public List<NodeProcess> nodes() {
        return spec.names().stream().map(this::node).toList();
    }

    @Override
    public NodeProcess node(String name) {
        return Objects.requireNonNull(nodes.get(name), () -> name + " has no process of its own");
    }

    /** Returns the connections to the initial members. */
    public PdEndpoints endpoints() {
        return endpoints;
    }

    public ManagedChannel channel(String url) {
        return endpoints.channel(url);
    }

    /** Returns the header of PD's requests. The first call waits for the cluster id. */
    public RequestHeader header() {
        if (clusterId == 0) {
            clusterId = Await.value("the cluster id", endpoints::clusterId, id -> id != 0);
        }
        return RequestHeader.newBuilder().setClusterId(clusterId).build();
    }

    /** Returns the name of the serving PD leader, as reported by that member itself. */
    public Optional<String> leader() {
        return endpoints.servingLeader().map(Member::getName);
    }

    @Override
    public String awaitLeader() {
        return awaitLeader(Await.LIMIT);
    }

    public String awaitLeader(Duration timeout) {
        return endpoints.awaitLeader(timeout).getName();
    }

    /** Waits until a leader serves, and returns its client URL. */
    public String leaderUrl() {
        return clientUrl(awaitLeader());
    }

    public String followerUrl() {
        String leader = leaderUrl();
        return clientUrls().stream().filter(url -> !url.equals(leader)).findFirst().orElseThrow();
    }

    /** Transfers leadership to the named member in plaintext, and waits until it serves. */
    public void transferLeader(String target, Duration timeout) {
        String path = "/pd/api/v1/leader/transfer/" + target;
        // Retry: if the target has just restarted, the leader rejects the transfer until it has
        // heard from the target.
        Await.until(
                "accepted transfer to " + target,
                timeout,
                () -> post(clientUrl(awaitLeader(timeout)) + path));
        Await.until(
                "transfer to " + target,
                timeout,
                () -> leader().filter(target::equals).isPresent());
    }

    private static boolean post(String url) throws IOException {
        HttpURLConnection connection = (HttpURLConnection) URI.create(url).toURL().openConnection();
        connection.setRequestMethod("POST");
        return connection.getResponseCode() == 200;
    }

    /** Waits until every initial member responds. */
    public void awaitAll(Duration timeout) {
        for (String url : clientUrls()) {
            endpoints.awaitQuietly(
                    "response from " + url, timeout, () -> endpoints.members(url).isPresent());
        }
    }

    /** Waits until every initial member has logged that it serves, as one without PD does too. */
    public void awaitReady() {
        nodes().forEach(node -> node.awaitOutput("ready to serve client requests"));
    }

    /** Ends every node, even if a hosted member fails to stop. */
    @Override
    public void close() {
        created.reversed().forEach(NodeProcess::close);
        endpoints.close();
        IOException failure = null;
        for (Map.Entry<String, MemberHost> member : hosts.entrySet()) {
            try {
                member.getValue().stop(spec.log(member.getKey()));
                idleHosts.push(member.getValue());
            } catch (IOException e) {
                failure = e;
            }
        }
        if (failure != null) {
            throw new UncheckedIOException(failure);
        }
    }
}
