package org.pdtoolkit.ctl.command.doctor;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.pdtoolkit.api.MemberApi;
import org.pdtoolkit.api.MemberApi.Members;
import org.pdtoolkit.api.RaftApi;
import org.pdtoolkit.ctl.cli.CheckReport;
import org.pdtoolkit.ctl.cli.CheckReport.Verdict;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.Reason;
import org.pdtoolkit.ctl.client.TransportFailure;
import org.pdtoolkit.ctl.model.ClusterHealth;
import org.pdtoolkit.ctl.model.HistoryGroup;
import org.pdtoolkit.ctl.model.MemberIdentity;
import org.pdtoolkit.ctl.model.MemberStates;
import org.pdtoolkit.ctl.model.MemberStates.Member;
import org.pdtoolkit.ctl.model.ServerProgram;
import org.pdtoolkit.ctl.text.Words;

/** Checks which members respond, whether they form a quorum, and their roles and versions. */
final class MembershipChecks {
    private static final int FAILURES_REPORTED = 2;
    private static final String HISTORIES = "histories";
    private static final String PORTS = "ports";
    private static final String QUORUM = "quorum";
    private static final String MEMBERS = "members";
    private static final String CHECK_PEER_URLS =
            "check that the members can reach each other's peer URLs, and read their logs";

    static final String DAMAGE_FIRST = "follow the step of the check data-dir";

    private final ClusterView cluster;
    private final MemberStates states;
    private final Commands commands;
    private final CheckReport report;

    private final ClusterHealth health;

    MembershipChecks(ClusterView cluster, Commands commands, CheckReport report) {
        this.cluster = cluster;
        this.commands = commands;
        this.report = report;
        states = cluster.states();
        health = cluster.health();
    }

    void run() {
        report.attempt(HISTORIES, this::histories);
        report.attempt(PORTS, this::ports);
        report.attempt(QUORUM, this::quorum);
        report.attempt(MEMBERS, this::roles);
        report.attempt(MEMBERS, this::replication);
        if (cluster.hasLeader()) {
            report.attempt("priorities", this::priorities);
            report.attempt("versions", this::versions);
        } else {
            report.blockedBy(QUORUM, List.of("priorities", "versions"));
        }
    }

    private void histories() {
        for (HistoryGroup other : states.foreign()) {
            String service = other.hasQuorum() ? "serving" : "no quorum";
            report.failed(
                    HISTORIES,
                    "members of another cluster respond (%s, %s): %s"
                            .formatted(
                                    other.label(),
                                    other.isContested() ? "refusing clients" : service,
                                    other.found()),
                    "do not repair or wipe a member; let recover compare the histories",
                    commands.pdctl("recover"));
        }
        for (Member member : states.members()) {
            if (member.identity().isContested()) {
                report.failed(
                        HISTORIES,
                        member.name() + " refuses clients, because an older cluster calls it",
                        "pass the client URLs of the old members to recover as well; the log of "
                                + member.name()
                                + " names the caller",
                        commands.pdctl("recover"));
            }
        }
        for (String refusal : states.refusals()) {
            report.warning(
                    HISTORIES,
                    refusal,
                    "if that peer still runs, pass its client URL to recover with the others",
                    commands.pdctl("recover"));
        }
    }

    private void ports() {
        for (Member member : states.members()) {
            if (member.respondsElsewhere()) {
                report.failed(
                        PORTS,
                        "%s responds at %s, but not at its stored client URL: %s"
                                .formatted(
                                        member.name(),
                                        member.address(),
                                        member.failure().getMessage()),
                        "if the member has moved, let recover check its URLs; otherwise check the"
                                + " network and the TLS settings in between",
                        commands.pdctl("recover"));
            }
        }
        List<Member> silent =
                states.members().stream()
                        .filter(member -> !member.reachable() && !member.name().isEmpty())
                        .toList();

        for (Member member : silent) {
            CtlException failure = member.failure();
            String finding = "no response from " + member.name() + ": " + failure.getMessage();
            if (states.onlyCopyOf(member).isPresent()) {
                report.failed(PORTS, finding, DAMAGE_FIRST);
            } else if (isUp(member)) {
                report.failed(
                        PORTS,
                        finding,
                        member.name()
                                + " is running, but this machine cannot use its client URL;"
                                + " check the network and the TLS settings in between");
            } else if (failure.transport()
                            .filter(one -> one.kind() == TransportFailure.Kind.TLS)
                            .isPresent()
                    || failure.is(Reason.OTHER_MEMBER)) {
                report.failed(PORTS, finding, failure.hint());
            } else {
                boolean unit = cluster.runs(ServerProgram.PD_NODE);
                String program = cluster.runs(ServerProgram.PD_SERVER) ? "pd-server " : "";
                report.add(
                        PORTS,
                        Verdict.FAILED,
                        finding,
                        "start "
                                + program
                                + member.name()
                                + (unit ? "" : " with the tool that deployed it")
                                + "; if it exits again, its log says why",
                        unit
                                ? Commands.onHost(member, "sudo systemctl restart pd-node@NAME")
                                : List.of());
            }
        }
        report.okIfSilent(
                PORTS,
                "all " + states.reachable().size() + " members respond at their client URLs");
    }

    private Member assessment(Member member) {
        return health.find(member.id()).orElseThrow();
    }

    private boolean isUp(Member member) {
        return assessment(member).responds();
    }

    private void quorum() {
        List<Member> voters = states.voters();
        List<Member> down = voters.stream().filter(member -> !isUp(member)).toList();
        // A leader that has just lost its quorum still responds to requests.
        if (!cluster.hasLeader() || !(states.hasQuorum() || health.hasQuorum())) {
            noLeader(voters.size(), down);
            return;
        }
        List<Member> cutOff =
                voters.stream()
                        .filter(member -> isUp(member) && !assessment(member).healthy())
                        .toList();
        int healthy = voters.size() - down.size() - cutOff.size();
        String counted = healthy + " of " + voters.size() + " members are healthy";
        if (healthy == voters.size()) {
            report.ok(QUORUM, counted + ", " + cluster.members().leader() + " is the leader");
            return;
        }
        int spare = healthy - (voters.size() / 2 + 1);
        List<String> steps = new ArrayList<>();
        if (!down.isEmpty()) {
            counted += "; down: " + MemberStates.names(down);
            steps.add("start " + MemberStates.names(down));
        }
        if (!cutOff.isEmpty()) {
            counted += "; running without contact to the leader: " + MemberStates.names(cutOff);
            steps.add(states.damaged().isEmpty() ? CHECK_PEER_URLS : DAMAGE_FIRST);
        }
        steps.add(
                spare <= 0
                        ? "one more failure stops the cluster"
                        : "the cluster tolerates only " + Words.count(spare, "more failure"));
        report.warning(QUORUM, counted, String.join("; ", steps));
    }

    private void noLeader(int voters, List<Member> down) {
        String counted = voters - down.size() + " of " + voters + " members are up";
        if (2 * (voters - down.size()) <= voters) {
            report.failed(
                    QUORUM,
                    counted + ", which is not a majority; PD serves no timestamps",
                    "start "
                            + MemberStates.names(down)
                            + ". If they are lost for good, let recover lead you through"
                            + " rebuilding the cluster",
                    commands.pdctl("recover"));
        } else if (states.raftLeader().isPresent() && states.leaderLoad().isPresent()) {
            report.failed(
                    QUORUM,
                    counted
                            + "; the leader "
                            + states.raftLeader().get().name()
                            + " "
                            + states.leaderLoad().get().text(),
                    MemberIdentity.RegionLoad.ADVICE);
        } else if (states.raftLeader().isPresent()) {
            report.failed(
                    QUORUM,
                    counted
                            + " and "
                            + states.raftLeader().get().name()
                            + " is the Raft leader, but no PD leader serves"
                            + (cluster.leaderFailure().isEmpty()
                                    ? ""
                                    : ": " + cluster.leaderFailure()),
                    "resolve any alarm or full disk reported here; otherwise read the log of "
                            + states.raftLeader().get().name());
        } else {
            report.failed(
                    QUORUM,
                    counted + ", but they elect no leader",
                    states.damaged().isEmpty() ? CHECK_PEER_URLS : DAMAGE_FIRST);
        }
    }

    private void roles() {
        for (Member member : states.members()) {
            if (member.name().isEmpty()) {
                String at =
                        member.peerUrls().isEmpty()
                                ? ""
                                : " at " + String.join(",", member.peerUrls());
                report.warning(
                        MEMBERS,
                        "member "
                                + member.id()
                                + at
                                + " was added but never started"
                                + (member.learner()
                                        ? "; this is probably a failed join, and it does not count"
                                                + " toward the quorum"
                                        : "; it counts toward the quorum"),
                        "start it, or remove it",
                        commands.pdctl("member delete id", member.id()));
            } else if (member.learner() && !isUp(member)) {
                report.warning(
                        MEMBERS,
                        member.name()
                                + " is a learner that does not respond; this is probably a failed"
                                + " join, and it does not count toward the quorum",
                        "start it again, or remove it",
                        commands.pdctl("member delete id", member.id()));
            } else if (member.learner()) {
                report.warning(
                        MEMBERS,
                        member.name()
                                + " is a learner: it does not vote and cannot become the leader",
                        "promote it, unless it is meant to stay a learner",
                        commands.pdctl("member promote", member.name()));
            }
        }
    }

    /** Reports the problems of running members that {@link #quorum} does not count. */
    private void replication() {
        for (Member member : health.members()) {
            if (member.healthy() && member.isBehind()) {
                report.warning(
                        MEMBERS,
                        member.label() + " is " + member.problem(),
                        "unless it has just started, check its disk and its network");
            } else if (member.learner() && member.responds() && !member.healthy()) {
                report.warning(MEMBERS, member.label() + ": " + member.problem(), CHECK_PEER_URLS);
            }
        }
    }

    private void priorities() {
        Members members = cluster.members();
        Set<String> explained = waitingMembers();
        states.voters().stream()
                .filter(member -> assessment(member).healthy())
                .filter(member -> !explained.contains(member.name()))
                .filter(member ->
                        members.priorityOf(member.name()) > members.priorityOf(members.leader()))
                .max(Comparator.comparingLong(member -> members.priorityOf(member.name())))
                .ifPresent(member ->
                        report.warning(
                                "priorities",
                                member.name()
                                        + " has a higher leader priority, but "
                                        + members.leader()
                                        + " is the leader",
                                "PD transfers the leadership within a minute; to"
                                        + " do it now, or to see why it fails",
                                commands.pdctl("member leader transfer", member.name())));
    }

    /** Reports the preferred members that the leader does not hand over to, and returns them. */
    private Set<String> waitingMembers() {
        RaftApi.Succession succession =
                states.raftLeader()
                        .map(leader -> leader.withRaft(cluster.connection()).raft())
                        .map(RaftApi.RaftState::succession)
                        .orElse(null);
        Set<String> waiting = new HashSet<>();
        if (succession == null) {
            return waiting;
        }
        for (RaftApi.Candidate one : succession.candidates()) {
            if (one.priority() > succession.priority() && one.failures() >= FAILURES_REPORTED) {
                waiting.add(one.name());
                report.warning(
                        "priorities",
                        "%s is preferred, but has failed as leader %d times in a row"
                                .formatted(one.name(), one.failures()),
                        "it waits longer after each failure; find the cause in its log, or lower"
                                + " its priority",
                        commands.pdctl("member history"),
                        commands.pdctl("member leader_priority", one.name(), "0"));
            }
        }
        return waiting;
    }

    private void versions() {
        Set<String> versions = new TreeSet<>();
        for (MemberApi.Member member : cluster.members().members()) {
            if (!member.name().isEmpty() && !member.binaryVersion().isEmpty()) {
                versions.add(member.binaryVersion());
            }
        }
        if (versions.size() > 1) {
            report.warning(
                    "versions",
                    "the members run different versions: " + String.join(" and ", versions),
                    "finish the upgrade so that all members run the same version");
        } else if (!versions.isEmpty()) {
            report.ok("versions", "all members run " + String.join("", versions));
        }
    }
}
