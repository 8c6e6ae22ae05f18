package org.pdtoolkit.tests.process;

import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.pdtoolkit.net.tls.TlsContexts;
import org.pdtoolkit.net.tls.TlsFiles;
import org.pdtoolkit.tests.support.Await;
import org.pdtoolkit.wire.pdpb.GetMembersRequest;
import org.pdtoolkit.wire.pdpb.GetMembersResponse;
import org.pdtoolkit.wire.pdpb.Member;
import org.pdtoolkit.wire.pdpb.PDGrpc;

/** gRPC connections to the members, with leader discovery. Thread-safe. */
public final class PdEndpoints implements AutoCloseable {
    private static final int CALL_MILLIS = 500;
    private static final long TRICKLE_NANOS = 200_000_000;

    private final List<String> urls;
    private final Optional<TlsFiles> tls;
    private final Map<String, ManagedChannel> channels = new ConcurrentHashMap<>();

    private volatile FailureListener failures = (call, startNanos, error) -> {};
    private volatile Duration loadTimeout = Duration.ofSeconds(1);
    private volatile boolean quiet;
    private volatile long pauseNanosMin;

    /** Receives the failed calls of load generators, from any thread. */
    public interface FailureListener {
        void onFailure(String call, long startNanos, String error);
    }

    public PdEndpoints(List<String> urls) {
        this(urls, Optional.empty());
    }

    /** Connects with TLS if files are given, and in plaintext otherwise. */
    public PdEndpoints(List<String> urls, Optional<TlsFiles> tls) {
        this.urls = List.copyOf(urls);
        this.tls = tls;
    }

    public List<String> urls() {
        return urls;
    }

    /**
     * Returns the channel to a client URL, creating it on first use. The channel reconnects quickly
     * after a failure.
     */
    public ManagedChannel channel(String url) {
        return channels.computeIfAbsent(url, this::connect);
    }

    private ManagedChannel connect(String url) {
        NettyChannelBuilder builder =
                NettyChannelBuilder.forTarget(url.substring(url.indexOf("//") + 2));
        if (tls.isPresent()) {
            builder.sslContext(TlsContexts.grpc(tls));
        } else {
            builder.usePlaintext();
        }
        return builder.directExecutor().build();
    }

    public Optional<GetMembersResponse> members(String url) {
        try {
            return Optional.of(getMembers(url));
        } catch (StatusRuntimeException e) {
            return Optional.empty();
        }
    }

    private GetMembersResponse getMembers(String url) {
        ManagedChannel channel = channel(url);
        try {
            return PDGrpc.newBlockingStub(channel)
                    .withDeadlineAfter(CALL_MILLIS, TimeUnit.MILLISECONDS)
                    .getMembers(GetMembersRequest.getDefaultInstance());
        } catch (StatusRuntimeException e) {
            channel.resetConnectBackoff();
            throw e;
        }
    }

    /**
     * Returns the members as a running member sees them, however slowly it responds. A member that
     * is starting responds with an error in the header and no members, and is asked again. If it
     * never responds, the error has the outcome of the last call.
     */
    public GetMembersResponse awaitMembers(String url) {
        String what = "the members at " + url;
        return Await.value(
                what,
                () ->
                        Await.success(
                                what,
                                () -> getMembers(url),
                                StatusRuntimeException.class::isInstance),
                response -> !response.getHeader().hasError());
    }

    /** Returns the member that names itself as the leader, which it does only while it serves. */
    public Optional<Member> servingLeader() {
        return urls.stream()
                .flatMap(url ->
                        members(url)
                                .map(GetMembersResponse::getLeader)
                                .filter(leader -> leader.getClientUrlsList().contains(url))
                                .stream())
                .findFirst();
    }

    /** Waits until a leader serves, and returns its client URL. */
    public String awaitServingLeader() {
        return awaitLeader(Await.LIMIT).getClientUrls(0);
    }

    Member awaitLeader(Duration timeout) {
        AtomicReference<Member> found = new AtomicReference<>();
        Await.until(
                "a serving PD leader",
                timeout,
                () -> {
                    servingLeader().ifPresent(found::set);
                    return found.get() != null;
                });
        return found.get();
    }

    /**
     * Returns the leader's client URL, from the first member that knows a leader. As with PD, a
     * follower names the leader as soon as it has the leader key, before it serves. A caller that
     * does not retry needs {@link #awaitServingLeader}.
     */
    public Optional<String> leaderUrl() {
        for (String url : urls) {
            GetMembersResponse members = members(url).orElse(null);
            if (members != null
                    && members.hasLeader()
                    && members.getLeader().getClientUrlsCount() > 0) {
                return Optional.of(members.getLeader().getClientUrls(0));
            }
        }
        return Optional.empty();
    }

    /**
     * Returns the client URL of a datacentre's TSO allocator, from the first member that knows it.
     */
    public Optional<String> allocatorUrl(String datacentre) {
        for (String url : urls) {
            GetMembersResponse members = members(url).orElse(null);
            if (members != null
                    && members.getTsoAllocatorLeadersMap().containsKey(datacentre)
                    && members.getTsoAllocatorLeadersOrThrow(datacentre).getClientUrlsCount() > 0) {
                return Optional.of(
                        members.getTsoAllocatorLeadersOrThrow(datacentre).getClientUrls(0));
            }
        }
        return Optional.empty();
    }

    /**
     * Waits for a condition, such as a node start, and meanwhile throttles the load generators to
     * free CPU time.
     */
    public void awaitQuietly(String what, Duration timeout, BooleanSupplier done) {
        quiet = true;
        try {
            Await.until(what, timeout, done::getAsBoolean);
        } finally {
            quiet = false;
        }
    }

    /** Makes the load generators on these endpoints pause at least this long between requests. */
    public PdEndpoints paced(Duration pause) {
        pauseNanosMin = pause.toNanos();
        return this;
    }

    /** Makes the load generators wait this long for a response, and report each failed call. */
    public PdEndpoints reportingTo(FailureListener listener, Duration timeout) {
        failures = listener;
        loadTimeout = timeout;
        return this;
    }

    FailureListener failures() {
        return failures;
    }

    long loadTimeoutMillis() {
        return loadTimeout.toMillis();
    }

    /**
     * Sleeps between two requests of a load generator; sleeps longer while the load is throttled.
     */
    public void pause(long nanos) {
        LockSupport.parkNanos(quiet ? TRICKLE_NANOS : Math.max(nanos, pauseNanosMin));
    }

    public long clusterId() {
        for (String url : urls) {
            long id = members(url).map(m -> m.getHeader().getClusterId()).orElse(0L);
            if (id != 0) {
                return id;
            }
        }
        return 0;
    }

    @Override
    public void close() {
        channels.values().forEach(ManagedChannel::shutdownNow);
    }
}
