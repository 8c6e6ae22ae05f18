package org.pdtoolkit.ctl.cli;

import java.util.List;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.ExitCode;
import org.pdtoolkit.ctl.client.Request;
import org.pdtoolkit.ctl.preview.ChangePreview;
import org.pdtoolkit.ctl.preview.DryRunView;

/** Applies {@code --dry-run} to gRPC calls, which the server's dry run does not cover. */
public final class GrpcDryRun {
    private GrpcDryRun() {}

    /**
     * With {@code --dry-run}, prints the call and ends the command. Otherwise does nothing.
     *
     * @param json the request message as JSON, or {@code null} if it is empty
     */
    public static void stopBefore(Invocation call, String what, String method, String json) {
        if (call.isDryRun()) {
            call.show(
                    new DryRunView(
                            List.of(new Request(what, "POST", "/" + method, json)),
                            ChangePreview.unvalidated()));
            throw CtlException.alreadyReported(ExitCode.OK);
        }
    }
}
