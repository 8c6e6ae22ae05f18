package org.pdtoolkit.ctl.cli;

import java.util.List;
import org.pdtoolkit.ctl.client.Endpoint;
import org.pdtoolkit.ctl.client.PdClient;

/** Asks one member only, where the others would answer something else. */
public final class OneMember {
    private OneMember() {}

    public static PdClient client(Invocation call, Endpoint endpoint) {
        return call.session().client(call.settings().connection().to(List.of(endpoint)));
    }
}
