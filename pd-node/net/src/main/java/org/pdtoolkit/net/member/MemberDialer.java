package org.pdtoolkit.net.member;

import io.grpc.Deadline;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.channel.ChannelOption;
import io.netty.handler.ssl.SslContext;
import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongPredicate;
import org.pdtoolkit.http.HttpSender;
import org.pdtoolkit.kv.KvException;
import org.pdtoolkit.kv.group.Member;
import org.pdtoolkit.kv.group.MemberUrl;
import org.pdtoolkit.net.port.ForwardedCall;
import org.pdtoolkit.net.port.Outbound;
import org.pdtoolkit.net.tls.TlsContexts;
import org.pdtoolkit.net.tls.TlsFiles;

/**
 * Opens all connections of a process to the client ports of members.
 *
 * <p>A dial resolves every advertised URL again, tries the addresses in the order of {@link
 * ClientUrls}, and keeps the first at which the {@link MemberProbe} finds the wanted member. There
 * is no backoff to outlast a member's absence: a call without a connection dials.
 *
 * <p>Thread-safe and non-blocking.
 */
public final class MemberDialer {
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(3);

    /** The limit for the handshakes and the probe, which a JVM that is starting makes slowly. */
    private static final int PROBE_SECONDS = 10;

    private static final int PING_SECONDS = 10;
    private static final int PING_TIMEOUT_SECONDS = 3;
    private static final int IDLE_MINUTES = 5;

    private final Optional<TlsFiles> tls;
    private final long clusterId;
    private final Duration connectTimeout;
    private final FailingCalls failures;
    private final MemberProbe probe = new MemberProbe();
    private SslContext grpcTls;

    private MemberDialer(
            Optional<TlsFiles> tls, long clusterId, Duration connectTimeout, LongPredicate isDown) {
        this.tls = tls;
        this.clusterId = clusterId;
        this.connectTimeout = connectTimeout;
        this.failures = new FailingCalls(System::nanoTime, isDown);
    }

    /**
     * Returns the dialer of a member.
     *
     * @param isDown whether the peer connection to a member is down too; see {@link FailingCalls}
     */
    public static MemberDialer ofMember(
            Optional<TlsFiles> tls, long clusterId, LongPredicate isDown) {
        return new MemberDialer(tls, clusterId, CONNECT_TIMEOUT, isDown);
    }

    /** Returns the dialer of a process that is no member, and reports its failures itself. */
    public static MemberDialer ofClient(Optional<TlsFiles> tls) {
        return ofClient(tls, CONNECT_TIMEOUT);
    }

    public static MemberDialer ofClient(Optional<TlsFiles> tls, Duration connectTimeout) {
        return new MemberDialer(tls, 0, connectTimeout, member -> true);
    }

    /**
     * Returns new connections, which the caller must close.
     *
     * @param purpose what the calls are for, as logs and {@code pdctl doctor} name it
     */
    public MemberConnections connections(String purpose) {
        return new MemberConnections(this, purpose, false);
    }

    /** Like {@link #connections}, with the flow-control window of {@link ForwardedCall}. */
    public MemberConnections forwarding(String purpose) {
        return new MemberConnections(this, purpose, true);
    }

    public FailingCalls failures() {
        return failures;
    }

    /** Returns whether a URL is tried before the others, because it carries the certificate. */
    public boolean prefers(String url) {
        return ClientUrls.isPreferred(url, tls);
    }

    /**
     * Responds to a call that a proxy has received, if it is a probe. A forwarded probe would make
     * a proxy that finds its own address in the member list dial itself without end.
     *
     * @return whether the call was a probe
     */
    public boolean respondAsProxy(
            ServerCall<byte[], byte[]> call, Metadata headers, long proxiedClusterId) {
        return probe.respondAsProxy(call, headers, proxiedClusterId);
    }

    HttpSender newHttpSender() {
        return TlsContexts.http(tls, connectTimeout);
    }

    public Destination destination(Member member) {
        return new Destination(clusterId, member.id(), member.name(), member.clientUrls());
    }

    /** Returns any voter of this process's cluster besides {@code self}, if one has a URL. */
    public Optional<Destination> anyOtherVoter(List<Member> members, long self) {
        List<String> urls =
                members.stream()
                        .filter(member -> member.id() != self && !member.learner())
                        .flatMap(member -> member.clientUrls().stream())
                        .toList();
        return urls.isEmpty()
                ? Optional.empty()
                : Optional.of(Destination.anyMember(clusterId, urls));
    }

    /** Returns whether a link leads to one of the destination's present URLs. */
    boolean fits(Link link, Destination destination) {
        return destination.urls().contains(link.url())
                || ClientUrls.inCallOrder(destination.urls(), tls).contains(link.url());
    }

    /** Completes if the member still responds on the link. */
    CompletableFuture<?> ping(Link link) {
        return probe.ping(link.channel(), Deadline.after(PING_TIMEOUT_SECONDS, TimeUnit.SECONDS));
    }

    /** Opens a link, or fails with the status UNAVAILABLE. */
    CompletableFuture<Link> dial(Destination destination, boolean forwarding) {
        if (destination.urls().isEmpty()) {
            return CompletableFuture.failedFuture(
                    Status.UNAVAILABLE
                            .withDescription(destination.name() + " has no client URL yet")
                            .asRuntimeException());
        }
        List<LinkRace.Attempt> attempts = new ArrayList<>();
        boolean afterTls = false;
        for (String url : ClientUrls.inCallOrder(destination.urls(), tls)) {
            boolean secure = url.startsWith("https:");
            // Plaintext must not win only because a TLS handshake takes longer.
            attempts.add(
                    new LinkRace.Attempt(
                            () -> dialUrl(url, destination, forwarding), afterTls && !secure));
            afterTls = secure;
        }
        return LinkRace.run(attempts);
    }

    private CompletableFuture<Link> dialUrl(
            String url, Destination destination, boolean forwarding) {
        return CompletableFuture.completedFuture(url)
                .thenCompose(valid -> Outbound.resolve(MemberUrl.of(url).host()))
                .thenCompose(addresses ->
                        LinkRace.run(
                                addresses.stream()
                                        .map(address ->
                                                new LinkRace.Attempt(
                                                        () ->
                                                                open(
                                                                        url,
                                                                        address,
                                                                        destination,
                                                                        forwarding),
                                                        false))
                                        .toList()))
                .exceptionally(failure -> {
                    Status status = Status.fromThrowable(KvException.unwrapped(failure));
                    throw Status.UNAVAILABLE
                            .withDescription(url + ": " + LinkRace.reason(status))
                            .withCause(status.getCause())
                            .asRuntimeException();
                });
    }

    private CompletableFuture<Link> open(
            String url, InetAddress address, Destination destination, boolean forwarding) {
        MemberUrl parsed = MemberUrl.of(url);
        NettyChannelBuilder builder =
                Outbound.grpc(parsed, address)
                        .withOption(
                                ChannelOption.CONNECT_TIMEOUT_MILLIS,
                                Math.toIntExact(connectTimeout.toMillis()))
                        .keepAliveTime(PING_SECONDS, TimeUnit.SECONDS)
                        .keepAliveTimeout(PING_TIMEOUT_SECONDS, TimeUnit.SECONDS)
                        .idleTimeout(IDLE_MINUTES, TimeUnit.MINUTES)
                        .maxInboundMessageSize(Integer.MAX_VALUE)
                        .directExecutor();
        if (forwarding) {
            builder.flowControlWindow(ForwardedCall.WINDOW_BYTES);
        }
        ManagedChannel channel =
                parsed.isSecure()
                        ? builder.sslContext(grpcTls()).build()
                        : builder.usePlaintext().build();
        return probe.verify(channel, destination, Deadline.after(PROBE_SECONDS, TimeUnit.SECONDS))
                .whenComplete((verified, failure) -> {
                    if (failure != null) {
                        channel.shutdownNow();
                    }
                })
                .thenApply(verified -> new Link(url, address, channel));
    }

    private synchronized SslContext grpcTls() {
        if (grpcTls == null) {
            grpcTls = TlsContexts.grpc(tls);
        }
        return grpcTls;
    }
}
