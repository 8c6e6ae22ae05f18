package org.pdtoolkit.ctl.command;

import org.pdtoolkit.ctl.cli.Invocation;
import org.pdtoolkit.ctl.cli.Live;
import org.pdtoolkit.ctl.cli.Node;
import org.pdtoolkit.ctl.cli.Script;
import org.pdtoolkit.ctl.cli.Session;
import org.pdtoolkit.ctl.cli.UserFiles;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.ExitCode;

/** {@code source FILE}: runs the lines of a file as if they were typed here. */
final class SourceCommand {
    private static final int DEPTH_MAX = 10;

    private SourceCommand() {}

    static Node node() {
        return Node.command("source", "Runs the lines of a file.", SourceCommand::run)
                .argument("FILE", "a command a line", Live.FILES)
                .about("It ends at the first error.")
                .example("pdctl source upgrade.pdctl");
    }

    private static void run(Invocation call) {
        Session session = call.session();
        String place = session.place();
        if (!session.enterFile(DEPTH_MAX)) {
            throw CtlException.usage(
                    "files that run files are " + DEPTH_MAX + " deep",
                    "does one of them run itself?");
        }
        ExitCode exit;
        try {
            exit = Script.file(session, UserFiles.named(call, call.argument(0)), false);
        } finally {
            session.setPlace(place);
            session.leaveFile();
        }
        if (exit != ExitCode.OK) {
            throw CtlException.told(exit);
        }
    }
}
