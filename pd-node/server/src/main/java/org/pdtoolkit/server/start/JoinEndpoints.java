package org.pdtoolkit.server.start;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.net.URI;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import javax.net.ssl.SSLException;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;
import org.pdtoolkit.member.peer.PeerHttpClient;
import org.pdtoolkit.net.member.Destination;
import org.pdtoolkit.net.member.MemberConnections;
import org.pdtoolkit.wire.etcdserverpb.ClusterGrpc;

/**
 * Calls the cluster that {@code --join} names. A URL may be that of a client port or a peer port,
 * because pd-server serves the Cluster service on both. A peer port of pd-node does not, but it
 * lists the members' client URLs.
 *
 * <p>Not thread-safe.
 */
final class JoinEndpoints {
    private static final Logger LOG = LogManager.getLogger(JoinEndpoints.class);
    private static final int CALL_SECONDS = 10;

    private final List<String> given;
    private final MemberConnections channels;
    private final ExistingCluster peers;

    /** The URLs to call. The last one that responded is first. */
    private final List<String> urls;

    /** For each client URL that a peer has listed, the id of that peer's cluster. */
    private final Map<String, Long> clusterIds = new HashMap<>();

    private boolean reached;

    /** Whether the last round of calls lost a connection, as opposed to finding no server. */
    private boolean dropped;

    JoinEndpoints(List<String> given, MemberConnections channels, ExistingCluster peers) {
        this.given = given;
        this.channels = channels;
        this.peers = peers;
        this.urls = new ArrayList<>(given);
    }

    /**
     * Returns the first successful response.
     *
     * @throws StatusRuntimeException the most informative failure, if no URL succeeds
     */
    <T> T call(Function<ClusterGrpc.ClusterBlockingStub, T> request) {
        try {
            return callInOrder(request);
        } catch (StatusRuntimeException e) {
            if (reached || !resolvePeerUrls()) {
                throw e;
            }
            return callInOrder(request);
        }
    }

    private <T> T callInOrder(Function<ClusterGrpc.ClusterBlockingStub, T> request) {
        StatusRuntimeException failure = null;
        dropped = false;
        for (String url : List.copyOf(urls)) {
            try {

                T response = request.apply(stub(url));
                reached = true;
                urls.remove(url);
                urls.add(0, url);
                return response;
            } catch (StatusRuntimeException e) {
                dropped |=
                        isDropped(e.getStatus())
                                && (clusterIds.isEmpty() || clusterIds.containsKey(url));
                if (failure == null || rank(e.getStatus()) > rank(failure.getStatus())) {
                    failure = e;
                }
            }
        }
        throw failure;
    }

    private ClusterGrpc.ClusterBlockingStub stub(String url) {
        // An advertised URL, such as a loopback address, can lead to another cluster from here.
        Destination member = Destination.anyMember(clusterIds.getOrDefault(url, 0L), List.of(url));
        return ClusterGrpc.newBlockingStub(channels.to(member))
                .withDeadlineAfter(CALL_SECONDS, TimeUnit.SECONDS);
    }

    /**
     * Adds the client URLs from the first peer port that lists any, and returns whether one did.
     */
    private boolean resolvePeerUrls() {
        boolean starting = false;
        for (String url : given) {
            Optional<PeerHttpClient.Listing> listing = peers.membersViaPeer(URI.create(url));
            if (listing.isEmpty()) {
                continue;
            }
            List<String> clients =
                    listing.get().members().stream()
                            .flatMap(member -> member.clientUrls().stream())
                            .distinct()
                            .toList();
            if (!clients.isEmpty()) {
                LOG.info("joining through a peer URL: url={} client-urls={}", url, clients);
                clients.forEach(client -> clusterIds.put(client, listing.get().clusterId()));
                urls.removeAll(clients);
                urls.addAll(0, clients);
                return true;
            }
            starting = true;
        }
        if (starting) {
            throw Status.DEADLINE_EXCEEDED
                    .withDescription("no member has published its client URLs yet")
                    .asRuntimeException();
        }
        return false;
    }

    /**
     * Returns whether the last call may succeed if repeated. That includes a lost connection, such
     * as one that a load balancer closed, and a cluster that responded before and is unreachable
     * now.
     */
    boolean shouldRetry(Status status) {
        return isRetriable(status) || (rank(status) == 0 && (dropped || reached));
    }

    private static boolean isDropped(Status status) {
        for (Throwable cause = status.getCause(); cause != null; cause = cause.getCause()) {
            if (cause instanceof ConnectException
                    || cause instanceof NoRouteToHostException
                    || cause instanceof UnknownHostException
                    || cause instanceof SSLException) {
                return false;
            }
        }
        return status.getCode() == Status.Code.UNAVAILABLE;
    }

    /** Returns the next step after a failed call. */
    String hint() {
        if (reached || clusterIds.isEmpty()) {
            return "--join takes the client URLs (port 2379 by default) or peer URLs (port 2380)"
                    + " of a running cluster";
        }
        return "The cluster advertises the client URLs "
                + String.join(",", urls.stream().filter(clusterIds::containsKey).toList())
                + "; this member must be able to call one of them";
    }

    /** Ranks failures, so that a dead entry of the list cannot hide a member's response. */
    private static int rank(Status status) {
        Status.Code code = status.getCode();
        if (code == Status.Code.PERMISSION_DENIED || code == Status.Code.UNAUTHENTICATED) {
            return 3;
        }
        if (isRetriable(status)) {
            return 2;
        }
        return code == Status.Code.UNAVAILABLE || code == Status.Code.INTERNAL ? 0 : 1;
    }

    /**
     * Returns whether to retry: yes for a timeout or a temporary cluster error, no for a wrong
     * address.
     */
    private static boolean isRetriable(Status status) {
        return status.getCode() == Status.Code.DEADLINE_EXCEEDED
                || (status.getCode() == Status.Code.UNAVAILABLE
                        && reason(status).startsWith("etcdserver: "))
                || reason(status).contains("not enough started members")
                || reason(status).contains("not supported for learner")
                || isLearnerConflict(status);
    }

    /**
     * Returns whether a learner is in the way, which ends with its promotion, or when the cluster
     * notices that it has died.
     */
    static boolean isLearnerConflict(Status status) {
        return reason(status).contains("too many learner")
                || reason(status).contains("member ID already exist");
    }

    static String reason(Status status) {
        return status.getDescription() == null ? status.toString() : status.getDescription();
    }
}
