package org.pdtoolkit.api;

import static org.pdtoolkit.api.Route.V1;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * What one member reports about its Raft state, its peers and its data. Needs no quorum; pd-server
 * serves none of it.
 */
public final class RaftApi {
    public static final Route<List<Election>> ELECTIONS =
            Route.of("GET", V1 + "members/elections").listing(Election.class);
    public static final Route<RaftState> STATE =
            Route.of("GET", V1 + "admin/raft").returning(RaftState.class);
    public static final Route<Peers> PEERS =
            Route.of("GET", V1 + "admin/peers").returning(Peers.class);
    public static final Route<Peers> REDIRECT_PEERS =
            Route.of("POST", V1 + "admin/peers").returning(Peers.class);
    public static final Route<Identity> IDENTITY =
            Route.of("GET", V1 + "admin/identity").returning(Identity.class);

    private RaftApi() {}

    /**
     * An election of a PD leader, as the winner recorded it. The four durations follow each other,
     * beginning with the detection, and end at {@code time}.
     *
     * @param previousLeader empty if unknown
     * @param detectionMs from the last contact with the previous leader until its loss was noticed
     * @param rounds oldest first
     */
    @Doc("An election of a PD leader. A list has the newest first.")
    public record Election(
            Instant time,
            long term,
            String leader,
            String previousLeader,
            String cause,
            long leaderlessMs,
            long claimMs,
            long prepareMs,
            @Doc("from the last contact with the previous leader until its loss was noticed") @Added
                    long detectionMs,
            @Added long omittedRounds,
            @Added List<VoteRound> rounds) {
        /**
         * Returns the time from the last contact with the previous leader until the new one served.
         */
        public long totalMillis() {
            return detectionMs + leaderlessMs + claimMs + prepareMs;
        }

        /** Returns why the previous leader handed over, or an empty string if it did not. */
        public String transferReason() {
            String prefix = "handed over: ";
            return cause.startsWith(prefix) ? cause.substring(prefix.length()) : "";
        }
    }

    /**
     * One round of vote requests.
     *
     * @param kind pre-vote, vote or transfer
     * @param beforeMs the time from its start until the end of the election, or until now
     */
    public record VoteRound(
            String candidate,
            @Doc(oneOf = "pre-vote, vote, transfer") String kind,
            long term,
            @Doc("the time until the new leader served") long beforeMs,
            List<Vote> votes) {}

    /**
     * The result of one vote request.
     *
     * @param result granted, refused, withheld or "no response"
     */
    public record Vote(
            String voter,
            @Doc(oneOf = "granted, refused, withheld, no response") String result,
            String reason,
            long beforeMs) {
        public boolean isGranted() {
            return result.equals("granted");
        }

        public boolean isAnswered() {
            return !result.equals("no response");
        }
    }

    /**
     * A member's Raft state.
     *
     * @param role leader, follower, pre-candidate, candidate, learner or leaderless
     * @param lastContactMs the time since it last heard from a leader
     * @param rounds the rounds of the election that it has won, or that is running
     * @param succession only on the PD leader
     */
    public record RaftState(
            String name,
            String memberId,
            String role,
            long term,
            String vote,
            long lastIndex,
            long lastTerm,
            long commitIndex,
            long appliedIndex,
            long snapshotIndex,
            @Nullable Long lastContactMs,
            String raftLeader,
            String pdLeader,
            String release,
            String storage,
            boolean hasRegions,
            long regionCount,
            List<String> unreachableVoters,
            long omittedRounds,
            List<VoteRound> rounds,
            @Nullable Succession succession) {}

    /**
     * The members that could follow the PD leader, best first.
     *
     * @param priority the leader's own priority
     */
    public record Succession(long priority, long nextCheckMs, List<Candidate> candidates) {}

    /**
     * A possible successor.
     *
     * @param obstacle why it is not ready, as words that follow its name; empty if it is ready
     * @param failures how often in a row it has failed as leader
     * @param heldBackMs for how long those failures keep its priority from taking effect
     */
    public record Candidate(
            String name, long priority, String obstacle, long failures, long heldBackMs) {}

    /** One member's own member list, and its connections with each peer. */
    public record Peers(String memberId, boolean hasLeader, List<PeerLink> members) {
        public Optional<PeerLink> peer(String id) {
            return members.stream().filter(peer -> peer.memberId.equals(id)).findFirst();
        }

        /** Returns the responding member's entry, which it lacks while it joins. */
        public Optional<PeerLink> self() {
            return peer(memberId);
        }
    }

    /**
     * An entry of a member's list.
     *
     * @param joining whether it is a learner that will promote itself
     * @param peerUrls as they are stored in the list
     * @param stable whether a membership change can rely on the connection
     * @param announcedPeerUrls the URLs that the peer runs with; empty if it has no connection to
     *     the responding member
     */
    public record PeerLink(
            String memberId,
            String name,
            boolean isLearner,
            @Added boolean joining,
            List<String> peerUrls,
            List<String> clientUrls,
            boolean connected,
            @Added Boolean stable,
            List<String> announcedPeerUrls) {
        /** Returns the name, or the id of a member that has never started. */
        public String label() {
            return name.isEmpty() ? memberId : name;
        }

        public boolean isStoredAs(List<String> urls) {
            return Set.copyOf(peerUrls).equals(Set.copyOf(urls));
        }
    }

    /**
     * The identity of a member and of its data. Ids are unsigned decimals, and 0 if unknown.
     *
     * @param state the member's own word for its state, such as {@code serving}
     * @param peerUrls as they are configured
     * @param storageDamage why the running member has left the cluster
     * @param contested the older cluster that claims the member's address
     */
    public record Identity(
            String name,
            @Added String state,
            String memberId,
            String raftClusterId,
            String clusterId,
            Lineage history,
            List<String> peerUrls,
            List<String> storedPeerUrls,
            List<String> clientUrls,
            @Omitted String storageDamage,
            @Omitted boolean encrypted,
            @Omitted String contested,
            @Nullable RegionLoad loading,
            @Added List<NewVoter> newVoters,
            List<RefusedPeer> refusedPeers,
            @Added List<FailingCalls> failingCalls) {}

    /**
     * A line of Raft logs.
     *
     * @param id 0 until the first leader has begun the lineage
     * @param origin bootstrap, restore, forced or upgrade
     */
    public record Lineage(String id, String predecessor, String origin, Instant started) {}

    /** The progress of a member that loads its stored regions after a start. */
    public record RegionLoad(long regions, boolean servesTimestamps) {}

    /** A voter that a running TiDB does not know yet. */
    public record NewVoter(String memberId, long knownInMs) {}

    /** A peer of another cluster or lineage, whose connections the member has refused. */
    public record RefusedPeer(
            String memberId, List<String> peerUrls, Lineage history, String reason) {
        /** Returns the peer's URLs, or its id if they are unknown. */
        public String label() {
            return peerUrls.isEmpty() ? "member " + memberId : String.join(",", peerUrls);
        }
    }

    /**
     * The calls to another member that keep failing.
     *
     * @param calls what the calls are for, such as "region sync"
     */
    public record FailingCalls(
            String memberId, String name, List<String> calls, long seconds, String error) {}
}
