package org.pdtoolkit.ctl.model;

import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.pdtoolkit.ctl.client.Json;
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
        Optional<RegionLoad> load,
        Map<String, Long> newVoters) {
    public static final String PATH = "/pd/api/v1/admin/identity";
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
                Optional.empty(),
                Map.of());
    }

    /** The progress of a member that loads its stored regions after a start. */
    public record RegionLoad(long regions, boolean servesTimestamps) {
        public static final String ADVICE =
                "wait for the load, which takes minutes with millions of regions;"
                        + " a restart begins it again";

        private static RegionLoad parse(Object tree) {
            return new RegionLoad(
                    Fields.unsignedOrZero(tree, "regions"),
                    Fields.flagOrFalse(tree, "serves_timestamps"));
        }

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

        /** Parses the object that the identity route and {@code storage inspect} return. */
        public static History parse(Object tree) {
            String id = idOf(tree, "id");
            Instant started;
            try {
                started = OffsetDateTime.parse(Json.text(tree, "started")).toInstant();
            } catch (DateTimeParseException e) {
                started = null;
            }
            return new History(
                    id,
                    idOf(tree, "predecessor"),
                    Json.text(tree, "origin"),
                    id.isEmpty() ? null : started);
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

    /** A refused peer. {@code history} is the id of the peer's history. */
    public record RefusedPeer(
            String memberId, List<String> peerUrls, String history, String reason) {
        /** Returns the peer's URLs, or its id if they are unknown. */
        public String label() {
            return peerUrls.isEmpty() ? "member " + memberId : String.join(",", peerUrls);
        }
    }

    /** Returns the PD cluster id of the member at the client's address. */
    public static String clusterIdOf(PdClient client) {
        Object identity = client.jsonIfServed("get the cluster id", PATH);
        return identity == null ? Members.read(client).clusterId() : parse(identity).clusterId();
    }

    /** Like {@link #read}, but needs no leader, and fails for a server without an identity. */
    public static MemberIdentity readLocal(PdClient client) {
        return parse(Json.parse(client.getLocal("get the identity", PATH).body()));
    }

    static MemberIdentity parse(Object tree) {
        return new MemberIdentity(
                Json.text(tree, "name"),
                idOf(tree, "member_id"),
                idOf(tree, "raft_cluster_id"),
                idOf(tree, "cluster_id"),
                History.parse(Json.field(tree, "history")),
                strings(tree, "peer_urls"),
                Fields.listOrEmpty(tree, "refused_peers").stream()
                        .map(MemberIdentity::refused)
                        .toList(),
                Json.text(tree, "state"),
                Json.text(tree, "storage_damage"),
                Optional.ofNullable(Json.field(tree, "loading")).map(RegionLoad::parse),
                Fields.listOrEmpty(tree, "new_voters").stream()
                        .collect(
                                Collectors.toMap(
                                        voter -> idOf(voter, "member_id"),
                                        voter -> Fields.unsignedOrZero(voter, "known_in_ms"),
                                        Math::max)));
    }

    private static RefusedPeer refused(Object tree) {
        Object history = Json.field(tree, "history");
        return new RefusedPeer(
                idOf(tree, "member_id"),
                strings(tree, "peer_urls"),
                history instanceof String ? idOf(tree, "history") : idOf(history, "id"),
                Json.text(tree, "reason"));
    }

    /** Returns an id field, with an empty string for 0. */
    public static String idOf(Object tree, String field) {
        String id = Json.text(tree, field);
        return id.equals("0") ? "" : id;
    }

    /** Returns an array field as strings. */
    public static List<String> strings(Object tree, String field) {
        return Fields.listOrEmpty(tree, field).stream().map(String::valueOf).toList();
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
