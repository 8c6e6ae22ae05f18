package org.pdtoolkit.ctl.cli;

import java.util.List;
import org.pdtoolkit.ctl.client.Endpoint;
import org.pdtoolkit.ctl.client.PdClient;

/**
 * Creates a client for one specific member, for requests whose response differs between members.
 */
public final class MemberClient {
    private MemberClient() {}

    public static PdClient client(Invocation call, Endpoint endpoint) {
        return call.session().client(call.settings().connection().withEndpoints(List.of(endpoint)));
    }
}
