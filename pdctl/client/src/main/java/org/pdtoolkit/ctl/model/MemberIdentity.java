package org.pdtoolkit.ctl.model;

import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.pdtoolkit.api.RaftApi;
import org.pdtoolkit.api.RaftApi.RefusedPeer;
import org.pdtoolkit.ctl.client.PdClient;

/**
 * The identity of a member and of its data. Ids are unsigned decimals. An id or a name is empty if
 * it is unknown: pd-server has no history.
 *
 * @param clusterId PD's cluster id
 * @param peerUrls the peer URLs in the member's configuration; empty if unknown
 * @param refusedPeers the peers whose connections the member has refused
 * @param state the member's own word for its state, such as {@code serving}; empty if it has none
 * @param storageDamage why the running member has left the cluster; empty if its storage is intact
 * @param load empty unless the member reports that it loads its regions
 * @param newVoters the milliseconds until TiDB knows each new voter, by member id
 */
public record MemberIdentity(
        String name,
        String memberId,
        String raftClusterId,
        String clusterId,
        History history,
        List<String> peerUrls,
        List<RefusedPeer> refusedPeers,
        String state,
        String storageDamage,
        boolean encrypted,
        Optional<RegionLoad> load,
        Map<String, Long> newVoters) {

    static final MemberIdentity UNKNOWN =
            new MemberIdentity("", "", "", "", History.UNKNOWN, List.of(), List.of());

    /** Creates the identity of a member that reports no damage. */
    public MemberIdentity(
            String name,
            String memberId,
            String raftClusterId,
            String clusterId,
            History history,
            List<String> peerUrls,
            List<RefusedPeer> refusedPeers) {
        this(
                name,
                memberId,
                raftClusterId,
                clusterId,
                history,
                peerUrls,
                refusedPeers,
                "",
                "",
                false,
                Optional.empty(),
                Map.of());
    }

    /** The progress of a member that loads its stored regions after a start. */
    public record RegionLoad(long regions, boolean servesTimestamps) {
        public static final String ADVICE =
                "wait for the load, which takes minutes with millions of regions;"
                        + " a restart begins it again";

        /** Returns the words that follow the member's name. */
        public String text() {
            return "is loading its regions ("
                    + (regions == 0 ? "reading the files" : regions + " so far")
                    + ")"
                    + (servesTimestamps ? ", and serves timestamps meanwhile" : "");
        }
    }

    /**
     * A line of Raft logs, begun by a bootstrap, a restore or force-new-cluster.
     *
     * @param id empty until the first leader has begun the history
     * @param origin bootstrap, restore, forced or upgrade; empty if the server has no histories
     * @param started {@code null} if unknown
     */
    public record History(String id, String predecessor, String origin, Instant started) {
        public static final History UNKNOWN = new History("", "", "", null);

        /** Converts the lineage of a data directory, which may have none. */
        public static History of(Inspection.History stored) {
            if (stored == null) {
                return UNKNOWN;
            }
            String id = known(stored.id());
            return new History(
                    id,
                    known(stored.predecessor()),
                    stored.origin(),
                    id.isEmpty() || stored.started().isEmpty()
                            ? null
                            : OffsetDateTime.parse(stored.started()).toInstant());
        }

        /** Converts the lineage of a running member. */
        public static History of(RaftApi.Lineage lineage) {
            String id = known(lineage.id());
            return new History(
                    id,
                    known(lineage.predecessor()),
                    lineage.origin(),
                    id.isEmpty() ? null : lineage.started());
        }

        /** Returns whether a restore or force-new-cluster has begun the history. */
        public boolean isRecovery() {
            return origin.equals("restore") || origin.equals("forced");
        }

        /** Returns whether the data was restored, and has not had a leader since. */
        public boolean isPendingRestore() {
            return id.isEmpty() && origin.equals("restore");
        }
    }

    /** Returns the PD cluster id of the member at the client's address. */
    public static String clusterIdOf(PdClient client) {
        return client.getIfServed("get the cluster id", RaftApi.IDENTITY)
                .map(identity -> known(identity.clusterId()))
                .orElseGet(() -> client.members().clusterId());
    }

    /** Reads the member at the client's address. Needs no leader, and fails on pd-server. */
    public static MemberIdentity readLocal(PdClient client) {
        RaftApi.Identity self = client.getLocal("get the identity", RaftApi.IDENTITY);
        return new MemberIdentity(
                self.name(),
                known(self.memberId()),
                known(self.raftClusterId()),
                known(self.clusterId()),
                History.of(self.history()),
                self.peerUrls(),
                self.refusedPeers(),
                self.state(),
                self.storageDamage(),
                self.encrypted(),
                Optional.ofNullable(self.loading())
                        .map(load -> new RegionLoad(load.regions(), load.servesTimestamps())),
                self.newVoters().stream()
                        .collect(
                                Collectors.toMap(
                                        RaftApi.NewVoter::memberId,
                                        RaftApi.NewVoter::knownInMs,
                                        Math::max)));
    }

    /** Returns an id, with an empty string for 0. */
    public static String known(String id) {
        return id.equals("0") ? "" : id;
    }

    /** Returns whether the configured peer URLs are known to differ from the stored ones. */
    public boolean hasMovedFrom(List<String> storedPeerUrls) {
        return !peerUrls.isEmpty()
                && !storedPeerUrls.isEmpty()
                && !Set.copyOf(peerUrls).equals(Set.copyOf(storedPeerUrls));
    }

    public boolean isDamaged() {
        return !storageDamage.isEmpty();
    }

    /** Returns whether the member refuses clients because an older cluster claims its address. */
    public boolean isContested() {
        return state.equals("contested");
    }

    /** Returns whether the member is on its way out, although it may still follow the leader. */
    public boolean isLeaving() {
        return state.equals("stopping") || state.equals("removed");
    }

    boolean hasRefused(MemberIdentity other) {
        return refusedPeers.stream().anyMatch(peer -> peer.memberId().equals(other.memberId));
    }

    /** Returns whether the two identities have different Raft or PD cluster ids. */
    boolean conflictsWith(MemberIdentity other) {
        return differ(raftClusterId, other.raftClusterId) || differ(clusterId, other.clusterId);
    }

    private static boolean differ(String a, String b) {
        return !a.isEmpty() && !b.isEmpty() && !a.equals(b);
    }
}
