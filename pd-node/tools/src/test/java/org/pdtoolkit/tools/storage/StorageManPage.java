package org.pdtoolkit.tools.storage;

import java.util.EnumSet;
import java.util.List;
import picocli.CommandLine.Model.CommandSpec;

/** Generates {@code pd-node-storage(8)} from the picocli model. */
final class StorageManPage extends CommandManPage {
    private StorageManPage() {}

    static String text() {
        StorageManPage page = new StorageManPage();
        page.write();
        return page.written();
    }

    private void write() {
        List<CommandSpec> commands =
                begin(
                        "PD-NODE-STORAGE",
                        "inspect, verify, copy, convert and repair the data directory of a node;"
                                + " list and test backends",
                        StorageCommand.of(STREAMS));
        line(".SH DESCRIPTION");
        text(
                "For a command on a data directory, the node must be stopped. If it is"
                        + " running, the command fails and"
                        + " prints its process id. The backend is detected from the data"
                        + " directory; pd\\-node/docs/STORAGE.md describes the backends.",
                "Every command checks the directory as a start does, and exits with 3 if a start"
                        + " would refuse it. Only repair writes to the directory. A"
                        + " directory that is not a data directory is rejected and never"
                        + " initialized. The heap must hold the key index, as for the node.",
                "Results go to standard output, and progress and errors to standard"
                        + " error. If standard error is a terminal, a command that runs longer"
                        + " than a second shows its progress.");
        line(".SH COMMANDS");
        commands.forEach(this::command);
        line(".SH COPIES OF A MEMBER");
        text(
                "Never start both a data directory and its copy, because two members"
                        + " would vote with the same id. In a cluster with several members, start"
                        + " a copy only if the member has not run since the copy was made. An"
                        + " older copy lacks votes and log entries that the other members rely"
                        + " on; instead, run repair with \\-\\-force. In a one\\-member cluster"
                        + " you can start an older copy, but later writes are lost; add"
                        + " \\-\\-force\\-new\\-cluster, so that nothing goes back in time.");
        line(".SH PLUGINS");
        text(
                "Every command also finds the backends in the plugin directory and on"
                        + " PD_NODE_CLASS_PATH; see \\fBpd-node\\fR(8). The guide"
                        + " storage\\-backend.md describes how to write one.");
        line(".SH EXPORT FORMAT");
        text(
                "All integers are big\\-endian. The stream begins with PDEXPORT and a"
                        + " 4\\-byte version. Each following block has a type (1 byte), a length"
                        + " (4 bytes), a payload, and a CRC32C of these three fields (4 bytes)."
                        + " The block types appear in this order: 1 log header, 2 log entries, 3"
                        + " applied state, 4 key\\-value pairs, 5 snapshot, 6 snapshot content, 8"
                        + " regions, 7 end. The end block holds the SHA\\-256 of all preceding"
                        + " bytes, which is the digest that the commands print. Equal content"
                        + " produces equal bytes with every backend.");
        text(
                "Version 2 adds regions to version 1, and is written only if the data"
                        + " directory has regions. Both versions can be imported. A backend that"
                        + " does not store regions imports everything else.");
        environmentAndExit(EnumSet.allOf(ExitCode.class));
        line(".BR pd-node (8),");
        line(".BR pd-node-snapshot (8)");
    }
}
