package org.pdtoolkit.pdapi.grpc.region;

import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import org.pdtoolkit.cluster.region.RegionSyncBuffer;
import org.pdtoolkit.pdapi.grpc.PdCallTable;
import org.pdtoolkit.pdapi.grpc.PdCalls;
import org.pdtoolkit.pdapi.grpc.PdChecks;
import org.pdtoolkit.placement.PdScheduling;
import org.pdtoolkit.wire.ClusterErrors;
import org.pdtoolkit.wire.pdpb.PDGrpc;
import org.pdtoolkit.wire.pdpb.SyncRegionRequest;
import org.pdtoolkit.wire.pdpb.SyncRegionResponse;

/**
 * Serves {@code SyncRegions}, which replicates the leader's region cache to followers, including
 * pd-server followers. A follower first receives all regions, or only the changes that it has
 * missed, and then each new change.
 *
 * <p>Source: PD's {@code pkg/syncer/server.go}.
 */
public final class SyncCalls implements PdCalls {
    /** Interval of keepalive messages to followers. */
    public static final long KEEP_ALIVE_MILLIS = 10_000;

    /** The streams are few, because each may keep an old version of all regions in memory. */
    static final int FOLLOWERS_MAX = 32;

    private static final int NAME_MAX = 4_096;

    private final PdChecks checks;
    private final PdScheduling cluster;
    private final RegionSyncBuffer history;
    private final Executor sender;

    /** The open streams by member name. */
    private final Map<String, SyncRegionsStream> followers = new ConcurrentHashMap<>();

    /**
     * @param sender the executor that sends the batches
     */
    public SyncCalls(
            PdChecks checks, PdScheduling cluster, RegionSyncBuffer history, Executor sender) {
        this.checks = checks;
        this.cluster = cluster;
        this.history = history;
        this.sender = sender;
    }

    @Override
    public void addTo(PdCallTable table) {
        table.stream(
                PDGrpc.getSyncRegionsMethod(), ServerCalls.asyncBidiStreamingCall(this::stream));
    }

    private StreamObserver<SyncRegionRequest> stream(StreamObserver<SyncRegionResponse> client) {
        return new SyncRegionsStream(
                this, checks, (ServerCallStreamObserver<SyncRegionResponse>) client);
    }

    PdScheduling cluster() {
        return cluster;
    }

    RegionSyncBuffer history() {
        return history;
    }

    Executor sender() {
        return sender;
    }

    /** Registers a member's stream and closes its previous one. Returns false if it is refused. */
    boolean bind(String member, SyncRegionsStream stream) {
        if (member.length() > NAME_MAX
                || (followers.size() >= FOLLOWERS_MAX && !followers.containsKey(member))) {
            stream.end(
                    Status.RESOURCE_EXHAUSTED.withDescription(
                            "SyncRegions is limited to %d members, and names to %d characters"
                                    .formatted(FOLLOWERS_MAX, NAME_MAX)));
            return false;
        }
        SyncRegionsStream old = followers.put(member, stream);
        if (old != null && old != stream) {
            old.end(ClusterErrors.SYNC_REPLACED.status());
        }
        return true;
    }

    void unbind(SyncRegionsStream stream) {
        followers.values().removeIf(stream::equals);
    }

    /** Notifies all streams that regions have changed. Thread-safe and non-blocking. */
    public void onRegionsChanged() {
        followers.values().forEach(SyncRegionsStream::scheduleSend);
    }

    /** Sends a keepalive to each follower. Call this every {@link #KEEP_ALIVE_MILLIS}. */
    public void keepAlive() {
        followers.values().forEach(SyncRegionsStream::keepAlive);
    }

    /** Closes all streams. Called when this member loses leadership. */
    public void stop() {
        followers.values().forEach(stream -> stream.end(ClusterErrors.SYNC_STOPPED.status()));
    }
}
