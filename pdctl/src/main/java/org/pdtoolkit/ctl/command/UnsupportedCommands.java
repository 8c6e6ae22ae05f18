package org.pdtoolkit.ctl.command;

import org.pdtoolkit.ctl.cli.CommandNode;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.ExitCode;

/**
 * The pd-ctl commands for features that pd-node does not have. They fail with an explanation
 * instead of "unknown command", and are hidden from help and completion.
 */
final class UnsupportedCommands {
    private UnsupportedCommands() {}

    static CommandNode keyspaceGroup() {
        return word("keyspace-group", "keyspace-group", "every member serves all keyspaces");
    }

    static CommandNode microservice() {
        return word(
                "microservice",
                "microservice",
                "there is no microservice mode; the members run all services");
    }

    static CommandNode plugin() {
        return word("plugin", "plugin", "Go plugins cannot be loaded");
    }

    private static CommandNode word(String name, String path, String why) {
        return CommandNode.command(
                        name,
                        "Not supported by pd-node: " + why + ".",
                        call -> {
                            throw new CtlException(
                                    ExitCode.FAILED,
                                    "'" + path + "' is not supported by pd-node: " + why,
                                    "pd-node/docs/DIFFERENCES.md lists the differences"
                                            + " from pd-ctl");
                        })
                .varargs("WORD...", "the arguments of the pd-ctl command")
                .dashedArguments()
                .hidden();
    }
}
