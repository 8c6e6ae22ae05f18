package org.pdtoolkit.ctl.command;

import java.util.Arrays;
import org.pdtoolkit.api.Doc;
import org.pdtoolkit.api.Omitted;
import org.pdtoolkit.ctl.cli.ClosestMatch;
import org.pdtoolkit.ctl.cli.CommandNode;
import org.pdtoolkit.ctl.cli.Session;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.ExitCode;
import org.pdtoolkit.ctl.client.Json;
import org.pdtoolkit.ctl.render.Console;
import org.pdtoolkit.ctl.render.Format;
import org.pdtoolkit.ctl.render.SafeText;
import org.pdtoolkit.ctl.render.WordWrap;

/**
 * Prints a failure to standard error, as JSON if the output format is JSON and as text otherwise.
 */
final class ErrorReport {
    @Doc("Printed to standard error when a command fails. The code corresponds to the exit code.")
    record Output(Failure error) {}

    private record Failure(
            @Doc(
                            oneOf =
                                    "failed, usage, not_found, cannot_connect, unknown_outcome,"
                                            + " no_leader, refused, permission, partial,"
                                            + " interrupted, broken_pipe")
                    String code,
            String message,
            @Doc("the next step; may be empty") String hint,
            @Doc("pd-node's code for the error, such as PD-1905") @Omitted String serverCode) {}

    private ErrorReport() {}

    static ExitCode print(Session session, String[] words, CtlException failure) {
        if (failure.getMessage().isEmpty() || failure.exit() == ExitCode.BROKEN_PIPE) {
            return failure.exit();
        }
        String hint = hint(words, failure);
        String place = session.location().isEmpty() ? "" : session.location() + ": ";
        if (wantsJson(session, words)) {
            Failure error =
                    new Failure(
                            failure.exit().word(),
                            place + failure.getMessage(),
                            hint,
                            failure.serverCode());
            session.console().note(Json.compact(new Output(error)));
            return failure.exit();
        }
        StringBuilder text = new StringBuilder("pdctl: ").append(place);
        text.append(SafeText.oneLine(failure.getMessage()));
        if (!failure.serverCode().isEmpty()) {
            text.append(" [").append(failure.serverCode()).append(']');
        }
        Console.Tty tty = session.console().tty();
        int columns = tty.err() ? tty.columns() : 0;
        text = new StringBuilder(WordWrap.of(text.toString(), columns));
        if (!hint.isEmpty()) {
            text.append('\n').append(WordWrap.of("hint: " + SafeText.oneLine(hint), columns));
        }
        if (session.settings().debug() || Arrays.asList(words).contains("--debug")) {
            for (Throwable c = failure.getCause(); c != null; c = c.getCause()) {
                text.append("\ncause: ").append(SafeText.oneLine(c.toString()));
                // An expected failure, such as an IOException, needs no stack trace.
                if (c instanceof RuntimeException || c instanceof Error) {
                    for (StackTraceElement frame : c.getStackTrace()) {
                        text.append("\n    at ").append(frame);
                    }
                }
            }
        }
        session.console().note(text.toString());
        return failure.exit();
    }

    /** Returns the failure's hint, or a better one derived from the command line. */
    private static String hint(String[] words, CtlException failure) {
        int index = CommandTree.firstWord(words);
        CommandNode node = index < 0 ? null : CommandTree.topLevel(words[index]);
        if (node == null) {
            return failure.hint();
        }
        StringBuilder path = new StringBuilder("pdctl ").append(node.name());
        while (++index < words.length && node.children().containsKey(words[index])) {
            node = node.children().get(words[index]);
            path.append(' ').append(node.name());
        }
        String next = index < words.length ? words[index] : "";
        String message = failure.getMessage();
        if (failure.exit() == ExitCode.USAGE
                && (message.startsWith("'" + next + "' ") || message.startsWith("unexpected '"))) {
            // Suggest a similar subcommand. If a command takes both arguments and subcommands, the
            // parser mistakes a mistyped subcommand for an argument.
            String meant = ClosestMatch.to(next, node.children().keySet());
            return meant.isEmpty() ? failure.hint() : "did you mean '" + path + " " + meant + "'?";
        }
        boolean refused =
                switch (failure.exit()) {
                    case FAILED, NOT_FOUND, REFUSED -> true;
                    default -> false;
                };
        return refused && failure.hint().isEmpty()
                ? "'" + path + " --help' shows the usage"
                : failure.hint();
    }

    /**
     * Returns whether JSON output was requested. Scans the raw words, because the line may not
     * parse.
     */
    private static boolean wantsJson(Session session, String[] words) {
        Format base = session.settings().format();
        String format = base == null ? session.console().env("PDCTL_OUTPUT") : base.word();
        for (int i = 0; i < words.length; i++) {
            String word = words[i];
            if (word.equals("-o") || word.equals("--output")) {
                format = i + 1 < words.length ? words[i + 1] : format;
            } else if (word.startsWith("--output=")) {
                format = word.substring("--output=".length());
            } else if (word.startsWith("-o")) {
                format = word.substring(word.startsWith("-o=") ? 3 : 2);
            }
        }
        return format.equals(Format.JSON.word()) || format.equals(Format.JSONL.word());
    }
}
