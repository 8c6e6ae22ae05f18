package org.pdtoolkit.ctl.command.live;

import java.time.Instant;
import java.time.LocalTime;
import java.time.temporal.ChronoUnit;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.pdtoolkit.ctl.cli.CommandNode;
import org.pdtoolkit.ctl.cli.Invocation;
import org.pdtoolkit.ctl.cli.OperatorText;
import org.pdtoolkit.ctl.client.ClusterState;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.ExitCode;
import org.pdtoolkit.ctl.client.Members;
import org.pdtoolkit.ctl.client.PdClient;
import org.pdtoolkit.ctl.render.Table;
import org.pdtoolkit.ctl.render.View;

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
                .example("pdctl events -f", "pdctl events -f -o jsonl");
    }

    private static void run(Invocation call) {
        EndedOperators ended = new EndedOperators();
        if (call.flag(FOLLOW)) {
            // Fetch only the member list and print the leader right away, because reading the full
            // cluster state can be slow on a busy PD.
            String body = call.client().get("get the members", Members.PATH).body();
            String leader = Members.parse(body).leader();
            printEvents(
                    call,
                    List.of(
                            leader.isEmpty()
                                    ? "there is no PD leader"
                                    : leader + " is the PD leader"));
        }
        ClusterState before = ClusterState.read(call.client());
        if (call.flag(FOLLOW)) {
            printEvents(call, ClusterChanges.initialSummary(before));
        }
        if (!before.stores().isEmpty()) {
            ended.next(call.client());
        }
        // Report a missing leader as an event instead of waiting for an election.
        PdClient client = call.failFastClient();
        boolean answers = true;
        while (true) {
            client.pause(PAUSE_MILLIS);
            List<String> changes;
            try {
                ClusterState now = ClusterState.read(client);
                changes = ClusterChanges.between(before, now);
                if (!now.stores().isEmpty()) {
                    for (String text : ended.next(client)) {
                        String how = OperatorText.outcome(text);
                        changes.add(OperatorText.of(text).sentence(how));
                    }
                }
                if (!answers) {
                    changes.add(0, "PD is responding again");
                }
                answers = true;
                before = now;
            } catch (CtlException e) {
                if (e.exit() == ExitCode.INTERRUPTED) {
                    throw CtlException.alreadyReported(e.exit());
                }
                changes = answers ? List.of("PD is not responding: " + e.getMessage()) : List.of();
                answers = false;
            }
            printEvents(call, changes);
            if (!changes.isEmpty() && !call.flag(FOLLOW)) {
                return;
            }
        }
    }

    private static void printEvents(Invocation call, List<String> news) {
        news.forEach(text -> call.show(new Event(Instant.now(), text)));
    }

    private record Event(Instant at, String text) implements View {
        @Override
        public String raw() {
            return at.truncatedTo(ChronoUnit.SECONDS) + " " + text + "\n";
        }

        @Override
        public Object tree() {
            Map<String, Object> tree = new LinkedHashMap<>();
            tree.put("time", at.truncatedTo(ChronoUnit.MILLIS).toString());
            tree.put("event", text);
            return tree;
        }

        @Override
        public boolean defaultsToTable() {
            return true;
        }

        @Override
        public Table table() {
            String time = LocalTime.now().truncatedTo(ChronoUnit.SECONDS).toString();
            return new Table(List.of(), List.of(List.of(time, text)));
        }
    }
}
