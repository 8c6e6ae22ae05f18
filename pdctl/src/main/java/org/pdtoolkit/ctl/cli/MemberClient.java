package org.pdtoolkit.ctl.cli;

import java.util.List;
import org.pdtoolkit.ctl.client.Endpoint;
import org.pdtoolkit.ctl.client.PdClient;

/**
 * Creates a client that connects to one specific PD member. Used for requests to which each member
 * gives a different response.
 */
public final class MemberClient {
    private MemberClient() {}

    public static PdClient client(Invocation call, Endpoint endpoint) {
        return call.session().client(call.settings().connection().withEndpoints(List.of(endpoint)));
    }
}
