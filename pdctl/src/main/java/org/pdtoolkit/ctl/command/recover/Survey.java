package org.pdtoolkit.ctl.command.recover;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;
import org.pdtoolkit.ctl.cli.ShellCommands;
import org.pdtoolkit.ctl.client.Cancellation;
import org.pdtoolkit.ctl.client.Connection;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.ExitCode;
import org.pdtoolkit.ctl.client.Json;
import org.pdtoolkit.ctl.client.JsonNumbers;
import org.pdtoolkit.ctl.client.MemberStates;
import org.pdtoolkit.ctl.client.MemberStates.Role;
import org.pdtoolkit.ctl.client.Metrics;
import org.pdtoolkit.ctl.client.ParallelReads;
import org.pdtoolkit.ctl.client.PdClient;

/**
 * The members, as reported by those that respond and by the inspected directories of the others.
 *
 * @param failure why no endpoint returned the member list; empty if one did
 */
record Survey(List<Node> nodes, String failure) {
    private static final String RAFT_STATE = "pd_server_etcd_state";

    static Survey read(Connection connection, Collection<Object> inspected) {
        List<MemberStates.Member> members;
        String failure = "";
        try {
            members = MemberStates.read(connection).members();
        } catch (CtlException e) {
            Cancellation.check();
            if (e.exit() != ExitCode.CANNOT_CONNECT && e.exit() != ExitCode.UNKNOWN_OUTCOME) {
                throw e;
            }
            failure = e.getMessage() + (e.hint().isEmpty() ? "" : " (" + e.hint() + ")");
            members =
                    inspected.stream()
                            .max(
                                    Comparator.comparingLong(
                                            tree ->
                                                    JsonNumbers.unsigned(
                                                            Json.field(tree, "applied"), "index")))
                            .map(Survey::storedMembers)
                            .orElse(List.of());
        }
        for (Object tree : inspected) {
            if (members.stream().noneMatch(member -> member.id().equals(idOf(tree)))) {
                throw CtlException.usage(
                        "the inspected directory "
                                + Json.text(tree, "directory")
                                + " belongs to member "
                                + idOf(tree)
                                + ", which is not in this cluster",
                        "pass only directories of current members to --inspected");
            }
        }
        return new Survey(
                ParallelReads.map(members, member -> node(member, connection, inspected)), failure);
    }

    private static String idOf(Object inspection) {
        return Json.text(Json.field(inspection, "identity"), "member_id");
    }

    private static List<MemberStates.Member> storedMembers(Object inspection) {
        List<MemberStates.Member> members = new ArrayList<>();
        for (Object item : Json.list(inspection, "members")) {
            members.add(
                    new MemberStates.Member(
                            Json.text(item, "member_id"),
                            Json.text(item, "name"),
                            Json.list(item, "peer_urls").stream().map(String::valueOf).toList(),
                            Json.list(item, "client_urls").stream().map(String::valueOf).toList(),
                            Json.text(item, "role").equals("learner"),
                            new MemberStates.Status(Role.UNREACHABLE, "", 0, 0, 0, null),
                            null,
                            null));
        }
        members.sort(Comparator.comparing(MemberStates.Member::label));
        return members;
    }

    private static Node node(
            MemberStates.Member member, Connection connection, Collection<Object> inspected) {
        Node.Log log =
                member.reachable()
                        ? liveLog(member, connection)
                        : inspected.stream()
                                .filter(tree -> idOf(tree).equals(member.id()))
                                .findFirst()
                                .map(Survey::storedLog)
                                .orElse(null);
        String clientUrl = member.clientUrls().isEmpty() ? "" : member.clientUrls().get(0);
        // Prefer the peer URL, because a client URL may be a load balancer's.
        String url = member.peerUrls().isEmpty() ? clientUrl : member.peerUrls().get(0);
        return new Node(
                member.label(),
                ShellCommands.host(url),
                clientUrl,
                member.learner(),
                member.role(),
                log,
                member.reachable() || member.failure() == null
                        ? ""
                        : member.failure().getMessage());
    }

    private static Node.Log liveLog(MemberStates.Member member, Connection connection) {
        long commit = member.status().commitIndex();
        try {
            Metrics metrics =
                    Metrics.read(new PdClient(connection.withEndpoints(member.endpoints())));
            return new Node.Log(
                    (long) Math.max(0, metrics.sum(RAFT_STATE, "\"lastLogTerm\"")),
                    (long) Math.max(0, metrics.sum(RAFT_STATE, "\"lastLogIndex\"")),
                    commit);
        } catch (CtlException e) {
            Cancellation.check();
            return new Node.Log(0, 0, commit);
        }
    }

    private static Node.Log storedLog(Object inspection) {
        Object log = Json.field(inspection, "log");
        // A log without entries ends at its base.
        return new Node.Log(
                Math.max(
                        JsonNumbers.unsigned(log, "last_term"),
                        JsonNumbers.unsigned(log, "base_term")),
                JsonNumbers.unsigned(log, "last_index"),
                JsonNumbers.unsigned(Json.field(inspection, "hard_state"), "commit"));
    }

    List<Node> voters() {
        return nodes.stream().filter(node -> !node.learner()).toList();
    }

    List<Node> reachable() {
        return nodes.stream().filter(Node::reachable).toList();
    }

    List<Node> unreachable() {
        return nodes.stream().filter(node -> !node.reachable()).toList();
    }

    int quorum() {
        return voters().size() / 2 + 1;
    }

    long reachableVoters() {
        return voters().stream().filter(Node::reachable).count();
    }

    /** Returns whether a voter leads or follows a leader, which pdctl may be unable to reach. */
    boolean knowsLeader() {
        return nodes.stream()
                .anyMatch(node -> node.role() == Role.LEADER || node.role() == Role.FOLLOWER);
    }

    static String names(List<Node> nodes) {
        return nodes.stream().map(Node::name).collect(Collectors.joining(", "));
    }
}
