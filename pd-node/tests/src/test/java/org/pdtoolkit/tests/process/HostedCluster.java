package org.pdtoolkit.tests.process;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.function.Function;
import org.pdtoolkit.tests.support.Ports;

/**
 * A new cluster with each member in a {@link MemberHost}, for tests that neither stop a member nor
 * read its log. It has no {@link #nodes}. Not thread-safe.
 */
public final class HostedCluster extends LocalCluster {
    /** The idle hosts of this JVM. */
    private static final Deque<MemberHost> SHARED = new ConcurrentLinkedDeque<>();

    static {
        // Waiting for the hosts adds their CPU time to that of this JVM.
        Runtime.getRuntime().addShutdownHook(new Thread(() -> SHARED.forEach(MemberHost::close)));
    }

    private final Deque<MemberHost> idle;
    private final ClusterLayout layout;
    private final Path directory;
    private final List<String> flags;
    private Function<String, List<String>> ownFlags = name -> List.of();
    private final Map<String, MemberHost> members = new LinkedHashMap<>();

    /** Creates the members pd1, pd2 and so on, without starting them. */
    public HostedCluster(int size, Path directory, List<String> flags) {
        this(
                new ClusterLayout(ClusterLayout.numberedNames(size), "http", Ports.free(2 * size)),
                directory,
                flags);
    }

    public HostedCluster(ClusterLayout layout, Path directory, List<String> flags) {
        this(SHARED, layout, directory, flags);
    }

    /**
     * Creates a cluster without starting it.
     *
     * @param idle the hosts that no cluster is using; this cluster's hosts end up there
     * @param directory gets the data of each member, and its log when it has stopped
     */
    HostedCluster(
            Deque<MemberHost> idle, ClusterLayout layout, Path directory, List<String> flags) {
        super(List.of(), new PdEndpoints(layout.clientUrls()));
        this.idle = idle;
        this.layout = layout;
        this.directory = directory;
        this.flags = flags;
    }

    /** Gives each member further flags, by its name. Call this before {@link #start}. */
    public HostedCluster withMemberFlags(Function<String, List<String>> byName) {
        ownFlags = byName;
        return this;
    }

    @Override
    public void start() {
        try {
            for (String name : layout.names()) {
                List<String> arguments = new ArrayList<>(flags);
                arguments.addAll(layout.flags(name, directory.resolve(name)));
                arguments.addAll(ownFlags.apply(name));
                MemberHost host = takeHost();
                host.start(arguments);
                members.put(name, host);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private MemberHost takeHost() throws IOException {
        MemberHost host = idle.poll();
        return host == null
                ? new MemberHost(Path.of("target", "member-hosts").toAbsolutePath())
                : host;
    }

    @Override
    public String clientUrl(String name) {
        return clientUrls().get(layout.names().indexOf(name));
    }

    /** Stops every member, even if one of them fails to. */
    @Override
    public void close() {
        super.close();
        IOException failure = null;
        for (Map.Entry<String, MemberHost> member : members.entrySet()) {
            try {
                member.getValue().stop(directory.resolve(member.getKey() + ".log"));
                idle.push(member.getValue());
            } catch (IOException e) {
                failure = e;
            }
        }
        if (failure != null) {
            throw new UncheckedIOException(failure);
        }
    }
}
