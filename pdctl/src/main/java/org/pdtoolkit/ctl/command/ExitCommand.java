package org.pdtoolkit.ctl.command;

import org.pdtoolkit.ctl.cli.Node;

/** {@code exit}: ends the shell or script. Does nothing as a single command. */
final class ExitCommand {
    private ExitCommand() {}

    static Node node() {
        return Node.command("exit", "Exits the shell or script.", call -> call.session().end())
                .example("exit");
    }
}
