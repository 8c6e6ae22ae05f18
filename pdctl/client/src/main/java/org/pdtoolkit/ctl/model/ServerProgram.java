package org.pdtoolkit.ctl.model;

import java.util.List;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.PdClient;
import org.pdtoolkit.ctl.client.Reason;

/** The program that the members of a cluster run. A cluster cannot mix the two programs. */
public enum ServerProgram {
    PD_NODE("pd-node"),
    PD_SERVER("pd-server");

    /**
     * Routes that pd-server lacks; the announced version is only a setting. The first reads no
     * stored key, so an alarm cannot fail it. pd-node 0.3.0 has only the second.
     */
    private static final List<String> PD_NODE_ROUTES =
            List.of(MemberIdentity.PATH, Members.PATH + "/elections");

    private final String executable;

    ServerProgram(String executable) {
        this.executable = executable;
    }

    /**
     * Asks the first member that responds. Needs no quorum and no role.
     *
     * @throws CtlException if no member responds
     */
    public static ServerProgram of(PdClient client) {
        for (String route : PD_NODE_ROUTES) {
            try {
                client.getLocal("identify the server", route);
                return PD_NODE;
            } catch (CtlException e) {
                if (e.is(Reason.MISSING_ROUTE)) {
                    continue;
                }
                // Only pd-node gives its errors a code.
                if (e.serverCode().isEmpty()) {
                    throw e;
                }
                return PD_NODE;
            }
        }
        return PD_SERVER;
    }

    /** Returns {@code pd-node} or {@code pd-server}. */
    @Override
    public String toString() {
        return executable;
    }
}
