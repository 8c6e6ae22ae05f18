package org.pdtoolkit.ctl.command;

import org.pdtoolkit.ctl.cli.CommandNode;
import org.pdtoolkit.ctl.cli.CompletionSource;
import org.pdtoolkit.ctl.cli.Invocation;
import org.pdtoolkit.ctl.cli.Script;
import org.pdtoolkit.ctl.cli.Session;
import org.pdtoolkit.ctl.cli.Settings;
import org.pdtoolkit.ctl.cli.UserFiles;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.ExitCode;

/** {@code source FILE}: runs the commands in a file within the current session. */
final class SourceCommand {
    private static final int DEPTH_MAX = 10;

    private SourceCommand() {}

    static CommandNode node() {
        return CommandNode.command("source", "Runs the commands in a file.", SourceCommand::run)
                .readsBundle()
                .withoutSchema()
                .argument("FILE", "a file with one command per line", CompletionSource.FILES)
                .about("Stops at the first error.")
                .example("pdctl source upgrade.pdctl");
    }

    private static void run(Invocation call) {
        Session session = call.session();
        String place = session.location();
        if (!session.enterFile(DEPTH_MAX)) {
            throw CtlException.usage(
                    "'source' is nested more than " + DEPTH_MAX + " levels deep",
                    "check whether a file sources itself");
        }
        Settings outer = session.settings();
        session.use(call.settings());
        ExitCode exit;
        try {
            exit = Script.file(session, UserFiles.expandHome(call, call.argument(0)), false);
        } finally {
            // Keep a context that the file selected, but not the flags of this command.
            boolean switched = session.settings() != call.settings();
            session.use(switched ? session.settings().with(outer.switches()) : outer);
            session.setLocation(place);
            session.leaveFile();
        }
        if (exit != ExitCode.OK) {
            throw CtlException.alreadyReported(exit);
        }
    }
}
