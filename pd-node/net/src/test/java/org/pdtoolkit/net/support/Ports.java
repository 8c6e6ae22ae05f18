package org.pdtoolkit.net.support;

import io.grpc.BindableService;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.pdtoolkit.member.peer.Loopback;
import org.pdtoolkit.net.port.ClientPort;
import org.pdtoolkit.net.port.HttpHandler;
import org.pdtoolkit.net.port.PortException;
import org.pdtoolkit.net.port.PortLimits;
import org.pdtoolkit.net.port.PortServices;
import org.pdtoolkit.net.tls.TlsFiles;

/** Opens client ports on free loopback addresses below the ephemeral range. */
public final class Ports {
    private static final int TRIES = 50;

    private Ports() {}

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
        for (int i = 1; ; i++) {
            try {
                return ClientPort.start(
                        List.of(Loopback.candidate()),
                        tls,
                        content,
                        limits,
                        CompletableFuture.completedFuture(null));
            } catch (PortException taken) {
                if (i == TRIES || !taken.getMessage().contains("in use")) {
                    throw taken;
                }
            }
        }
    }

    /** Opens a plaintext gRPC channel to the port's first address. */
    public static ManagedChannel channel(ClientPort port) {
        return NettyChannelBuilder.forAddress(port.addresses().get(0))
                .usePlaintext()
                .directExecutor()
                .build();
    }
}
