package org.pdtoolkit.ctl.command.member;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.pdtoolkit.api.MemberApi.MemberHealth;
import org.pdtoolkit.api.RaftApi.Peers;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.GrpcCall;
import org.pdtoolkit.ctl.client.PdClient;
import org.pdtoolkit.ctl.client.ProtoMessage;
import org.pdtoolkit.ctl.model.ClusterHealth;
import org.pdtoolkit.ctl.model.MemberReport.Listed;

/**
 * The Raft membership, which unlike PD's member list distinguishes learners from voters. Also
 * predicts etcd's strict reconfiguration check for {@code --dry-run}.
 *
 * @param members the members, sorted by name
 */
record Membership(List<Listed> members) {
    static final String SERVICE = "etcdserverpb.Cluster/";

    /**
     * Reads the membership from the client's endpoints.
     *
     * @param linearizable whether the list must be current, which needs a quorum
     */
    static Membership read(PdClient client, boolean linearizable) {
        ProtoMessage list =
                new GrpcCall(client.connection())
                        .askAny(
                                "get the members",
                                SERVICE + "MemberList",
                                new ProtoMessage().with(1, linearizable ? 1 : 0));
        return new Membership(
                list.messages(2).stream()
                        .map(Listed::of)
                        .sorted(Comparator.comparing(Listed::name))
                        .toList());
    }

    /** Returns one member's own list, which may be out of date. */
    static Membership of(Peers view) {
        return new Membership(
                view.members().stream()
                        .map(peer ->
                                new Listed(
                                        peer.memberId(),
                                        peer.name(),
                                        peer.peerUrls().stream().sorted().toList(),
                                        peer.clientUrls().stream().sorted().toList(),
                                        peer.isLearner()))
                        .sorted(Comparator.comparing(Listed::name))
                        .toList());
    }

    /** Returns the ids of the members that PD reports as not responding. */
    static Set<String> unhealthyIds(PdClient client) {
        return ClusterHealth.pings(client).stream()
                .filter(member -> !member.health())
                .map(MemberHealth::id)
                .collect(Collectors.toSet());
    }

    Optional<Listed> find(Predicate<Listed> test) {
        return members.stream().filter(test).findFirst();
    }

    List<Listed> voters() {
        return members.stream().filter(member -> !member.learner()).toList();
    }

    /** Throws if the server would reject a new member. The second member is always accepted. */
    void checkAddition(Set<String> unhealthy) {
        List<Listed> voters = voters();
        if (voters.size() > 1) {
            requireQuorum("addition", voters, voters.size() + 1, unhealthy);
        }
    }

    /** Throws if the server would reject the removal of the member with this id. */
    void checkRemoval(String id, Set<String> unhealthy) {
        List<Listed> rest = new ArrayList<>(voters());
        if (!rest.removeIf(member -> member.id().equals(id))) {
            return;
        }
        if (rest.isEmpty()) {
            throw CtlException.refused(
                    "PD would refuse the removal: this is the only voting member",
                    "add another member first with 'pdctl member add'");
        }
        requireQuorum("removal", rest, rest.size(), unhealthy);
    }

    /** Throws if the others have no quorum while the member is not reachable at its new URLs. */
    void checkUpdate(Listed moving, Set<String> unhealthy) {
        List<Listed> voters = voters();
        long others =
                voters.stream()
                        .filter(voter -> !voter.equals(moving) && !unhealthy.contains(voter.id()))
                        .count();
        if (!moving.learner() && voters.size() > 1 && 2 * others <= voters.size()) {
            throw CtlException.refused(
                    ("the update would cost the quorum: %s does not run at the new URLs, and only"
                                    + " %d of %d voters would be healthy")
                            .formatted(moving.label(), others, voters.size()),
                    "restart the member at its new address first, then run 'pdctl member update"
                            + " --all' with all client URLs in -u");
        }
    }

    private static void requireQuorum(
            String change, List<Listed> voters, int size, Set<String> unhealthy) {
        List<String> down =
                voters.stream()
                        .filter(member -> unhealthy.contains(member.id()))
                        .map(Listed::label)
                        .toList();
        int healthy = voters.size() - down.size();
        int quorum = size / 2 + 1;
        if (healthy < quorum) {
            throw CtlException.refused(
                    "PD would refuse the "
                            + change
                            + ": a quorum of "
                            + size
                            + " voters is "
                            + quorum
                            + ", but only "
                            + healthy
                            + " would be healthy; not healthy: "
                            + String.join(", ", down),
                    "start the unhealthy members, or remove them first with 'pdctl member delete'");
        }
    }
}
