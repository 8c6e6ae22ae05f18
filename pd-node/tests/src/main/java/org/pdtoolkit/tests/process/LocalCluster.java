package org.pdtoolkit.tests.process;

import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.IntUnaryOperator;
import org.pdtoolkit.net.tls.TlsFiles;
import org.pdtoolkit.tests.support.Await;
import org.pdtoolkit.tests.support.Ports;
import org.pdtoolkit.wire.pdpb.Member;

/** A static cluster of real processes on loopback: members pd1, pd2, … */
public class LocalCluster implements AutoCloseable {

    private final List<NodeProcess> nodes = new ArrayList<>();
    private final List<String> clientUrls = new ArrayList<>();
    private final List<List<String>> arguments = new ArrayList<>();
    private final PdEndpoints endpoints;

    /**
     * Creates a cluster without starting it.
     *
     * @param storages storage backend of each member; also sets the number of members
     * @param directory directory for data and logs
     * @param extra additional arguments for every node
     */
    public LocalCluster(List<String> storages, Path directory, List<String> extra) {
        this(storages, directory, extra, name -> List.of());
    }

    /**
     * Creates a cluster with additional JVM flags.
     *
     * @param jvmFlags the flags by member name
     */
    public LocalCluster(
            List<String> storages,
            Path directory,
            List<String> extra,
            Function<String, List<String>> jvmFlags) {
        this(storages, directory, extra, jvmFlags, Optional.empty());
    }

    /**
     * Creates a cluster that uses TLS.
     *
     * @param tls TLS files for the client and peer ports of every member; {@link #endpoints} and
     *     the methods that use it support only plaintext
     */
    public LocalCluster(
            List<String> storages,
            Path directory,
            List<String> extra,
            Function<String, List<String>> jvmFlags,
            Optional<TlsFiles> tls) {
        this(storages, directory, jvmFlags, tls, name -> extra);
    }

    /**
     * Creates a cluster.
     *
     * @param extra additional arguments by member name, which override those of {@code tls}
     */
    LocalCluster(
            List<String> storages,
            Path directory,
            Function<String, List<String>> jvmFlags,
            Optional<TlsFiles> tls,
            Function<String, List<String>> extra) {
        int size = storages.size();
        ClusterLayout layout =
                new ClusterLayout(
                        ClusterLayout.numberedNames(size),
                        tls.isPresent() ? "https" : "http",
                        Ports.free(2 * size));
        clientUrls.addAll(layout.clientUrls());
        for (int i = 0; i < size; i++) {
            String name = layout.names().get(i);
            List<String> flags =
                    new ArrayList<>(layout.flags(name, directory.resolve(name).resolve("data")));
            flags.add("--storage=" + storages.get(i));
            tls.ifPresent(files -> flags.addAll(flags(files)));
            flags.addAll(extra.apply(name));
            arguments.add(List.copyOf(flags));
            Path log = directory.resolve(name).resolve("log");
            nodes.add(new NodeProcess(name, flags, log, jvmFlags.apply(name)));
        }
        endpoints = new PdEndpoints(clientUrls);
    }

    /** Creates a cluster of nodes that are not started yet, in the order of the endpoints' URLs. */
    public LocalCluster(List<NodeProcess> nodes, PdEndpoints endpoints) {
        this.nodes.addAll(nodes);
        this.endpoints = endpoints;
        clientUrls.addAll(endpoints.urls());
    }

    /**
     * Returns a cluster of a program with PD's command line, with its default settings.
     *
     * @param program scripts/pd-node or PD's pd-server, and any flags for all members
     * @param firstPort the first of two free ports per member
     * @param advertised maps each member's peer port to the port that the other members dial
     */
    public static LocalCluster ofProgram(
            List<String> program,
            int size,
            int firstPort,
            Path data,
            Path logs,
            IntUnaryOperator advertised) {
        ClusterLayout layout =
                new ClusterLayout(ClusterLayout.numberedNames(size), "http", firstPort, advertised);
        LocalCluster cluster = new LocalCluster(List.of(), new PdEndpoints(layout.clientUrls()));
        for (String name : layout.names()) {
            List<String> command = new ArrayList<>(program);
            command.addAll(layout.flags(name, data.resolve(name)));
            command.add("--advertise-peer-urls=" + layout.advertisedPeerUrl(name));
            cluster.arguments.add(command.subList(1, command.size()));
            cluster.nodes.add(new NodeProcess(name, logs.resolve(name + ".log"), command));
        }
        return cluster;
    }

    /**
     * Returns a cluster with local TSO enabled.
     *
     * @param datacentres the datacentre of each member, by member name
     */
    public static LocalCluster ofDatacentres(Map<String, String> datacentres, Path directory) {
        return new LocalCluster(
                Collections.nCopies(datacentres.size(), "file"),
                directory,
                name -> List.of("-Xms64m", "-Xmx192m"),
                Optional.empty(),
                name -> List.of("--enable-local-tso=true", "--zone=" + datacentres.get(name)));
    }

    /** Returns the flags that make a member use these files. */
    public static List<String> flags(TlsFiles tls) {
        List<String> flags =
                new ArrayList<>(List.of("--cert=" + tls.certificate(), "--key=" + tls.key()));
        tls.authority().ifPresent(file -> flags.add("--cacert=" + file));
        return flags;
    }

    public void start() {
        nodes.forEach(NodeProcess::start);
    }

    public List<NodeProcess> nodes() {
        return nodes;
    }

    public NodeProcess node(String name) {
        return nodes.stream().filter(n -> n.name().equals(name)).findFirst().orElseThrow();
    }

    public List<String> clientUrls() {
        return clientUrls;
    }

    /** Returns the client URL of the named member. */
    public String clientUrl(String name) {
        return clientUrls.get(nodes.indexOf(node(name)));
    }

    /** Returns the command-line arguments of node {@code index}. */
    public List<String> arguments(int index) {
        return arguments.get(index);
    }

    public PdEndpoints endpoints() {
        return endpoints;
    }

    /** Returns the name of the serving PD leader, as reported by that member itself. */
    public Optional<String> leader() {
        return endpoints.servingLeader().map(Member::getName);
    }

    /** Waits until a leader serves and returns its name. */
    public String awaitLeader(Duration timeout) {
        return endpoints.awaitLeader(timeout).getName();
    }

    /** Transfers leadership to the named member, and waits until that member serves. */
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

    private static boolean post(String url) {
        try {
            HttpURLConnection connection =
                    (HttpURLConnection) URI.create(url).toURL().openConnection();
            connection.setRequestMethod("POST");
            return connection.getResponseCode() == 200;
        } catch (IOException e) {
            throw new IllegalStateException(url + ": " + e, e);
        }
    }

    /** Waits until every member responds. */
    public void awaitAll(Duration timeout) {
        clientUrls.forEach(url ->
                endpoints.awaitQuietly(
                        "response from " + url, timeout, () -> endpoints.members(url).isPresent()));
    }

    @Override
    public void close() {
        nodes.forEach(NodeProcess::close);
        endpoints.close();
    }
}
