package org.pdtoolkit.ctl.command;

import org.pdtoolkit.ctl.cli.CommandNode;

/**
 * {@code exit}: ends the interactive shell or the script. Does nothing when run directly as {@code
 * pdctl exit}.
 */
final class ExitCommand {
    private ExitCommand() {}

    static CommandNode node() {
        return CommandNode.command(
                        "exit", "Exits the shell or script.", call -> call.session().end())
                .readsBundle()
                .example("exit");
    }
}
