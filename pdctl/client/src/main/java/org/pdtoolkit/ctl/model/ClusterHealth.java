package org.pdtoolkit.ctl.model;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.pdtoolkit.api.InvalidJsonException;
import org.pdtoolkit.api.MemberApi;
import org.pdtoolkit.api.MemberApi.MemberHealth;
import org.pdtoolkit.ctl.client.Cancellation;
import org.pdtoolkit.ctl.client.Connection;
import org.pdtoolkit.ctl.client.Endpoint;
import org.pdtoolkit.ctl.client.Json;
import org.pdtoolkit.ctl.client.ParallelReads;
import org.pdtoolkit.ctl.client.PdClient;
import org.pdtoolkit.ctl.model.MemberStates.Contact;
import org.pdtoolkit.ctl.model.MemberStates.Member;
import org.pdtoolkit.ctl.model.MemberStates.Role;
import org.pdtoolkit.ctl.model.MemberStates.Status;

/**
 * The assessments of all members. Each member is asked for its own state, so the result does not
 * depend on the order of the addresses. Needs no quorum.
 *
 * @param members sorted by name
 * @param endpoints the addresses that respond: the leader's first, and those without a leader last
 */
public record ClusterHealth(List<Member> members, List<Endpoint> endpoints, PeerLinks links) {
    /**
     * Assesses the members, or falls back to {@link #ofPings} if no address reports a Raft state.
     */
    public static ClusterHealth read(PdClient client) {
        return readIfReported(client.connection()).orElseGet(() -> ofPings(pings(client)));
    }

    /** Reads which members respond to a ping of the PD leader. */
    public static List<MemberHealth> pings(PdClient client) {
        List<MemberHealth> members = client.get("get the member health", MemberApi.HEALTH);
        if (members.isEmpty()) {
            throw Json.invalid(new InvalidJsonException("the list of members is empty"));
        }
        return members;
    }

    /** Returns empty if no address reports a Raft state, as behind a gateway for PD's HTTP API. */
    public static Optional<ClusterHealth> readIfReported(Connection connection) {
        return MemberStates.readIfReported(connection).map(states -> of(connection, states));
    }

    /** Returns the little that PD's health endpoint shows: which members respond to a ping. */
    public static ClusterHealth ofPings(List<MemberHealth> pings) {
        return new ClusterHealth(
                pings.stream()
                        .sorted(Comparator.comparing(MemberHealth::name))
                        .map(ClusterHealth::ofPing)
                        .toList(),
                List.of(),
                new PeerLinks(Map.of()));
    }

    private static Member ofPing(MemberHealth ping) {
        return new Member(
                ping.id(),
                ping.name(),
                ping.clientUrls(),
                "",
                Status.of(ping.health() ? Role.UNKNOWN : Role.UNREACHABLE));
    }

    /** Assesses members whose states are known. Sends further requests where those leave doubt. */
    public static ClusterHealth of(Connection connection, MemberStates states) {
        Connection quick = Discovery.quick(connection);
        PeerLinks links =
                PeerLinks.read(quick, states.hasQuorum() ? states.reachable() : List.of());
        return of(
                states,
                links,
                pinged(quick, states),
                member -> Discovery.readsLinearizably(quick.withEndpoints(member.endpoints())));
    }

    /**
     * Combines the observations.
     *
     * @param pinged the ids of the members that respond to another member
     * @param reads tries a linearizable read on a member whose contact to the leader is in doubt
     */
    static ClusterHealth of(
            MemberStates states, PeerLinks links, Set<String> pinged, Predicate<Member> reads) {
        return new ClusterHealth(
                ParallelReads.map(
                        states.members(),
                        member ->
                                member.with(
                                        member.reachable()
                                                ? ownState(member, states, links, reads)
                                                : indirectState(member, states, links, pinged),
                                        member.lag())),
                states.endpoints(),
                links);
    }

    /** Asks a member which members it reaches, to tell a dead member from a blocked route. */
    private static Set<String> pinged(Connection connection, MemberStates states) {
        if (states.members().stream().allMatch(m -> m.reachable() || m.name().isEmpty())) {
            return Set.of();
        }
        PdClient client =
                new PdClient(
                        states.endpoints().isEmpty()
                                ? connection
                                : connection.withEndpoints(states.endpoints()));
        return Cancellation.orElse(
                        () -> client.getLocal("get the members", MemberApi.HEALTH),
                        List.<MemberHealth>of())
                .stream()
                .filter(MemberHealth::health)
                .map(MemberHealth::id)
                .collect(Collectors.toSet());
    }

    private static Contact ownState(
            Member member, MemberStates states, PeerLinks links, Predicate<Member> reads) {
        if (member.role() == Role.UNKNOWN) {
            return stateless(states);
        }
        if (!states.hasQuorum() || member.role() == Role.LEADERLESS) {
            return Contact.CUT_OFF;
        }
        // A member may still follow a deposed leader, or hear a leader that does not hear it.
        // Both also appear for a moment during a transfer or a restart, so a read decides.
        Status own = member.status();
        boolean outdated =
                states.members().stream()
                        .map(Member::status)
                        .anyMatch(other -> other.namesLeader() && other.term() > own.term());
        String leader = states.raftLeader().map(Member::id).orElse(own.leaderId());
        boolean doubtful =
                outdated
                        || (member.role() == Role.LEARNER && own.leaderId().isEmpty())
                        || (!leader.isEmpty() && links.broken(member.id(), leader));
        return !doubtful || reads.test(member) ? Contact.IN_CONTACT : Contact.CUT_OFF;
    }

    private static Contact indirectState(
            Member member, MemberStates states, PeerLinks links, Set<String> pinged) {
        if (!pinged.contains(member.id())) {
            return Contact.SILENT;
        }
        boolean cutOff =
                states.raftLeader()
                        .filter(leader -> links.broken(leader.id(), member.id()))
                        .isPresent();
        return cutOff ? Contact.CUT_OFF : stateless(states);
    }

    private static Contact stateless(MemberStates states) {
        boolean leaderless =
                !states.hasQuorum()
                        && states.reachable().stream()
                                .anyMatch(member -> member.role() != Role.UNKNOWN);
        return leaderless ? Contact.UNCONFIRMED : Contact.PINGED;
    }

    public Optional<Member> find(String id) {
        return members.stream().filter(member -> member.id().equals(id)).findFirst();
    }

    public List<Member> unhealthy() {
        return members.stream().filter(member -> !member.healthy()).toList();
    }

    public Set<String> unhealthyIds() {
        return unhealthy().stream().map(Member::id).collect(Collectors.toSet());
    }

    /** Returns whether a majority of the voters is healthy. */
    public boolean hasQuorum() {
        return majority(Member::healthy);
    }

    /** Returns whether the member could win an election, as far as its links are known. */
    public boolean reachesQuorum(Member member) {
        return majority(voter -> !links.broken(member.id(), voter.id()));
    }

    /** Returns whether enough voters run to elect a leader. */
    public boolean majorityResponds() {
        return majority(Member::responds);
    }

    private boolean majority(Predicate<Member> test) {
        List<Member> voters = members.stream().filter(m -> !m.learner()).toList();
        return 2 * voters.stream().filter(test).count() > voters.size();
    }
}
