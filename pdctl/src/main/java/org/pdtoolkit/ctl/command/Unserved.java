package org.pdtoolkit.ctl.command;

import org.pdtoolkit.ctl.cli.Node;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.ExitCode;

/**
 * Words of pd-ctl for services that pd-node does not have. A user who types them learns that, and
 * does not search for a typing error; help and completion leave them out.
 */
final class Unserved {
    private Unserved() {}

    static Node keyspaceGroup() {
        return word("keyspace-group", "keyspace-group", "every member serves all keyspaces");
    }

    static Node microservice() {
        return word("microservice", "microservice", "all services run in the members themselves");
    }

    static Node plugin() {
        return word("plugin", "plugin", "it cannot load code of another language");
    }

    private static Node word(String name, String path, String why) {
        return Node.command(
                        name,
                        "Not supported by pd-node: " + why + ".",
                        call -> {
                            throw new CtlException(
                                    ExitCode.FAILED,
                                    "'" + path + "' is not supported by pd-node: " + why,
                                    "pdctl-compat(7) lists what differs from pd-ctl");
                        })
                .words("WORD...", "whatever pd-ctl takes")
                .dashedArguments()
                .hidden();
    }
}
