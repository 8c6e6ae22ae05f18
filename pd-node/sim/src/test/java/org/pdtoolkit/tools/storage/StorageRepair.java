package org.pdtoolkit.tools.storage;

import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.pdtoolkit.config.ConfigLoader;
import org.pdtoolkit.config.LoadResult;
import org.pdtoolkit.config.NodeConfig;
import org.pdtoolkit.kv.group.History;
import org.pdtoolkit.kv.group.Member;
import org.pdtoolkit.member.peer.PeerHttpClient.Listing;
import org.pdtoolkit.member.start.NodeOptions;

/** Runs {@code pd-node storage repair} on a simulated disk, against simulated members. */
public final class StorageRepair {
    private static final PrintStream SILENT = new PrintStream(OutputStream.nullOutputStream());

    /** The calls to the other members. Each throws an unchecked exception if it keeps failing. */
    public interface Cluster {
        /** Returns the members by a linearizable read. */
        Listing list();

        /** Returns the history of the member that has responded to {@link #list}. */
        History history();

        void remove(long id);

        void addLearner(List<String> peerUrls);
    }

    private StorageRepair() {}

    /**
     * Repairs the stopped member.
     *
     * @return the command's output, or the reason for its refusal
     */
    public static String run(NodeOptions member, boolean force, Cluster cluster)
            throws IOException, InterruptedException {
        String peerUrl = member.advertisePeerUrls().get(0);
        String[] flags = {"--name=" + member.name(), "--advertise-peer-urls=" + peerUrl};
        NodeConfig config = ((LoadResult.Start) ConfigLoader.load(flags, Map.of())).config();
        RepairDirectory data = new RepairDirectory(member.dataDir(), config);
        try {
            return new MemberRepair(data, new Target(List.of(peerUrl), cluster), config, SILENT)
                    .run(List.of(), force, new Progress(SILENT, "verified", false));
        } catch (OfflineException refused) {
            return refused.getMessage();
        }
    }

    private record Target(List<String> ownPeerUrls, Cluster cluster) implements RepairTarget {
        @Override
        public Optional<Member> ownEntry(Listing listing) {
            return listing.members().stream()
                    .filter(member -> member.peerUrls().equals(ownPeerUrls))
                    .findFirst();
        }

        @Override
        public Optional<String> runningAt() {
            return Optional.empty();
        }

        @Override
        public Listing connect(List<String> given, List<Member> stored) {
            return cluster.list();
        }

        @Override
        public History history() {
            return cluster.history();
        }

        @Override
        public void remove(long id) {
            while (cluster.list().members().stream().anyMatch(member -> member.id() == id)) {
                cluster.remove(id);
            }
        }

        @Override
        public Listing add(boolean voter) {
            Listing listing = cluster.list();
            while (ownEntry(listing).isEmpty()) {
                cluster.addLearner(ownPeerUrls);
                listing = cluster.list();
            }
            return listing;
        }
    }
}
