package org.pdtoolkit.tests.golden;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.pdtoolkit.tests.process.ClusterLayout;

/** A new cluster with each member in a {@link MemberHost}. Not thread-safe. */
final class HostedCluster implements AutoCloseable {
    private final Deque<MemberHost> idle;
    private final Path directory;
    private final Map<String, MemberHost> members = new LinkedHashMap<>();

    /**
     * Creates a cluster without members.
     *
     * @param idle the hosts that no cluster is using; this cluster's hosts end up there
     * @param directory gets the data and the log of each member; the hosts log beside it
     */
    HostedCluster(Deque<MemberHost> idle, Path directory) {
        this.idle = idle;
        this.directory = directory;
    }

    /** Starts the members on two ports each, from {@code port}, and returns their client URLs. */
    List<String> start(List<String> names, int port, List<String> flags) throws IOException {
        ClusterLayout layout = new ClusterLayout(names, "http", port);
        for (String name : names) {
            List<String> arguments = new ArrayList<>(flags);
            arguments.addAll(layout.flags(name, directory.resolve(name)));
            MemberHost host = takeHost();
            host.start(arguments);
            members.put(name, host);
        }
        return layout.clientUrls();
    }

    private MemberHost takeHost() throws IOException {
        MemberHost host = idle.poll();
        return host == null ? new MemberHost(directory.getParent()) : host;
    }

    /** Stops every member, even if one of them fails to. */
    @Override
    public void close() throws IOException {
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
            throw failure;
        }
    }
}
