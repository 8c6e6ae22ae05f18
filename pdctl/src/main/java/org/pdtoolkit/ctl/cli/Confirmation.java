package org.pdtoolkit.ctl.cli;

import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.ExitCode;
import org.pdtoolkit.ctl.render.Console;

/**
 * Deeds that cannot be undone: on a terminal something is typed once more; a script is not asked,
 * as pd-ctl never asks.
 */
public final class Confirmation {
    private Confirmation() {}

    public static Node flag(Node node) {
        return node.flag("--yes", "do not ask on a terminal");
    }

    public static boolean asks(Invocation call) {
        return !call.flag("--yes") && !call.flag(GlobalOptions.DRY_RUN) && atPrompt(call.session());
    }

    /** Lines of a file, and commands whose output another program takes, are a script. */
    private static boolean atPrompt(Session session) {
        Console console = session.console();
        return session.place().isEmpty() && console.canAsk() && console.tty().out();
    }

    /** Asks as {@link #require} does, unless nobody is to be asked. */
    public static void ask(Invocation call, String warning, String expected) {
        if (asks(call)) {
            require(call, warning, expected);
        }
    }

    /**
     * Says what is about to happen and wants to be told so.
     *
     * @throws CtlException when the person types anything else
     */
    public static void require(Invocation call, String warning, String expected) {
        call.note(warning);
        String answer = call.session().console().ask("Type " + expected + " to go on: ");
        if (!answer.equals(expected)) {
            throw new CtlException(
                    ExitCode.REFUSED,
                    "not confirmed: nothing was changed",
                    "type " + expected + " when asked, or pass --yes");
        }
    }
}
