package org.pdtoolkit.ctl.command.member;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.pdtoolkit.api.MemberApi;
import org.pdtoolkit.api.MemberApi.Members;
import org.pdtoolkit.api.Route;
import org.pdtoolkit.ctl.cli.ClosestMatch;
import org.pdtoolkit.ctl.cli.CommandNode;
import org.pdtoolkit.ctl.cli.CompletionSource;
import org.pdtoolkit.ctl.cli.Invocation;
import org.pdtoolkit.ctl.cli.Poller;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.ExitCode;
import org.pdtoolkit.ctl.client.PdClient;
import org.pdtoolkit.ctl.client.Reason;
import org.pdtoolkit.ctl.client.WriteWatch;
import org.pdtoolkit.units.GoDuration;

/**
 * {@code member leader transfer} and {@code resign}. PD responds before the leader changes, so
 * these commands poll until the change is visible.
 */
final class LeaderTransfer {
    private static final Duration DEFAULT_WAIT = Duration.ofSeconds(30);
    static final String LISTS_MEMBERS = "'pdctl member' lists the members";
    private static final long POLL_MILLIS = 50;

    private LeaderTransfer() {}

    static CommandNode transferNode() {
        return waiting(
                CommandNode.command(
                                "transfer",
                                "Transfers the leadership and waits for the new leader.",
                                LeaderTransfer::transfer)
                        .argument("NAME", "the member to become leader", CompletionSource.MEMBERS)
                        .about(
                                "pd-node first waits until the member has the leader's log and"
                                        + " regions, while the leader keeps serving.")
                        .example("pdctl member leader transfer pd2"));
    }

    static CommandNode resignNode() {
        return waiting(
                CommandNode.command(
                                "resign",
                                "Makes the leader step down and waits for a new one.",
                                LeaderTransfer::resign)
                        .about(
                                "pd-node chooses the highest leader priority among the members"
                                        + " that are ready; 'explain leader' names it.")
                        .example("pdctl member leader resign"));
    }

    private static CommandNode waiting(CommandNode node) {
        return node.option("--wait", "DURATION", "how long to wait for the new leader, default 30s")
                .flag("--no-wait", "return as soon as PD accepts the request");
    }

    private static void transfer(Invocation call) {
        long wait = waitNanos(call);
        String name = call.argument(0);
        PdClient client = call.client();
        Members before = client.members();
        if (!before.names().contains(name)) {
            throw unknownMember(name, before);
        }
        if (before.leader().equals(name) && before.etcdLeader().equals(name)) {
            WriteWatch.alreadyDone();
            call.note(name + " is already the leader");
            call.success(Map.of("leader", name));
            return;
        }
        if (call.isDryRun()) {
            MemberConditions.read(client).checkTransfer(requireMember(call, name));
        }
        long start = System.nanoTime();
        post(call, "transfer the leadership to " + name, MemberApi.TRANSFER.at(name), name, before);
        if (wait == 0) {
            call.success(Map.of());
            return;
        }
        awaitLeader(client.withoutWaiting(), "the transfer to " + name, name, "", wait);
        report(call, before, name, start, Map.of("leader", name));
    }

    private static void resign(Invocation call) {
        long wait = waitNanos(call);
        PdClient client = call.client();
        Members before = client.members();
        long start = System.nanoTime();
        post(call, "make the leader resign", MemberApi.RESIGN, "", before);
        if (before.members().size() == 1) {
            call.note(before.leader() + " is the only member, so it remains the leader");
            call.success(Map.of("leader", before.leader()));
            return;
        }
        if (wait == 0) {
            call.success(Map.of());
            return;
        }
        String leader =
                awaitLeader(client.withoutWaiting(), "the resignation", "", before.leader(), wait);

        Map<String, Object> details = new LinkedHashMap<>();
        details.put("leader", leader);
        details.put("previous_leader", before.leader());
        report(call, before, leader, start, details);
    }

    /**
     * Sends the request, which pd-node holds until the successor is ready. Repeats a request that
     * it has given up, while {@code --wait} leaves time for that.
     */
    private static void post(
            Invocation call, String what, Route<?> route, String target, Members members) {
        long end = System.nanoTime() + waitNanos(call);
        TransferProgress progress = new TransferProgress(call, members, target);
        try (progress) {
            while (true) {
                try {
                    call.client(DEFAULT_WAIT).call(what, route);
                    return;
                } catch (CtlException e) {
                    if (!e.is(Reason.SUCCESSOR_NOT_READY)
                            || end - System.nanoTime() < DEFAULT_WAIT.toNanos() / 2) {
                        throw e;
                    }
                }
            }
        }
    }

    private static void report(
            Invocation call,
            Members before,
            String leader,
            long startNanos,
            Map<String, ?> details) {
        long millis = Math.max(1, Duration.ofNanos(System.nanoTime() - startNanos).toMillis());
        String took = GoDuration.formatNanos(Duration.ofMillis(millis).toNanos());
        String from = before.leader().isEmpty() ? "" : " from " + before.leader();
        call.success(
                details, () -> leader + " leads now; the transfer" + from + " took " + took + ".");
        if (!call.isForPeople()) {
            warnOfPriority(call, before, leader);
        } else if (before.members().stream()
                .anyMatch(other -> other.leaderPriority() > before.priorityOf(leader))) {
            call.note(LeaderForecast.read(call.client()));
        }
    }

    /** Returns how long to wait for the new leader, or 0 for {@code --no-wait}. */
    private static long waitNanos(Invocation call) {
        String text = call.option("--wait");
        if (call.flag("--no-wait")) {
            if (text != null) {
                throw CtlException.usage(
                        "--wait cannot be combined with --no-wait", "pass only one of them");
            }
            return 0;
        }
        return Poller.limit(call, DEFAULT_WAIT).toNanos();
    }

    /**
     * Polls until the member {@code wanted} is the leader. If {@code wanted} is empty, polls until
     * any member other than {@code unwanted} is the leader. Requests may fail during a leader
     * change, so errors are ignored until the timeout.
     */
    private static String awaitLeader(
            PdClient client, String action, String wanted, String unwanted, long waitNanos) {
        long end = System.nanoTime() + waitNanos;
        String seen = "";
        CtlException failure = null;
        do {
            try {
                Members now = client.members();
                seen = now.leader();
                failure = null;
                boolean settled = !seen.isEmpty() && seen.equals(now.etcdLeader());
                if (settled && (wanted.isEmpty() ? !seen.equals(unwanted) : seen.equals(wanted))) {
                    return seen;
                }
            } catch (CtlException e) {
                if (e.exit() == ExitCode.INTERRUPTED) {
                    throw e;
                }
                failure = e;
            }
            client.pause(POLL_MILLIS);
        } while (System.nanoTime() - end < 0);
        String state =
                failure != null
                        ? failure.getMessage()
                        : seen.isEmpty() ? "there is no leader" : "the leader is " + seen;
        throw new CtlException(
                ExitCode.UNKNOWN_OUTCOME,
                "PD accepted the request, but "
                        + action
                        + " did not complete within "
                        + GoDuration.formatNanos(waitNanos)
                        + ": "
                        + state,
                "the leader change may still complete; check with 'pdctl member', or raise --wait");
    }

    private static void warnOfPriority(Invocation call, Members members, String leader) {
        long priority = members.priorityOf(leader);
        for (MemberApi.Member other : members.members()) {
            if (other.leaderPriority() > priority) {
                call.note(
                        other.name()
                                + " has a higher leader priority ("
                                + other.leaderPriority()
                                + ") than "
                                + leader
                                + " ("
                                + priority
                                + "): PD will move the leadership to the higher-priority member");
                return;
            }
        }
    }

    /** Returns the member with this name, or throws an error that lists the valid names. */
    static MemberApi.Member requireMember(Invocation call, String name) {
        Members members = call.client().members();
        return members.members().stream()
                .filter(member -> !name.isEmpty() && member.name().equals(name))
                .findFirst()
                .orElseThrow(() -> unknownMember(name, members));
    }

    /** Fetches the member list and returns an "unknown member" error that lists the valid names. */
    static CtlException unknownMember(Invocation call, String name) {
        return unknownMember(name, call.client().members());
    }

    static CtlException unknownMember(String name, Members members) {
        String nearest = ClosestMatch.to(name, members.names().stream().sorted().toList());
        return unknownMember(
                name, members, nearest.isEmpty() ? LISTS_MEMBERS : "did you mean " + nearest + "?");
    }

    static CtlException unknownMember(String name, Members members, String hint) {
        List<String> names = members.names().stream().sorted().toList();
        return CtlException.notFound(
                "there is no member named '"
                        + name
                        + "'; the members are "
                        + String.join(", ", names),
                hint);
    }
}
