package org.pdtoolkit.tests.process;

import java.nio.file.Path;
import java.util.List;
import java.util.function.IntUnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** The names, URLs and bootstrap flags of a static cluster on loopback. Immutable. */
public final class ClusterLayout {
    private final List<String> names;
    private final String scheme;
    private final int firstPort;
    private final List<String> advertisedPeerUrls;

    /**
     * Creates a layout.
     *
     * @param firstPort the first of two ports per member: its client port, then its peer port
     * @param advertised maps a peer port to the port that the other members dial; called once per
     *     member, so it may open a proxy
     */
    public ClusterLayout(
            List<String> names, String scheme, int firstPort, IntUnaryOperator advertised) {
        this.names = List.copyOf(names);
        this.scheme = scheme;
        this.firstPort = firstPort;
        this.advertisedPeerUrls =
                names.stream()
                        .map(name -> url(advertised.applyAsInt(clientPort(name) + 1)))
                        .toList();
    }

    /** Creates the layout of members that dial each other directly. */
    public ClusterLayout(List<String> names, String scheme, int firstPort) {
        this(names, scheme, firstPort, IntUnaryOperator.identity());
    }

    /** Returns the names pd1, pd2 and so on. */
    static List<String> numberedNames(int size) {
        return IntStream.rangeClosed(1, size).mapToObj(number -> "pd" + number).toList();
    }

    List<String> names() {
        return names;
    }

    public List<String> clientUrls() {
        return names.stream().map(name -> url(clientPort(name))).toList();
    }

    /** Returns a member's flags, except for {@code --advertise-peer-urls}. */
    public List<String> flags(String name, Path dataDir) {
        String initialCluster =
                names.stream()
                        .map(member -> member + "=" + advertisedPeerUrl(member))
                        .collect(Collectors.joining(","));
        return List.of(
                "--name=" + name,
                "--data-dir=" + dataDir,
                "--client-urls=" + url(clientPort(name)),
                "--peer-urls=" + url(clientPort(name) + 1),
                "--initial-cluster=" + initialCluster);
    }

    public String advertisedPeerUrl(String name) {
        return advertisedPeerUrls.get(names.indexOf(name));
    }

    private int clientPort(String name) {
        return firstPort + 2 * names.indexOf(name);
    }

    private String url(int port) {
        return scheme + "://127.0.0.1:" + port;
    }
}
