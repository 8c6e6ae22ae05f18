package org.pdtoolkit.net.support;

import io.grpc.BindableService;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.pdtoolkit.net.port.ClientPort;
import org.pdtoolkit.net.port.HttpHandler;
import org.pdtoolkit.net.port.PortLimits;
import org.pdtoolkit.net.port.PortServices;
import org.pdtoolkit.net.tls.TlsFiles;
import org.pdtoolkit.tests.support.Ports;

/** Opens client ports on free loopback addresses . */
public final class ClientPorts {

    private ClientPorts() {}

    public static ClientPort open(List<BindableService> services, HttpHandler http) {
        return open(Optional.empty(), services, http, PortLimits.defaults());
    }

    public static ClientPort open(
            Optional<TlsFiles> tls,
            List<BindableService> services,
            HttpHandler http,
            PortLimits limits) {
        return open(tls, PortServices.of(services, http), limits);
    }

    public static ClientPort open(Optional<TlsFiles> tls, PortServices content, PortLimits limits) {
        return ClientPort.start(
                List.of(Ports.address()),
                tls,
                content,
                limits,
                CompletableFuture.completedFuture(null));
    }

    /** Opens a plaintext gRPC channel to the port's first address. */
    public static ManagedChannel channel(ClientPort port) {
        return NettyChannelBuilder.forAddress(port.addresses().get(0))
                .usePlaintext()
                .directExecutor()
                .build();
    }
}
