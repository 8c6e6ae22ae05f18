package org.pdtoolkit.tests.support;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.IntSupplier;
import java.util.function.IntUnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The names, loopback URLs, directories and flags of a {@link ClusterFixture}. A node's data is in
 * {@code NAME/data} under the directory, and the log of a process in {@code NAME/log}.
 *
 * <p>Set all options before creating the fixture. The other methods are thread-safe.
 */
public final class ClusterSpec {
    private final List<String> names;
    private final Path directory;
    private final Map<String, Integer> clientPorts = new ConcurrentHashMap<>();
    private final Map<String, Integer> advertisedPorts = new ConcurrentHashMap<>();
    private final List<Function<String, List<String>>> flags = new ArrayList<>();
    private IntSupplier nextPorts = () -> Ports.free(2);
    private IntUnaryOperator advertised = IntUnaryOperator.identity();
    private String scheme = "http";
    private Path logs;
    private Function<String, List<String>> jvmFlags = name -> List.of();
    private List<String> program = List.of();
    private boolean hosted;

    private ClusterSpec(List<String> names, Path directory) {
        this.names = List.copyOf(names);
        this.directory = directory;
        logs = directory;
    }

    public static ClusterSpec named(List<String> names, Path directory) {
        return new ClusterSpec(names, directory);
    }

    /** Returns the initial members pd1, pd2 and so on. With size 0, the test starts each node. */
    public static ClusterSpec of(int size, Path directory) {
        return named(IntStream.rangeClosed(1, size).mapToObj(n -> "pd" + n).toList(), directory);
    }

    /** Returns one initial member for each storage backend. */
    public static ClusterSpec of(List<String> storages, Path directory) {
        ClusterSpec spec = of(storages.size(), directory);
        return spec.flags(name ->
                spec.names.contains(name)
                        ? List.of("--storage=" + storages.get(spec.names.indexOf(name)))
                        : List.of());
    }

    /** Adds flags for every member. A flag replaces an earlier one of the same name. */
    public ClusterSpec flags(String... more) {
        return flags(List.of(more));
    }

    public ClusterSpec flags(List<String> more) {
        return flags(name -> more);
    }

    public ClusterSpec flags(Function<String, List<String>> byName) {
        flags.add(byName);
        return this;
    }

    /** Gives all URLs the scheme https. A fixture that is created with TLS files calls this. */
    public ClusterSpec https() {
        scheme = "https";
        return this;
    }

    /** Uses fixed ports: a client port and then a peer port for each node, from this one. */
    public ClusterSpec firstPort(int port) {
        AtomicInteger next = new AtomicInteger(port);
        nextPorts = () -> next.getAndAdd(2);
        names.forEach(this::clientPort);
        return this;
    }

    /** Maps each peer port, once, to the port that the other members dial, such as a proxy's. */
    public ClusterSpec advertising(IntUnaryOperator ports) {
        advertised = ports;
        return this;
    }

    /** Puts the logs of processes under another directory than the data. */
    public ClusterSpec logsIn(Path other) {
        logs = other;
        return this;
    }

    /** Overrides the default JVM flags of processes, such as the heap size. */
    public ClusterSpec jvmFlags(Function<String, List<String>> byName) {
        jvmFlags = byName;
        return this;
    }

    public List<String> jvmFlags(String name) {
        return jvmFlags.apply(name);
    }

    /** Runs a command with PD's flags, such as scripts/pd-node or pd-server, for each process. */
    public ClusterSpec program(String... command) {
        program = List.of(command);
        return this;
    }

    /** Returns the command of {@link #program}, or an empty list for the build's own classes. */
    public List<String> command() {
        return program;
    }

    /**
     * Runs the initial members in processes that later tests reuse. The test can then neither stop
     * these members nor read their logs.
     */
    public ClusterSpec hosted() {
        hosted = true;
        return this;
    }

    public boolean isHosted() {
        return hosted;
    }

    /** Returns the names of the initial members. */
    public List<String> names() {
        return names;
    }

    public Path directory() {
        return directory;
    }

    public Path dataDir(String name) {
        return directory.resolve(name).resolve("data");
    }

    public Path log(String name) {
        return logs.resolve(name).resolve("log");
    }

    /** Returns a node's client port. Its peer port is the next one. */
    public int clientPort(String name) {
        return clientPorts.computeIfAbsent(name, unused -> nextPorts.getAsInt());
    }

    public String clientUrl(String name) {
        return url(clientPort(name));
    }

    /** Returns the URL that the other members dial. */
    public String peerUrl(String name) {
        return url(
                advertisedPorts.computeIfAbsent(
                        name, unused -> advertised.applyAsInt(clientPort(name) + 1)));
    }

    private String url(int port) {
        return scheme + "://127.0.0.1:" + port;
    }

    /** Returns the flag that lists the initial members. */
    public String initialCluster() {
        return names.stream()
                .map(name -> name + "=" + peerUrl(name))
                .collect(Collectors.joining(",", "--initial-cluster=", ""));
    }

    /**
     * Returns the command line of a member. Only an initial member that does not join has the
     * initial cluster.
     */
    public List<String> arguments(String name, String... more) {
        String listening = url(clientPort(name) + 1);
        List<String> all = new ArrayList<>(List.of("--peer-urls=" + listening));
        if (!peerUrl(name).equals(listening)) {
            all.add("--advertise-peer-urls=" + peerUrl(name));
        }
        if (names.contains(name) && Stream.of(more).noneMatch(flag -> flag.startsWith("--join="))) {
            all.add(initialCluster());
        }
        flags.forEach(byName -> all.addAll(byName.apply(name)));
        all.addAll(List.of(more));
        return bareArguments(name, all);
    }

    /** Returns a node's name, directory and client URL and these flags, without the members'. */
    public List<String> bareArguments(String name, List<String> more) {
        Map<String, String> byName = new LinkedHashMap<>();
        byName.put("--name", "--name=" + name);
        byName.put("--data-dir", "--data-dir=" + dataDir(name));
        byName.put("--client-urls", "--client-urls=" + clientUrl(name));
        more.forEach(flag -> byName.put(flag.split("=", 2)[0], flag));
        return List.copyOf(byName.values());
    }
}
