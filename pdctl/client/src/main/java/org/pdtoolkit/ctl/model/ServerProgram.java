package org.pdtoolkit.ctl.model;

import org.pdtoolkit.api.RaftApi;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.PdClient;

/** The program that the members of a cluster run. A cluster cannot mix the two programs. */
public enum ServerProgram {
    PD_NODE("pd-node"),
    PD_SERVER("pd-server");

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
        try {
            // The announced version is only a setting. This route reads no key, so no alarm fails
            // it.
            client.callLocal("identify the server", RaftApi.IDENTITY);
        } catch (CtlException e) {
            if (e.isMissingRoute()) {
                return PD_SERVER;
            }
            // Only pd-node gives its errors a code.
            if (e.serverCode().isEmpty()) {
                throw e;
            }
        }
        return PD_NODE;
    }

    /** Returns {@code pd-node} or {@code pd-server}. */
    @Override
    public String toString() {
        return executable;
    }
}
