package org.pdtoolkit.ctl.command.doctor;

import org.pdtoolkit.ctl.cli.Invocation;
import org.pdtoolkit.ctl.cli.Node;
import org.pdtoolkit.ctl.client.Cancellation;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.ExitCode;
import org.pdtoolkit.ctl.client.Members;
import org.pdtoolkit.ctl.client.PdClient;

/** {@code doctor}: looks for what is wrong with a cluster, and says what to do about it. */
public final class DoctorCommand {
    private DoctorCommand() {}

    public static Node node() {
        return Node.command(
                        "doctor",
                        "Looks for what is wrong and says what to do.",
                        DoctorCommand::run)
                .about(
                        "It asks each member for its clock, disk, swap, certificate, URLs, version"
                                + " and internal errors, and the cluster for quorum, stores,"
                                + " replicas and stored records that cannot be read. It"
                                + " changes nothing. The exit code is 9 when a check failed;"
                                + " warnings leave it 0.")
                .example("pdctl doctor", "pdctl doctor -o json");
    }

    private static void run(Invocation call) {
        PdClient client = call.failFastClient();
        Members members = Members.parse(client.getLocal("get the members", Members.PATH).body());
        Checkup checkup = new Checkup();
        new MemberChecks(call.settings().connection(), members, checkup).run();
        new UrlChecks(call.settings().connection(), members, checkup).run();
        new ClusterChecks(client, members, checkup).run();
        new FailureChecks(call.settings().connection(), members, checkup).run();
        // A check takes a member that was not waited for as one that does not answer.
        Cancellation.check();
        call.show(checkup);
        long failed = checkup.count(Checkup.Verdict.FAILED);
        if (failed > 0) {
            throw new CtlException(
                    ExitCode.PARTIAL,
                    failed + " of " + checkup.size() + " checks failed",
                    "begin with the first of them: others may follow from it");
        }
    }
}
