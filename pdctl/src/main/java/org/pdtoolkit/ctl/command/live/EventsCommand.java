package org.pdtoolkit.ctl.command.live;

import java.util.List;
import org.pdtoolkit.ctl.cli.CommandNode;
import org.pdtoolkit.ctl.cli.Invocation;
import org.pdtoolkit.ctl.cli.OperatorText;
import org.pdtoolkit.ctl.client.ClusterState;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.ExitCode;
import org.pdtoolkit.ctl.client.Members;
import org.pdtoolkit.ctl.client.PdClient;

/** {@code events}: prints one line for each change in the cluster. */
public final class EventsCommand {
    private static final String FOLLOW = "--follow";
    private static final long PAUSE_MILLIS = 1_000;

    private EventsCommand() {}

    public static CommandNode node() {
        return CommandNode.command(
                        "events",
                        "Prints changes in the cluster as they happen.",
                        EventsCommand::run)
                .flag("-f", FOLLOW, "print the current state, then follow until Ctrl-C")
                .about(
                        "Reports leader changes, member and store state changes, and"
                                + " operators that start or finish. Polls PD once a second."
                                + " Without --follow, exits after the first change.")
                .example("pdctl events -f", "pdctl events -f --jq 'select(.kind == \"store\")'");
    }

    private static void run(Invocation call) {
        EndedOperators ended = new EndedOperators();
        if (call.flag(FOLLOW)) {
            // Fetch only the member list and print the leader right away, because reading the full
            // cluster state can be slow on a busy PD.
            String body = call.client().get("get the members", Members.PATH).body();
            String leader = Members.parse(body).leader();
            call.show(
                    Event.of(
                            "leader",
                            leader,
                            leader.isEmpty()
                                    ? "there is no PD leader"
                                    : leader + " is the PD leader"));
        }
        ClusterState before = ClusterState.read(call.client());
        if (call.flag(FOLLOW)) {
            ClusterChanges.initialSummary(before).forEach(call::show);
        }
        if (!before.stores().isEmpty()) {
            ended.next(call.client());
        }
        // Report a missing leader as an event instead of waiting for an election.
        PdClient client = call.failFastClient();
        boolean answers = true;
        while (true) {
            client.pause(PAUSE_MILLIS);
            List<Event> changes;
            try {
                ClusterState now = ClusterState.read(client);
                changes = ClusterChanges.between(before, now);
                if (!now.stores().isEmpty()) {
                    for (String text : ended.next(client)) {
                        changes.add(Event.ofOperator(text, OperatorText.outcome(text)));
                    }
                }
                if (!answers) {
                    changes.add(0, Event.of("connection", "", "PD is responding again"));
                }
                answers = true;
                before = now;
            } catch (CtlException e) {
                if (e.exit() == ExitCode.INTERRUPTED) {
                    throw CtlException.alreadyReported(e.exit());
                }
                changes =
                        answers
                                ? List.of(
                                        Event.of(
                                                "connection",
                                                "",
                                                "PD is not responding: " + e.getMessage()))
                                : List.of();
                answers = false;
            }
            changes.forEach(call::show);
            if (!changes.isEmpty() && !call.flag(FOLLOW)) {
                return;
            }
        }
    }
}
