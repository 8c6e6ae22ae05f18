package org.pdtoolkit.ctl.command.live;

import java.time.Duration;
import java.util.List;
import org.pdtoolkit.ctl.cli.CommandNode;
import org.pdtoolkit.ctl.cli.Invocation;
import org.pdtoolkit.ctl.cli.Settings;
import org.pdtoolkit.ctl.client.Cancellation;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.ExitCode;
import org.pdtoolkit.ctl.client.PdClient;
import org.pdtoolkit.ctl.model.Reconnector;
import org.pdtoolkit.ctl.render.Console;
import org.pdtoolkit.ctl.render.Differences;
import org.pdtoolkit.ctl.render.SafeText;
import org.pdtoolkit.ctl.text.Durations;

/** {@code watch INTERVAL COMMAND...}: repeats a command until Ctrl-C. */
public final class WatchCommand {
    private static final int RUNS_PER_MEMBER_LIST = 30;
    private static final Duration MEMBERS_TIMEOUT = Duration.ofSeconds(2);

    private WatchCommand() {}

    public static CommandNode node() {
        return CommandNode.command("watch", "Repeats a command until Ctrl-C.", WatchCommand::run)
                .needsCluster()
                .withoutSchema()
                .argument("INTERVAL", "time between runs: seconds, or a duration such as 500ms")
                .varargs("COMMAND", "the command with its flags")
                .firstWordEndsFlags()
                .about(
                        "On a terminal, each run replaces the previous output and"
                                + " highlights the changes.")
                .example("pdctl watch 2 health");
    }

    private static void run(Invocation call) {
        List<String> words = call.arguments();
        String interval = words.get(0);
        boolean seconds =
                !interval.isEmpty() && Character.isDigit(interval.charAt(interval.length() - 1));
        Duration pause = Durations.parse("the interval", seconds ? interval + "s" : interval);
        String[] command = words.subList(1, words.size()).toArray(new String[0]);
        if (command.length == 0 || command[0].equals("watch")) {
            throw CtlException.usage(
                    "'watch' needs a command to repeat", "for example: pdctl watch 2 health");
        }
        String title =
                "every " + interval + (seconds ? "s" : "") + ": " + String.join(" ", command);
        Console console = call.session().console();
        String before = null;
        // The shell turns to another member by itself.
        boolean follows = !call.session().interactive();
        String[] rerouted = {""};
        Reconnector reconnector =
                new Reconnector(call.settings().connection(), note -> rerouted[0] = note + "\n");
        for (long run = 0; ; run++) {
            Settings settings =
                    call.settings().at(reconnector.current(), call.settings().context());
            console.refreshSize();
            ExitCode[] result = new ExitCode[1];
            String now =
                    console.captured(() -> result[0] = call.session().runWith(settings, command));
            ExitCode exit = result[0];
            String marked = before == null ? now : Differences.marked(before, now, console.paint());
            console.redraw(
                    fitting(title + "\n" + SafeText.lines(rerouted[0]) + "\n" + marked, console),
                    before == null);
            before = now;
            // Keep watching through cluster errors, which may be temporary, but stop on a usage
            // error.
            boolean over = exit == ExitCode.INTERRUPTED || exit == ExitCode.BROKEN_PIPE;
            if (over || exit == ExitCode.USAGE) {
                throw CtlException.alreadyReported(exit);
            }
            if (call.session().ended()) {
                return;
            }
            if (follows) {
                follow(reconnector, exit, run);
            }
            call.client().pause(Math.max(1, pause.toMillis()));
        }
    }

    /** Learns the members now and then, and looks for another one after a failure. */
    private static void follow(Reconnector reconnector, ExitCode exit, long run) {
        if (exit != ExitCode.OK) {
            reconnector.route(reconnector.given());
        } else if (run % RUNS_PER_MEMBER_LIST == 0 || !reconnector.knowsMembers()) {
            PdClient client = new PdClient(reconnector.current().withTimeout(MEMBERS_TIMEOUT));
            reconnector.learn(Cancellation.orElse(() -> client.members(), null));
        }
    }

    /** Truncates the text to the screen height. Output to a pipe is not truncated. */
    private static String fitting(String text, Console console) {
        int rows = console.screen().rows();
        String[] lines = text.split("\n", -1);
        if (!console.tty().out() || lines.length <= rows) {
            return text;
        }
        return String.join("\n", List.of(lines).subList(0, rows)) + "\n";
    }
}
