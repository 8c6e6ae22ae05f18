package org.pdtoolkit.ctl.cli;

import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.ExitCode;
import org.pdtoolkit.ctl.render.Console;

/**
 * Asks the user to confirm a destructive command. By default scripts and pipes are not prompted, so
 * that scripts written for pd-ctl, which has no prompts, keep working. In a context with {@code
 * confirm = "always"} they are prompted on the controlling terminal, and refused if there is none.
 */
public final class Confirmation {
    private Confirmation() {}

    public static CommandNode flag(CommandNode node) {
        return node.flag("-y", GlobalOptions.YES, "skip the confirmation prompt");
    }

    public static boolean isRequired(Invocation call) {
        return !call.flag(GlobalOptions.YES)
                && !call.flag(GlobalOptions.DRY_RUN)
                && (call.settings().context().confirmAlways() || atPrompt(call.session()));
    }

    /**
     * Returns whether the command is interactive: not read from a script, and with its output on a
     * terminal.
     */
    private static boolean atPrompt(Session session) {
        Console console = session.console();
        return session.location().isEmpty() && console.canAsk() && console.tty().out();
    }

    /** Calls {@link #require} if {@link #isRequired} says that confirmation is needed. */
    public static void ask(Invocation call, String warning, String expected) {
        if (isRequired(call)) {
            require(call, warning, expected);
        }
    }

    /**
     * Prints the warning and prompts the user to type the expected word.
     *
     * @throws CtlException if the user types anything else
     */
    public static void require(Invocation call, String warning, String expected) {
        Console console = call.session().console();
        String question = "Type " + expected + " to continue: ";
        String answer;
        if (atPrompt(call.session())) {
            call.note(warning);
            answer = console.ask(question);
        } else {
            // Standard error may be redirected, so the warning goes to the terminal too.
            answer = console.askTerminal(warning + "\n" + question, true);
        }
        if (answer == null) {
            throw new CtlException(
                    ExitCode.REFUSED,
                    "confirmation is required (confirm = \"always\"), but there is no"
                            + " terminal; nothing was changed: "
                            + warning,
                    "pass --yes to confirm");
        }
        if (!answer.strip().equals(expected)) {
            throw new CtlException(
                    ExitCode.REFUSED,
                    "not confirmed: nothing was changed",
                    "type " + expected + " at the prompt, or pass --yes");
        }
    }
}
