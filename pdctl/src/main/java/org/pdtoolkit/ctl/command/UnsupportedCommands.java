package org.pdtoolkit.ctl.command;

import org.pdtoolkit.ctl.cli.CommandNode;
import org.pdtoolkit.ctl.client.CtlException;

/**
 * The pd-ctl commands that pdctl lacks, because pd-node has no such features. They fail with an
 * explanation instead of "unknown command", and are hidden from help and completion.
 */
final class UnsupportedCommands {
    private UnsupportedCommands() {}

    static CommandNode keyspaceGroup() {
        return word("keyspace-group", "every member serves all keyspaces");
    }

    static CommandNode microservice() {
        return word("microservice", "there is no microservice mode; the members run all services");
    }

    static CommandNode plugin() {
        return word("plugin", "Go plugins cannot be loaded");
    }

    private static CommandNode word(String name, String why) {
        return CommandNode.command(
                        name,
                        "Not available in pdctl; use pd-ctl with pd-server.",
                        call -> {
                            throw CtlException.failed(
                                    "pdctl has no command '" + name + "'",
                                    "with pd-server, use pd-ctl; it is not supported by pd-node: "
                                            + why);
                        })
                .varargs("WORD...", "the arguments of the pd-ctl command")
                .dashedArguments()
                .hidden();
    }
}
