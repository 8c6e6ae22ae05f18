package org.pdtoolkit.ctl.command;

import org.pdtoolkit.ctl.cli.CommandNode;

/** {@code exit}: ends the shell or script. Does nothing as a single command. */
final class ExitCommand {
    private ExitCommand() {}

    static CommandNode node() {
        return CommandNode.command(
                        "exit", "Exits the shell or script.", call -> call.session().end())
                .example("exit");
    }
}
