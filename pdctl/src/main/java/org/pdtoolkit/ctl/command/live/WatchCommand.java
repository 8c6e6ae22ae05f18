package org.pdtoolkit.ctl.command.live;

import java.time.Duration;
import java.util.List;
import org.pdtoolkit.ctl.cli.CommandNode;
import org.pdtoolkit.ctl.cli.Invocation;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.ExitCode;
import org.pdtoolkit.ctl.render.Console;
import org.pdtoolkit.ctl.render.Differences;
import org.pdtoolkit.ctl.text.Durations;

/** {@code watch INTERVAL COMMAND...}: repeats a command until Ctrl-C. */
public final class WatchCommand {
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
        while (true) {
            console.refreshSize();
            ExitCode[] result = new ExitCode[1];
            String now =
                    console.captured(
                            () -> result[0] = call.session().runWith(call.settings(), command));
            ExitCode exit = result[0];
            String marked = before == null ? now : Differences.marked(before, now, console.paint());
            console.redraw(fitting(title + "\n\n" + marked, console), before == null);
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
            call.client().pause(Math.max(1, pause.toMillis()));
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
