package org.pdtoolkit.pdapi.grpc;

import io.grpc.BindableService;
import io.grpc.ServerInterceptor;
import java.util.List;
import org.pdtoolkit.net.member.MemberConnections;
import org.pdtoolkit.net.member.MemberDialer;

/** Builds PD's gRPC services for the client port, including forwarding to the leader. */
public final class PdServices implements AutoCloseable {
    /** The header with which a client asks a follower to forward its call to the leader. */
    public static final String FORWARDED_HOST = "pd-forwarded-host";

    private final MemberConnections channels;
    private final Forwarding forwarding;
    private final List<BindableService> services;

    /**
     * Builds the services.
     *
     * @param memberId the ID of this member
     * @param calls the handlers of all services
     * @param members connects to the leader
     */
    public PdServices(
            CallAdmission admission,
            long memberId,
            List<? extends PdCalls> calls,
            MemberDialer members) {
        this.channels = members.forwarding("gRPC forwarding");
        this.forwarding = new Forwarding(admission.leadership(), memberId, channels);
        PdCallTable table = new PdCallTable(admission, forwarding);
        calls.forEach(group -> group.addTo(table));
        this.services =
                table.services().stream().<BindableService>map(service -> () -> service).toList();
    }

    public List<BindableService> services() {
        return services;
    }

    /** Returns an interceptor for any service that forwards the calls of a proxy to the leader. */
    public ServerInterceptor proxyForwarding() {
        return forwarding.forProxies();
    }

    /** Closes the connections used for forwarding. */
    @Override
    public void close() {
        channels.close();
    }
}
