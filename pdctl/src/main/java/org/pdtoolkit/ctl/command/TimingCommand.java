package org.pdtoolkit.ctl.command;

import java.util.List;
import java.util.Locale;
import org.pdtoolkit.ctl.cli.CommandNode;
import org.pdtoolkit.ctl.cli.Invocation;
import org.pdtoolkit.ctl.cli.Session;
import org.pdtoolkit.ctl.client.CtlException;

/** {@code timing}: prints the elapsed time after each command, like psql's {@code \timing}. */
final class TimingCommand {
    private static final List<String> STATES = List.of("on", "off");

    private TimingCommand() {}

    static CommandNode node() {
        return CommandNode.command(
                        "timing", "Shows how long each command takes.", TimingCommand::run)
                .readsBundle()
                .withoutSchema()
                .optional("STATE", "on or off; default: toggle", STATES)
                .about("Applies to the shell and scripts. The time is printed to standard error.")
                .example("timing on");
    }

    private static void run(Invocation call) {
        List<String> words =
                call.arguments().stream().map(word -> word.toLowerCase(Locale.ROOT)).toList();
        if (!words.isEmpty() && !STATES.contains(words.get(0))) {
            throw CtlException.invalid(words.get(0), "state", "on or off", "timing on");
        }
        Session session = call.session();
        session.setTiming(words.isEmpty() ? !session.timing() : words.get(0).equals("on"));
        call.note("timing is " + (session.timing() ? "on" : "off"));
    }
}
