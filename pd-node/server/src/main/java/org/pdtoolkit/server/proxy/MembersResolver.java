package org.pdtoolkit.server.proxy;

import io.grpc.Attributes;
import io.grpc.EquivalentAddressGroup;
import io.grpc.NameResolver;
import io.grpc.StatusOr;
import io.grpc.SynchronizationContext;
import java.net.SocketAddress;
import java.util.ArrayList;
import java.util.List;
import org.pdtoolkit.server.proxy.Endpoints.Endpoint;
import org.pdtoolkit.wire.ErrorCatalogue;

/**
 * A gRPC name resolver that returns the members in the order of {@link Endpoints}. gRPC connects to
 * the first reachable one and switches only when that connection fails.
 *
 * <p>The endpoints are read and delivered in the channel's synchronization context, in which gRPC
 * also calls every method. Otherwise an older list could arrive after a newer one and replace it.
 */
final class MembersResolver extends NameResolver {
    private final Endpoints endpoints;
    private final Runnable onChange;
    private Listener2 listener;

    MembersResolver(Endpoints endpoints, SynchronizationContext context) {
        this.endpoints = endpoints;
        this.onChange = () -> context.execute(this::refresh);
    }

    @Override
    public String getServiceAuthority() {
        return "members";
    }

    @Override
    public void start(Listener2 started) {
        listener = started;
        endpoints.onChange(onChange);
        refresh();
    }

    /**
     * Delivers the current addresses. gRPC calls this after a connection has failed, and so learns
     * the new address of a host name, which is not a change of the endpoints.
     */
    @Override
    public void refresh() {
        List<EquivalentAddressGroup> groups = new ArrayList<>();
        for (Endpoint endpoint : endpoints.usableFirst()) {
            groups.add(
                    new EquivalentAddressGroup(
                            List.<SocketAddress>copyOf(endpoint.addresses()),
                            Attributes.newBuilder()
                                    .set(
                                            EquivalentAddressGroup.ATTR_AUTHORITY_OVERRIDE,
                                            endpoint.url().getAuthority())
                                    .build()));
        }
        if (groups.isEmpty()) {
            listener.onError(ErrorCatalogue.PROXY_NO_ENDPOINT.status());
        } else {
            listener.onResult(
                    ResolutionResult.newBuilder()
                            .setAddressesOrError(StatusOr.fromValue(groups))
                            .build());
        }
    }

    @Override
    public void shutdown() {
        endpoints.removeListener(onChange);
    }
}
