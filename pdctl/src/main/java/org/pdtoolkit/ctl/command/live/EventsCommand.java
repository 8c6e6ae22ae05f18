package org.pdtoolkit.ctl.command.live;

import java.time.Instant;
import java.time.LocalTime;
import java.time.temporal.ChronoUnit;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.pdtoolkit.ctl.cli.Invocation;
import org.pdtoolkit.ctl.cli.Node;
import org.pdtoolkit.ctl.cli.OperatorWords;
import org.pdtoolkit.ctl.client.ClusterState;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.ExitCode;
import org.pdtoolkit.ctl.client.Members;
import org.pdtoolkit.ctl.client.PdClient;
import org.pdtoolkit.ctl.render.Table;
import org.pdtoolkit.ctl.render.View;

/** {@code events}: what changes in a cluster, a line each, as it happens. */
public final class EventsCommand {
    private static final String FOLLOW = "--follow";
    private static final long PAUSE_MILLIS = 1_000;

    private EventsCommand() {}

    public static Node node() {
        return Node.command("events", "Tells what changes in the cluster.", EventsCommand::run)
                .flag("-f", FOLLOW, "begin with how things stand, go on until Ctrl-C")
                .about(
                        "Leaders, members and stores that come and go, and what PD begins and ends"
                                + " doing to regions. Without --follow it ends at the first"
                                + " change. PD is asked once a second.")
                .example("pdctl events -f", "pdctl events -f -o jsonl");
    }

    private static void run(Invocation call) {
        EndedOperators ended = new EndedOperators();
        if (call.flag(FOLLOW)) {
            // One answer is enough for the first line; all of them take a while on a busy PD.
            String body = call.client().get("get the members", Members.PATH).body();
            String leader = Members.parse(body).leader();
            tell(call, List.of(leader.isEmpty() ? "no member leads PD" : leader + " leads PD"));
        }
        ClusterState before = ClusterState.read(call.client());
        if (call.flag(FOLLOW)) {
            tell(call, Changes.opening(before));
        }
        if (!before.stores().isEmpty()) {
            ended.next(call.client());
        }
        // That no member leads is news here, nothing to wait for.
        PdClient client = call.failFastClient();
        boolean answers = true;
        while (true) {
            client.pause(PAUSE_MILLIS);
            List<String> changes;
            try {
                ClusterState now = ClusterState.read(client);
                changes = Changes.between(before, now);
                if (!now.stores().isEmpty()) {
                    for (String text : ended.next(client)) {
                        String how = OperatorWords.ending(text);
                        changes.add(OperatorWords.of(text).sentence(how));
                    }
                }
                if (!answers) {
                    changes.add(0, "PD answers again");
                }
                answers = true;
                before = now;
            } catch (CtlException e) {
                if (e.exit() == ExitCode.INTERRUPTED) {
                    throw CtlException.told(e.exit());
                }
                changes = answers ? List.of("no answer: " + e.getMessage()) : List.of();
                answers = false;
            }
            tell(call, changes);
            if (!changes.isEmpty() && !call.flag(FOLLOW)) {
                return;
            }
        }
    }

    private static void tell(Invocation call, List<String> news) {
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
        public boolean humanOnTerminal() {
            return true;
        }

        @Override
        public Table table() {
            String time = LocalTime.now().truncatedTo(ChronoUnit.SECONDS).toString();
            return new Table(List.of(), List.of(List.of(time, text)));
        }
    }
}
