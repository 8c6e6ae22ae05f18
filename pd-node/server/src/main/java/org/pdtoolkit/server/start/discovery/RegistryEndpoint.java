package org.pdtoolkit.server.start.discovery;

import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.channel.ChannelOption;
import io.netty.handler.ssl.SslContext;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.pdtoolkit.config.DiscoverySettings;
import org.pdtoolkit.config.DiscoverySettings.Timeouts;
import org.pdtoolkit.config.DiscoverySettings.Transport;
import org.pdtoolkit.kv.group.MemberUrl;
import org.pdtoolkit.member.start.NodeStartException;
import org.pdtoolkit.net.port.Outbound;
import org.pdtoolkit.net.tls.TlsContexts;
import org.pdtoolkit.units.TlsFileException;

/** One gRPC endpoint of a registry. It connects on first use. */
final class RegistryEndpoint implements AutoCloseable {
    private final String text;
    private final ManagedChannel channel;

    private RegistryEndpoint(String text, ManagedChannel channel) {
        this.text = text;
        this.channel = channel;
    }

    static List<RegistryEndpoint> all(DiscoverySettings.Registry settings) {
        return settings.endpoints().stream()
                .map(text -> open(text, settings.transport(), settings.times()))
                .toList();
    }

    private static RegistryEndpoint open(String text, Transport transport, Timeouts times) {
        String scheme = transport.plainText() ? "http://" : "https://";
        MemberUrl url = MemberUrl.of(text.contains("://") ? text : scheme + text);
        NettyChannelBuilder builder =
                Outbound.grpc(url)
                        .withOption(
                                ChannelOption.CONNECT_TIMEOUT_MILLIS,
                                Math.toIntExact(times.dialMillis()))
                        .keepAliveTime(times.keepaliveMillis(), TimeUnit.MILLISECONDS)
                        .keepAliveTimeout(times.keepaliveTimeout(), TimeUnit.MILLISECONDS);
        if (url.isSecure()) {
            builder.sslContext(tls(transport));
        } else {
            builder.usePlaintext();
        }
        return new RegistryEndpoint(text, builder.build());
    }

    private static SslContext tls(Transport transport) {
        try {
            return TlsContexts.grpc(
                    transport.cert(),
                    transport.key(),
                    transport.authorities(),
                    transport.acceptAnyCertificate());
        } catch (TlsFileException e) {
            throw new NodeStartException(
                    "cannot set up TLS for the discovery endpoints from discovery-cacert,"
                            + " discovery-cert and discovery-key: "
                            + e.getMessage(),
                    e);
        }
    }

    /**
     * Returns the channel. Resets gRPC's backoff, so that a failed connection is retried
     * immediately.
     */
    ManagedChannel channel() {
        channel.resetConnectBackoff();
        return channel;
    }

    @Override
    public void close() {
        channel.shutdownNow();
    }

    @Override
    public String toString() {
        return text;
    }
}
