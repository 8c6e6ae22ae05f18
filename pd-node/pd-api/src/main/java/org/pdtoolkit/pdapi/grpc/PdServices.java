package org.pdtoolkit.pdapi.grpc;

import io.grpc.BindableService;
import java.util.List;
import java.util.Optional;
import org.pdtoolkit.net.grpc.MemberChannels;
import org.pdtoolkit.net.tls.TlsFiles;
import org.pdtoolkit.placement.PdCluster;
import org.pdtoolkit.placement.PdLeadership;

/** PD's gRPC services as the client port takes them, with forwarding to the leader. */
public final class PdServices implements AutoCloseable {
    private final MemberChannels channels;
    private final List<BindableService> services;

    /**
     * @param memberId id of this member
     * @param calls all that the services have
     * @param tls files of this node, with which it asks the leader
     */
    public PdServices(
            PdLeadership leadership,
            PdCluster cluster,
            long memberId,
            List<? extends PdCalls> calls,
            Optional<TlsFiles> tls) {
        this.channels = new MemberChannels(tls);
        PdCallTable table =
                new PdCallTable(
                        new PdChecks(leadership, cluster),
                        new Forwarding(leadership, memberId, channels));
        calls.forEach(noun -> noun.addTo(table));
        this.services =
                table.services().stream().<BindableService>map(service -> () -> service).toList();
    }

    public List<BindableService> services() {
        return services;
    }

    /** Closes the connections to leaders. */
    @Override
    public void close() {
        channels.close();
    }
}
