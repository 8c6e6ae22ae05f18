package org.pdtoolkit.ctl.cli;

import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.ExitCode;
import org.pdtoolkit.ctl.render.Console;

/**
 * Asks the user to confirm a destructive command on a terminal. Scripts are never prompted, so that
 * scripts written for pd-ctl, which has no prompts, keep working.
 */
public final class Confirmation {
    private Confirmation() {}

    public static CommandNode flag(CommandNode node) {
        return node.flag("--yes", "skip the confirmation prompt");
    }

    public static boolean isRequired(Invocation call) {
        return !call.flag("--yes") && !call.flag(GlobalOptions.DRY_RUN) && atPrompt(call.session());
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
        call.note(warning);
        String answer = call.session().console().ask("Type " + expected + " to continue: ");
        if (!answer.equals(expected)) {
            throw new CtlException(
                    ExitCode.REFUSED,
                    "not confirmed: nothing was changed",
                    "type " + expected + " at the prompt, or pass --yes");
        }
    }
}
