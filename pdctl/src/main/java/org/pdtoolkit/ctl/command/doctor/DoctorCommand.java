package org.pdtoolkit.ctl.command.doctor;

import org.pdtoolkit.ctl.cli.CommandNode;
import org.pdtoolkit.ctl.cli.Invocation;
import org.pdtoolkit.ctl.client.Cancellation;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.ExitCode;
import org.pdtoolkit.ctl.client.Members;
import org.pdtoolkit.ctl.client.PdClient;

/** {@code doctor}: checks a cluster for common problems and recommends fixes. */
public final class DoctorCommand {
    private DoctorCommand() {}

    public static CommandNode node() {
        return CommandNode.command(
                        "doctor",
                        "Checks the cluster for problems and suggests fixes.",
                        DoctorCommand::run)
                .about(
                        "Checks each member's clock, disk, swap, certificate, URLs,"
                                + " version and internal errors, and the cluster's quorum, stores,"
                                + " replicas and stored records. Changes nothing. Exits with 9 if"
                                + " a check fails, and with 0 if there are only warnings.")
                .example("pdctl doctor", "pdctl doctor -o json");
    }

    private static void run(Invocation call) {
        PdClient client = call.failFastClient();
        Members members = Members.parse(client.getLocal("get the members", Members.PATH).body());
        DoctorReport checkup = new DoctorReport();
        new MemberChecks(call.settings().connection(), members, checkup).run();
        new UrlChecks(call.settings().connection(), members, checkup).run();
        new ClusterChecks(client, members, checkup).run();
        new FailureChecks(call.settings().connection(), members, checkup).run();
        // Stop without printing the findings if the user pressed Ctrl-C. The aborted checks would
        // wrongly report members as unreachable.
        Cancellation.check();
        call.show(checkup);
        long failed = checkup.count(DoctorReport.Verdict.FAILED);
        if (failed > 0) {
            throw new CtlException(
                    ExitCode.PARTIAL,
                    failed + " of " + checkup.size() + " checks failed",
                    "start with the first failed check, because it may be the cause of the others");
        }
    }
}
