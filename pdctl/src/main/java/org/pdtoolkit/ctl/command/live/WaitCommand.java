package org.pdtoolkit.ctl.command.live;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.pdtoolkit.api.MemberApi;
import org.pdtoolkit.api.MemberApi.Members;
import org.pdtoolkit.api.RaftApi;
import org.pdtoolkit.api.RaftApi.Peers;
import org.pdtoolkit.ctl.cli.Action;
import org.pdtoolkit.ctl.cli.CommandNode;
import org.pdtoolkit.ctl.cli.CompletionSource;
import org.pdtoolkit.ctl.cli.Invocation;
import org.pdtoolkit.ctl.cli.Poller;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.Endpoint;
import org.pdtoolkit.ctl.client.ExitCode;
import org.pdtoolkit.ctl.client.PdClient;
import org.pdtoolkit.ctl.model.ClusterHealth;
import org.pdtoolkit.ctl.model.MemberStates;
import org.pdtoolkit.ctl.model.PeerLinks;

/** {@code wait}: blocks a script until the cluster reaches a given state. */
public final class WaitCommand {
    private static final Duration DEFAULT_LIMIT = Duration.ofMinutes(5);
    private static final String MEMBERS = "--members";
    private static final String CAUGHT_UP = "--caught-up";

    private WaitCommand() {}

    /**
     * A condition to poll. Returns an empty string if it holds, otherwise the reason why it does
     * not.
     */
    interface Condition {
        String missing(PdClient client);
    }

    public static CommandNode node() {
        CommandNode ready =
                limited(
                                "ready",
                                "Waits until there is a leader and all members are healthy.",
                                WaitCommand::ready,
                                "pdctl wait ready --members 3")
                        .option(
                                MEMBERS,
                                "N",
                                "also wait until the cluster has at least N members",
                                List.of("3", "5"))
                        .flag(CAUGHT_UP, "also wait until each member could take over as leader")
                        .about(
                                "With --caught-up, pdctl connects to each member and checks that it"
                                        + " has applied the log, has loaded the regions, and has"
                                        + " been connected to every voter long enough for a"
                                        + " membership change.");
        CommandNode leader =
                limited(
                                "leader",
                                "Waits until a member is the leader.",
                                WaitCommand::leader,
                                "pdctl wait leader pd2")
                        .argument("NAME", "the member name", CompletionSource.MEMBERS)
                        .about(
                                "Transfers nothing. A higher leader priority takes effect within"
                                        + " about a minute.");
        return CommandNode.group("wait", "Waits until the cluster reaches a given state.")
                .about("Intended for scripts. Exits with 5 on timeout.")
                .with(ready)
                .with(leader)
                .with(RestartWait.node())
                .with(SchedulingWaits.idleNode())
                .with(BalanceWait.node())
                .with(SchedulingWaits.storeNode());
    }

    /** Returns a subcommand that has the {@code --wait} option. */
    static CommandNode limited(String name, String summary, Action action, String example) {
        return Poller.withWait(
                        CommandNode.command(name, summary, action).printsSuccess(),
                        "maximum time to wait, default 5m")
                .example(example);
    }

    private static void ready(Invocation call) {
        String count = call.option(MEMBERS);
        if (count != null && !count.matches("[1-9][0-9]{0,2}")) {
            throw CtlException.usage(
                    "invalid " + MEMBERS + " '" + count + "': expected 1 to 999",
                    "for example: pdctl wait ready --members 3");
        }
        int expected = count == null ? 0 : Integer.parseInt(count);
        await(call, client -> whyNotReady(client, expected, call.flag(CAUGHT_UP)));
    }

    private static void leader(Invocation call) {
        String name = call.argument(0);
        await(call, client -> whyNotLeader(client.members(), name));
    }

    private static String whyNotLeader(Members members, String name) {
        if (!members.names().contains(name)) {
            return "there is no member named '" + name + "'";
        }
        if (members.leader().isEmpty() || !members.leader().equals(members.etcdLeader())) {
            return noLeader(members);
        }
        return members.leader().equals(name) ? "" : "the leader is " + members.leader();
    }

    private static String noLeader(Members members) {
        return members.leader().isEmpty() && !members.etcdLeader().isEmpty()
                ? "there is no leader that serves everything; "
                        + members.etcdLeader()
                        + " may be loading its regions"
                : "there is no leader";
    }

    private static String whyNotReady(PdClient client, int expected, boolean caughtUp) {
        Members members = client.members();
        if (members.leader().isEmpty()) {
            return noLeader(members);
        }
        if (members.names().size() < expected) {
            return members.names().size() + " of " + expected + " members have joined";
        }
        for (RaftApi.PeerLink peer : PeerLinks.of(client).map(Peers::members).orElse(List.of())) {
            if (peer.joining()) {
                return PeerLinks.describeJoin(peer);
            }
        }
        for (MemberStates.Member member : ClusterHealth.read(client).members()) {
            if (!member.healthy()) {
                return member.name().isEmpty()
                        ? "a member was added but has not started; start it, or remove it:"
                                + " pdctl member delete id "
                                + member.id()
                        : member.name() + " is not healthy";
            }
            if (member.identity().isLeaving()) {
                return member.name() + " is " + member.identity().state();
            }
        }
        if (caughtUp) {
            for (MemberApi.Member member : members.members()) {
                String why = whyBehind(client, member);
                if (!why.isEmpty()) {
                    return why;
                }
            }
        }
        return "";
    }

    /** Calls the member's readiness probe, which makes a linearizable read on that member. */
    private static String whyBehind(PdClient client, MemberApi.Member member) {
        try {
            PdClient own = new PdClient(client.connection().withEndpoints(Endpoint.of(member)));
            own.callLocal("check " + member.name(), MemberApi.READY);
            return PeerLinks.of(own).map(Peers::members).orElse(List.of()).stream()
                    .filter(peer -> Boolean.FALSE.equals(peer.stable()) && !peer.isLearner())
                    .map(peer ->
                            member.name()
                                    + " has not been connected to "
                                    + peer.label()
                                    + " for 5 s yet")
                    .findFirst()
                    .orElse("");
        } catch (CtlException e) {
            if (e.exit() == ExitCode.INTERRUPTED || e.exit() == ExitCode.PERMISSION) {
                throw e;
            }
            // An older pd-server has no such probe, and serves no request until it has caught up.
            if (e.isMissingRoute()) {
                return "";
            }
            return e.exit() == ExitCode.CANNOT_CONNECT
                    ? e.getMessage()
                    : member.name() + " has not caught up";
        }
    }

    /** Polls until the condition holds, and prints each new reason why it does not. */
    static void await(Invocation call, Condition condition) {
        long start = System.nanoTime();
        PdClient client = call.failFastClient();
        new Poller(client, Poller.limit(call, DEFAULT_LIMIT), call::note)
                .await(() -> condition.missing(client));
        call.success(Map.of("waited_ms", (System.nanoTime() - start) / 1_000_000));
    }
}
