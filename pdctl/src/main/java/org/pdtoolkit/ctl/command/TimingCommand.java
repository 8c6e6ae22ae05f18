package org.pdtoolkit.ctl.command;

import java.util.List;
import org.pdtoolkit.ctl.cli.Invocation;
import org.pdtoolkit.ctl.cli.Node;
import org.pdtoolkit.ctl.cli.Session;
import org.pdtoolkit.ctl.client.CtlException;

/** {@code timing}: how long each line takes, for those who type {@code \timing} too. */
final class TimingCommand {
    private static final List<String> STATES = List.of("on", "off");

    private TimingCommand() {}

    static Node node() {
        return Node.command("timing", "Shows how long each line takes.", TimingCommand::run)
                .optional("STATE", "on or off; none: the other one", STATES)
                .about("For the shell and scripts; the time stands on standard error.")
                .example("timing on");
    }

    private static void run(Invocation call) {
        List<String> words = call.arguments();
        if (!words.isEmpty() && !STATES.contains(words.get(0))) {
            throw CtlException.usage(
                    "'" + words.get(0) + "' is neither on nor off", "for example: timing on");
        }
        Session session = call.session();
        session.setTiming(words.isEmpty() ? !session.timing() : words.get(0).equals("on"));
        call.note("timing is " + (session.timing() ? "on" : "off"));
    }
}
