package org.pdtoolkit.ctl.model;

import java.util.Optional;
import org.pdtoolkit.ctl.client.Connection;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.Endpoint;
import org.pdtoolkit.ctl.client.Probe;
import org.pdtoolkit.ctl.client.TransportFailure;

/** An address at which no member identified itself, and what that proves. */
public record NoResponse(String url, Evidence evidence, CtlException failure) {
    /** What the failure proves about the member, from the strongest to the weakest claim. */
    public enum Evidence {
        /** The host refuses the connection, so no member listens there. */
        NOT_RUNNING,
        /** A time-out or no route: the host may be off, or only cut off from this machine. */
        UNKNOWN,
        /** A process accepts connections, but pdctl cannot use it. */
        RUNNING
    }

    public NoResponse(String url, Evidence evidence, String message, String hint) {
        this(url, evidence, CtlException.cannotConnect(message, hint));
    }

    static NoResponse of(Endpoint endpoint, CtlException failure) {
        Evidence evidence =
                failure.transport().map(NoResponse::evidenceOf).orElse(Evidence.UNKNOWN);
        return new NoResponse(endpoint.base(), evidence, failure);
    }

    private static Evidence evidenceOf(TransportFailure failure) {
        return switch (failure.kind()) {
            case REFUSED -> Evidence.NOT_RUNNING;
            case TLS, TIMEOUT ->
                    failure.sent() || failure.inHandshake() ? Evidence.RUNNING : Evidence.UNKNOWN;
            // A proxy in front of a stopped member also accepts connections and closes them.
            case NO_ROUTE, UNKNOWN_HOST, OTHER -> Evidence.UNKNOWN;
        };
    }

    public String message() {
        return failure.getMessage();
    }

    public String hint() {
        return failure.hint();
    }

    /** Returns evidence of a running member if its peer port accepts a TCP connection. */
    public static Optional<NoResponse> ofPeerPort(Endpoint peer, Connection connection) {
        if (!Probe.accepts(peer, connection)) {
            return Optional.empty();
        }
        String message = "the peer URL " + peer + " accepts connections";
        return Optional.of(new NoResponse(peer.base(), Evidence.RUNNING, message, ""));
    }
}
