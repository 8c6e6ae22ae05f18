package org.pdtoolkit.pdapi.http;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.hc.core5.http.ClassicHttpRequest;
import org.pdtoolkit.api.MemberApi;
import org.pdtoolkit.http.HttpResult;
import org.pdtoolkit.http.HttpSender;
import org.pdtoolkit.kv.group.Member;
import org.pdtoolkit.net.member.Destination;
import org.pdtoolkit.net.member.MemberConnections;
import org.pdtoolkit.net.member.MemberDialer;

/** Sends HTTP requests to other members. Thread-safe and non-blocking. */
public final class MemberClient implements AutoCloseable {
    private static final Duration PING_TIMEOUT = Duration.ofSeconds(3);
    // A request waits for the warm-up and then for a ping, and pdctl gives up after 10 s.
    private static final Duration WARM_UP_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(30);

    private final MemberConnections pings;
    private final MemberConnections requests;
    private final MemberDialer members;
    private final long ownId;
    private CompletableFuture<Boolean> warmUp;

    public MemberClient(MemberDialer members, long ownId) {
        this.members = members;
        this.ownId = ownId;
        pings = members.connections("health checks");
        requests = members.connections("HTTP forwarding");
    }

    /**
     * Completes once this member has pinged itself for the first time. Never fails.
     *
     * <p>The first ping of a process initializes the gRPC and HTTP clients. On a busy machine that
     * can take longer than a ping may, and says nothing about the health of the pinged member.
     */
    public synchronized CompletableFuture<?> warmUp(List<Member> all) {
        for (Member member : all) {
            if (warmUp == null && member.id() == ownId && !member.clientUrls().isEmpty()) {
                warmUp = ping(member, WARM_UP_TIMEOUT);
            }
        }
        return warmUp == null ? CompletableFuture.completedFuture(null) : warmUp;
    }

    /** Returns whether a member responds to a ping, and reports no damage. Never fails. */
    public CompletableFuture<Boolean> ping(Member member) {
        return ping(member, PING_TIMEOUT);
    }

    private CompletableFuture<Boolean> ping(Member member, Duration timeout) {
        ClassicHttpRequest request = HttpSender.request("GET", MemberApi.PING.path());
        request.addHeader(PdApi.ALLOW_FOLLOWER, "true");
        return pings.send(destination(member), request, timeout, HttpResult::read)
                .orTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS)
                .handle((response, failure) -> failure == null && isHealthy(member, response));
    }

    /** Compares the name, because a proxy in front of several members passes the dialer's probe. */
    private static boolean isHealthy(Member member, HttpResult response) {
        return response.status() == 200
                && response.header(ClusterEndpoints.STORAGE_DAMAGED).isEmpty()
                && response.header(PdApi.MEMBER_NAME)
                        .map(PdApi.headerValue(member.name())::equals)
                        .orElse(true);
    }

    Destination destination(Member member) {
        return members.destination(member);
    }

    Optional<Destination> anyOtherVoter(List<Member> all, long self) {
        return members.anyOtherVoter(all, self);
    }

    /** See {@link MemberConnections#sendWithin}. */
    CompletableFuture<HttpResult> send(Destination member, ClassicHttpRequest request) {
        return requests.sendWithin(member, request, REQUEST_TIMEOUT);
    }

    @Override
    public void close() {
        pings.close();
        requests.close();
    }
}
