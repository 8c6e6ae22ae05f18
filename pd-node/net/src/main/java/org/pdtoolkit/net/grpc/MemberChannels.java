package org.pdtoolkit.net.grpc;

import io.grpc.Channel;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.channel.ChannelOption;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.pdtoolkit.kv.group.MemberUrl;
import org.pdtoolkit.net.port.ForwardedCall;
import org.pdtoolkit.net.port.Outbound;
import org.pdtoolkit.net.tls.ClientUrls;
import org.pdtoolkit.net.tls.TlsContexts;
import org.pdtoolkit.net.tls.TlsFileException;
import org.pdtoolkit.net.tls.TlsFiles;

/**
 * Caches gRPC channels to the client ports of other members, one per URL, opened on first use.
 *
 * <p>Thread-safe and non-blocking.
 */
public final class MemberChannels implements AutoCloseable {
    private static final int CONNECT_TIMEOUT_MILLIS = 3_000;
    private static final int PING_SECONDS = 10;
    private static final int PING_TIMEOUT_SECONDS = 3;
    private static final int IDLE_MINUTES = 5;

    private final Optional<TlsFiles> tls;
    private final boolean forwarding;
    private final Map<String, ManagedChannel> channels = new ConcurrentHashMap<>();

    public MemberChannels(Optional<TlsFiles> tls) {
        this(tls, false);
    }

    private MemberChannels(Optional<TlsFiles> tls, boolean forwarding) {
        this.tls = tls;
        this.forwarding = forwarding;
    }

    /** Returns channels with the flow-control window that {@link ForwardedCall} accounts for. */
    public static MemberChannels forForwarding(Optional<TlsFiles> tls) {
        return new MemberChannels(tls, true);
    }

    /**
     * Returns a channel to the member with these client URLs; see {@link ClientUrls#forChannel}.
     *
     * @param advertised at least one URL
     * @throws IllegalArgumentException if a chosen URL has no host or port
     */
    public Channel to(List<String> advertised) {
        List<ManagedChannel> candidates =
                ClientUrls.forChannel(advertised, tls).stream().map(this::to).toList();
        return candidates.size() == 1 ? candidates.get(0) : new FirstReadyChannel(candidates);
    }

    /**
     * Returns the channel for exactly this URL.
     *
     * @throws IllegalArgumentException if the URL has no host or port
     */
    public ManagedChannel to(String clientUrl) {
        return channels.computeIfAbsent(clientUrl, this::open);
    }

    private ManagedChannel open(String clientUrl) {
        MemberUrl url = MemberUrl.of(clientUrl);
        NettyChannelBuilder builder =
                Outbound.grpc(url)
                        .withOption(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_TIMEOUT_MILLIS)
                        .keepAliveTime(PING_SECONDS, TimeUnit.SECONDS)
                        .keepAliveTimeout(PING_TIMEOUT_SECONDS, TimeUnit.SECONDS)
                        .idleTimeout(IDLE_MINUTES, TimeUnit.MINUTES)
                        .maxInboundMessageSize(Integer.MAX_VALUE)
                        .directExecutor();
        if (forwarding) {
            builder.flowControlWindow(ForwardedCall.WINDOW_BYTES);
        }
        if (!url.isSecure()) {
            return builder.usePlaintext().build();
        }
        try {
            return builder.sslContext(TlsContexts.grpc(tls)).build();
        } catch (TlsFileException e) {
            throw new IllegalArgumentException("cannot set up TLS for " + clientUrl, e);
        }
    }

    @Override
    public void close() {
        channels.values().forEach(ManagedChannel::shutdownNow);
    }
}
