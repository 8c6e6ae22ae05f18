package org.pdtoolkit.pdapi.grpc;

import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.Metadata;
import io.grpc.ServerCallHandler;
import io.grpc.Status;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.pdtoolkit.pdapi.access.EndpointTable.Loading;
import org.pdtoolkit.placement.PdCluster;
import org.pdtoolkit.placement.PdLeadership;
import org.pdtoolkit.schedule.cluster.PeerIds;
import org.pdtoolkit.wire.ErrorCatalogue;
import org.pdtoolkit.wire.pdpb.RequestHeader;
import org.pdtoolkit.wire.pdpb.ResponseHeader;

/**
 * The preconditions that PD's gRPC calls share. {@link PdCallTable} checks them for unary calls.
 * Streaming handlers check them for each message, wherever PD does.
 *
 * <p>Thread-safe and non-blocking.
 */
public final class PdChecks {
    /**
     * The header that allows a follower to serve a call. Only its presence matters, not its value.
     */
    static final Metadata.Key<String> ALLOW_FOLLOWER =
            Metadata.Key.of("pd-allow-follower-handle", Metadata.ASCII_STRING_MARSHALLER);

    private static final Context.Key<Boolean> FOLLOWER_ALLOWED =
            Context.keyWithDefault("follower allowed", false);

    private final PdLeadership leadership;
    private final PdCluster cluster;
    private final Headers headers = new Headers();

    public PdChecks(PdLeadership leadership, PdCluster cluster) {
        this.leadership = leadership;
        this.cluster = cluster;
    }

    /** Returns whether this node is currently serving as the PD leader. */
    public boolean serving() {
        return leadership.serving();
    }

    public long clusterId() {
        return cluster.clusterId();
    }

    public PeerIds idPool() {
        return cluster.idPool();
    }

    public boolean bootstrapped() {
        return cluster.bootstrapped();
    }

    /** Returns "not leader" if this node is about to lead, or led a moment ago. */
    public Optional<Status> leaderChangeRefusal() {
        return leadership.isChangingLeader()
                ? Optional.of(ErrorCatalogue.NOT_LEADER.status())
                : Optional.empty();
    }

    /** Returns the header of a successful response. */
    public ResponseHeader header() {
        return headers.success(cluster.clusterId());
    }

    /** Returns the error status if this node cannot serve a leader-only request, or else empty. */
    public Optional<Status> refusal(RequestHeader request) {
        return refusal(leadership.serving(), request.getClusterId());
    }

    /**
     * Returns the error status if this node cannot accept a heartbeat with this cluster ID, or else
     * empty. Unlike {@link #refusal}, this check also passes while the leader has briefly suspended
     * serving because it cannot confirm its leadership.
     */
    public Optional<Status> heartbeatRefusal(long requestedCluster) {
        return refusal(leadership.promoted(), requestedCluster);
    }

    /** Returns whether this member is not the leader and knows of no other leader. */
    public boolean leaderless() {
        return !leadership.promoted() && leadership.leader().isEmpty();
    }

    private Optional<Status> refusal(boolean leads, long requestedCluster) {
        if (cluster.clusterId() == 0) {
            return Optional.of(ErrorCatalogue.SERVER_NOT_STARTED.status());
        }
        if (!leads) {
            return Optional.of(ErrorCatalogue.NOT_LEADER.status());
        }
        return clusterIdRefusal(cluster.clusterId(), requestedCluster);
    }

    /**
     * Returns the error status if this node has not started or the cluster ID does not match, or
     * else empty.
     */
    public Optional<Status> clusterRefusal(RequestHeader request) {
        return cluster.clusterId() == 0
                ? Optional.of(ErrorCatalogue.SERVER_NOT_STARTED.status())
                : clusterIdRefusal(cluster.clusterId(), request.getClusterId());
    }

    public static Optional<Status> clusterIdRefusal(long own, long requested) {
        if (own == requested) {
            return Optional.empty();
        }
        return Optional.of(
                ErrorCatalogue.CLUSTER_ID_MISMATCH.status(
                        Long.toUnsignedString(own), Long.toUnsignedString(requested)));
    }

    /**
     * Checks the preconditions of a unary call.
     *
     * @throws io.grpc.StatusRuntimeException if this node cannot serve the caller
     * @throws HeaderError if the cluster is not ready for the call
     */
    void check(Access access, Loading loading, RequestHeader request) {
        if (!answersWhileLoading(loading)) {
            check(access, request);
            return;
        }
        raise(clusterRefusal(request));
        if (loading == Loading.DECLINES) {
            throw HeaderError.of(ErrorCatalogue.LOADING_REGIONS);
        }
    }

    /** Returns whether this leader loads its regions, and answers such a call meanwhile. */
    boolean answersWhileLoading(Loading loading) {
        return (loading == Loading.SERVES || loading == Loading.DECLINES)
                && leadership.loadingLeader().isPresent();
    }

    /** See {@link PdLeadership#endOfLoad}. */
    public CompletableFuture<Void> endOfLoad() {
        return leadership.endOfLoad();
    }

    /** Like {@link #refusal}, for a request that needs no region. */
    public Optional<Status> refusalWithoutRegions(RequestHeader request) {
        return refusal(leadership.servingWithoutRegions(), request.getClusterId());
    }

    private void check(Access access, RequestHeader request) {
        switch (access) {
            case ANY_MEMBER -> {
                if (cluster.clusterId() == 0) {
                    throw HeaderError.of(ErrorCatalogue.CLUSTER_ID_NOT_READY);
                }
            }
            case LEADER -> requireLeader(request);
            case BOOTSTRAPPED -> {
                requireLeader(request);
                requireBootstrapped();
            }
            case BOOTSTRAPPED_FIRST -> {
                requireBootstrapped();
                requireLeader(request);
            }
            case BOOTSTRAPPED_OR_FOLLOWER -> {
                if (leadership.serving()) {
                    requireLeader(request);
                    requireBootstrapped();
                } else {
                    requireFollowerAllowed(request);
                }
            }
        }
    }

    private void requireLeader(RequestHeader request) {
        raise(refusal(request));
    }

    private void requireBootstrapped() {
        if (!cluster.bootstrapped()) {
            throw HeaderError.of(ErrorCatalogue.NOT_BOOTSTRAPPED);
        }
    }

    private void requireFollowerAllowed(RequestHeader request) {
        if (cluster.clusterId() == 0) {
            throw ErrorCatalogue.SERVER_NOT_STARTED.status().asRuntimeException();
        }
        if (!FOLLOWER_ALLOWED.get()) {
            throw ErrorCatalogue.FOLLOWER_READ_NOT_ASKED.status().asRuntimeException();
        }
        raise(clusterIdRefusal(cluster.clusterId(), request.getClusterId()));
    }

    private static void raise(Optional<Status> refusal) {
        if (refusal.isPresent()) {
            throw refusal.get().asRuntimeException();
        }
    }

    /**
     * Wraps a handler so that the gRPC context records whether the client allows a follower to
     * serve the call. {@link #check} reads that flag.
     */
    static <Q, A> ServerCallHandler<Q, A> withFollowerAllowed(ServerCallHandler<Q, A> next) {
        return (call, metadata) ->
                Contexts.interceptCall(
                        Context.current()
                                .withValue(FOLLOWER_ALLOWED, metadata.containsKey(ALLOW_FOLLOWER)),
                        call,
                        metadata,
                        next);
    }
}
