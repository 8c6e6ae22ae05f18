package org.pdtoolkit.ctl.cli;

import java.util.ArrayList;
import java.util.List;
import org.pdtoolkit.ctl.client.Cancellation;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.ExitCode;
import org.pdtoolkit.ctl.client.Request;
import org.pdtoolkit.ctl.client.Response;
import org.pdtoolkit.ctl.preview.ChangePreview;
import org.pdtoolkit.ctl.preview.PlacementRequests;
import org.pdtoolkit.ctl.render.Console;
import org.pdtoolkit.ctl.render.SafeText;

/**
 * Asks the user to confirm a destructive command. By default scripts and pipes are not prompted, so
 * that scripts written for pd-ctl, which has no prompts, keep working. If the cluster has a context
 * with {@code confirm = "always"} they are prompted on the controlling terminal, and refused if
 * there is none.
 */
public final class Confirmation {
    private Confirmation() {}

    public static boolean isRequired(Invocation call) {
        return !call.flag(GlobalOptions.YES)
                && !call.flag(GlobalOptions.DRY_RUN)
                && (call.settings().context().confirmAlways()
                        || atPrompt(call.session())
                        || new ContextMatcher(ConfigFile.read(call.session().console()))
                                .confirmsAlways(call));
    }

    /**
     * Returns whether the command was typed at pdctl's prompt, or runs on its own with all its
     * streams on a terminal. A program that captures pdctl's output must not be prompted.
     */
    private static boolean atPrompt(Session session) {
        Console console = session.console();
        return session.location().isEmpty()
                && console.canAsk()
                && (session.interactive() || console.tty().out());
    }

    /** Calls {@link #require} if {@link #isRequired} says that confirmation is needed. */
    public static void ask(Invocation call, String warning, String expected) {
        if (isRequired(call)) {
            require(call, warning, expected);
        }
    }

    /**
     * Like {@link #ask(Invocation, String, String)}, but first shows the forecast of the requests.
     *
     * @throws CtlException also if the server would reject a request
     */
    public static void ask(Invocation call, String warning, String expected, List<Request> writes) {
        if (isRequired(call)) {
            ChangePreview preview = preview(call, writes);
            require(call, details(preview), warning, expected);
        }
    }

    /**
     * Sends a request that is not destructive, but may move peers. At an interactive prompt, shows
     * its forecast first, and asks for confirmation if the change cannot finish. Scripts are never
     * asked, not even with {@code confirm = "always"}.
     */
    public static Response send(Invocation call, Request write) {
        if (atPrompt(call.session()) && PlacementRequests.movesPeers(write) && isRequired(call)) {
            ChangePreview preview = preview(call, List.of(write));
            String details = details(preview);
            if (preview.blocked()) {
                require(
                        call,
                        details,
                        "the change will be stored although it cannot finish",
                        "yes");
            } else if (!details.isEmpty()) {
                call.note(details);
            }
        }
        return call.client().call(write);
    }

    /** Returns the preview. A failure to get it does not keep the user from confirming. */
    private static ChangePreview preview(Invocation call, List<Request> writes) {
        try {
            return call.preview(writes);
        } catch (CtlException e) {
            Cancellation.check();
            if (e.exit() != ExitCode.UNKNOWN_OUTCOME && e.exit() != ExitCode.PERMISSION) {
                throw e;
            }
            return ChangePreview.failed(e);
        }
    }

    private static String details(ChangePreview preview) {
        List<String> lines = new ArrayList<>(preview.lines());
        preview.unchecked().stream()
                .filter(what -> !what.equals(ChangePreview.NOT_VALIDATED))
                .forEach(what -> lines.add("not checked: " + SafeText.oneLine(what)));
        return lines.isEmpty() ? "" : "forecast:\n  " + String.join("\n  ", lines);
    }

    /**
     * Prints the warning and prompts the user to type the expected word.
     *
     * @throws CtlException if the user types anything else
     */
    public static void require(Invocation call, String warning, String expected) {
        require(call, "", warning, expected);
    }

    private static void require(Invocation call, String details, String warning, String expected) {
        Console console = call.session().console();
        String question = "Type " + expected + " to continue: ";
        String answer;
        if (atPrompt(call.session())) {
            if (!details.isEmpty()) {
                call.note(details);
            }
            call.note(warning);
            answer = console.ask(question);
        } else {
            // Standard error may be redirected, so the warning goes to the terminal too.
            String head = details.isEmpty() ? "" : details + "\n";
            answer = console.askTerminal(head + warning + "\n" + question, true);
        }
        if (answer == null) {
            throw CtlException.refused(
                    "confirmation is required (confirm = \"always\"), but there is no"
                            + " terminal; nothing was changed: "
                            + warning,
                    "pass --yes to confirm");
        }
        if (!answer.strip().equals(expected)) {
            throw CtlException.refused(
                    "not confirmed: nothing was changed",
                    "type " + expected + " at the prompt, or pass --yes");
        }
    }
}
