package org.pdtoolkit.ctl.model;

import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import org.pdtoolkit.ctl.client.Cancellation;
import org.pdtoolkit.ctl.client.Connection;
import org.pdtoolkit.ctl.client.Json;
import org.pdtoolkit.ctl.client.ParallelReads;
import org.pdtoolkit.ctl.client.PdClient;

/**
 * What one member reports about its own Raft state. pd-server reports only what etcd's status has,
 * and its other fields are {@code null} or empty.
 *
 * @param role leader, follower, pre-candidate, candidate, learner, leaderless or unreachable
 * @param contactMillis the time since it last heard from a leader
 * @param rounds the rounds of the election that it has won, or that is running
 * @param succession {@code null} except on the PD leader
 * @param problem why the member could not be read; otherwise empty
 */
public record MemberRaft(
        String name,
        String role,
        Long term,
        String vote,
        String raftLeader,
        String pdLeader,
        Long lastIndex,
        Long commitIndex,
        Long appliedIndex,
        Long snapshotIndex,
        Long contactMillis,
        String storage,
        Boolean hasRegions,
        Long regionCount,
        String release,
        List<String> unreachableVoters,
        List<ElectionRecord.Round> rounds,
        Succession succession,
        String problem) {
    public static final String PATH = "/pd/api/v1/admin/raft";

    /**
     * The members that could follow the PD leader.
     *
     * @param priority the leader's own priority
     * @param candidates best first
     */
    public record Succession(long priority, long nextCheckMillis, List<Candidate> candidates) {}

    /**
     * A possible successor.
     *
     * @param obstacle why it is not ready, as words that follow its name; empty if it is ready
     * @param failures how often in a row it has failed as leader
     * @param heldBackMillis for how long those failures keep its priority from taking effect
     */
    public record Candidate(
            String name, long priority, String obstacle, long failures, long heldBackMillis) {}

    /** Reads all members in parallel, and sorts them by name. Needs no quorum. */
    public static List<MemberRaft> readAll(Connection connection, MemberStates states) {
        return ParallelReads.map(states.members(), member -> read(connection, states, member))
                .stream()
                .sorted(Comparator.comparing(MemberRaft::name))
                .toList();
    }

    /** Reads one member, and falls back on the status that {@code states} already has. */
    public static MemberRaft read(
            Connection connection, MemberStates states, MemberStates.Member member) {
        MemberRaft known = ofStatus(states, member);
        return member.reachable()
                ? Cancellation.orElse(
                        () -> read(new PdClient(connection.withEndpoints(member.endpoints()))),
                        known)
                : known;
    }

    /** Reads the member at the client's address. */
    public static MemberRaft read(PdClient client) {
        Object json = Json.parse(client.getLocal("get the Raft state", PATH).body());
        return new MemberRaft(
                Json.text(json, "name"),
                Json.text(json, "role"),
                number(json, "term"),
                Json.text(json, "vote"),
                Json.text(json, "raft_leader"),
                Json.text(json, "pd_leader"),
                number(json, "last_index"),
                number(json, "commit_index"),
                number(json, "applied_index"),
                number(json, "snapshot_index"),
                number(json, "last_contact_ms"),
                Json.text(json, "storage"),
                Fields.flagOrFalse(json, "has_regions"),
                number(json, "region_count"),
                Json.text(json, "release"),
                MemberIdentity.strings(json, "unreachable_voters"),
                ElectionRecord.Round.parseAll(json),
                succession(Json.field(json, "succession")),
                "");
    }

    private static Long number(Object json, String field) {
        return Json.field(json, field) == null ? null : Fields.unsignedOrZero(json, field);
    }

    private static Succession succession(Object json) {
        return json == null
                ? null
                : new Succession(
                        (long) Fields.decimalOr(json, "priority", 0),
                        Fields.unsignedOrZero(json, "next_check_ms"),
                        Fields.listOrEmpty(json, "candidates").stream()
                                .map(MemberRaft::candidate)
                                .toList());
    }

    private static Candidate candidate(Object json) {
        return new Candidate(
                Json.text(json, "name"),
                (long) Fields.decimalOr(json, "priority", 0),
                Json.text(json, "obstacle"),
                Fields.unsignedOrZero(json, "failures"),
                Fields.unsignedOrZero(json, "held_back_ms"));
    }

    private static MemberRaft ofStatus(MemberStates states, MemberStates.Member member) {
        MemberStates.Status status = member.status();
        boolean known = member.reachable() && status.role() != MemberStates.Role.UNKNOWN;
        String leader =
                states.members().stream()
                        .filter(other -> other.id().equals(status.leaderId()))
                        .map(MemberStates.Member::label)
                        .findFirst()
                        .orElse("");
        return new MemberRaft(
                member.label(),
                status.role().name().toLowerCase(Locale.ROOT),
                known ? status.term() : null,
                null,
                leader,
                null,
                null,
                known ? status.commitIndex() : null,
                known ? status.appliedIndex() : null,
                null,
                null,
                null,
                null,
                null,
                "",
                List.of(),
                List.of(),
                null,
                known || member.failure() == null ? "" : member.failure().getMessage());
    }

    /** Returns whether the member reported more than etcd's status. */
    public boolean isDetailed() {
        return storage != null;
    }
}
