package org.pdtoolkit.pdapi.grpc.region;

import io.grpc.Status;
import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.ClientResponseObserver;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;
import org.pdtoolkit.cluster.region.RegionSyncBuffer;
import org.pdtoolkit.cluster.region.SyncMessages;
import org.pdtoolkit.kv.group.Member;
import org.pdtoolkit.net.member.MemberConnections;
import org.pdtoolkit.placement.PdCluster;
import org.pdtoolkit.placement.PdLeadership;
import org.pdtoolkit.placement.cluster.RunningCluster;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.region.RegionValidator;
import org.pdtoolkit.wire.pdpb.PDGrpc;
import org.pdtoolkit.wire.pdpb.RequestHeader;
import org.pdtoolkit.wire.pdpb.SyncRegionRequest;
import org.pdtoolkit.wire.pdpb.SyncRegionResponse;

/**
 * Synchronizes the region cache from the PD leader while this member is a follower. The member can
 * then serve clients that allow follower reads, and has all regions as soon as it becomes the
 * leader.
 *
 * <p>Source: PD's {@code pkg/syncer/client.go}.
 *
 * <p>{@link #tick} must always be called from the same thread. The other methods are thread-safe.
 */
public final class RegionSyncClient implements AutoCloseable {
    /** Interval for checking whether the leader has changed. */
    public static final long TICK_MILLIS = 1_000;

    private static final int GRACE_TICKS = 30;

    /**
     * The size of the messages that may be received but not yet handled, besides the last one. Flow
     * control holds back the rest. Earlier releases do not limit the size of a message.
     */
    private static final int QUEUED_BYTES_MAX = 2 << 20;

    /** The heap that a queued message takes besides its regions. */
    private static final int MESSAGE_BYTES = 1 << 10;

    private static final Logger LOG = LogManager.getLogger(RegionSyncClient.class);

    private final PdLeadership leadership;
    private final PdCluster identity;
    private final RunningCluster cluster;
    private final RegionSyncBuffer history;
    private final String name;
    private final List<String> clientUrls;
    private final MemberConnections channels;

    private long followed;

    /** For how many more ticks the regions count as current without a sync. */
    private volatile int graceTicks;

    /** The stream from the leader, or null if there is none. */
    private volatile Stream stream;

    /**
     * @param name this member's name
     * @param clientUrls this member's client URLs
     */
    public RegionSyncClient(
            PdLeadership leadership,
            PdCluster identity,
            RunningCluster cluster,
            RegionSyncBuffer history,
            String name,
            List<String> clientUrls,
            MemberConnections channels) {
        this.leadership = leadership;
        this.identity = identity;
        this.cluster = cluster;
        this.history = history;
        this.name = name;
        this.clientUrls = clientUrls;
        this.channels = channels;
    }

    /** Returns whether this member has caught up with the leader and is receiving its changes. */
    public boolean isInSync() {
        Stream current = stream;
        return current != null && current.inSync;
    }

    /**
     * Returns whether this member could lead with the regions that it has: it leads or is in sync,
     * or that was so a moment ago. A change of leader interrupts every follower's sync.
     */
    public boolean holdsRegions() {
        return isCurrent() || graceTicks > 0;
    }

    private boolean isCurrent() {
        return isInSync() || identity.bootstrapped();
    }

    /**
     * Opens a stream to the leader if the leader has changed or the previous stream has ended.
     *
     * @param bootstrapped whether this member has seen the cluster's bootstrap. A leader refuses
     *     the stream before that, so the same leader is not asked again
     */
    public void tick(boolean bootstrapped) {
        graceTicks = isCurrent() ? GRACE_TICKS : Math.max(0, graceTicks - 1);
        Optional<Member> leader = leadership.serving() ? Optional.empty() : leadership.leader();
        long wanted = leader.map(Member::id).orElse(0L);
        Stream current = stream;
        if (current != null && (wanted != followed || (current.ended && bootstrapped))) {
            current.cancel();
            stream = null;
        }
        if (wanted != 0 && stream == null && !leader.get().clientUrls().isEmpty()) {
            followed = wanted;
            Stream opened = new Stream(leader.get(), !bootstrapped);
            stream = opened;
            PDGrpc.newStub(channels.to(leader.get())).syncRegions(opened);
            opened.sendRequest();
        }
    }

    /** Discards the sync position, so that the next stream performs a full sync. Thread-safe. */
    public void restart() {
        history.restart(0);
        graceTicks = 0;
        Stream current = stream;
        if (current != null) {
            current.cancel();
        }
    }

    @Override
    public void close() {
        Stream current = stream;
        if (current != null) {
            current.cancel();
        }
        channels.close();
    }

    private final class Stream
            implements ClientResponseObserver<SyncRegionRequest, SyncRegionResponse> {
        private ClientCallStreamObserver<SyncRegionRequest> server;

        /**
         * True during a full sync. In a full sync, a response's {@code start_index} is the number
         * of regions sent so far; otherwise it is an index into the leader's history of region
         * changes.
         */
        private volatile boolean everything;

        private volatile boolean inSync;
        private volatile boolean ended;

        private final AtomicLong queuedBytes = new AtomicLong();

        private final Member source;

        /** Whether the leader may refuse the stream, because the cluster is not bootstrapped. */
        private final boolean early;

        Stream(Member source, boolean early) {
            this.source = source;
            this.early = early;
        }

        @Override
        public void beforeStart(ClientCallStreamObserver<SyncRegionRequest> leader) {
            server = leader;
            leader.disableAutoRequestWithInitial(1);
        }

        void sendRequest() {
            SyncRegionRequest.Builder request =
                    SyncRegionRequest.newBuilder()
                            .setHeader(
                                    RequestHeader.newBuilder().setClusterId(identity.clusterId()))
                            .setStartIndex(history.next());
            request.getMemberBuilder().setName(name).addAllClientUrls(clientUrls);
            server.onNext(request.build());
        }

        void cancel() {
            stopped();
            server.cancel("the follower closed the region sync stream", null);
        }

        @Override
        public void onNext(SyncRegionResponse message) {
            if (ended) {
                return;
            }
            if (message.getHeader().hasError()) {
                onFailure(
                        Status.UNKNOWN.withDescription(
                                message.getHeader().getError().getMessage()));
                ended = true;
                return;
            }
            channels.onCallSuccess(source);
            List<Region> regions = SyncMessages.regions(message);
            boolean first = !inSync && !everything && message.getStartIndex() == 0;
            everything = !regions.isEmpty() && (everything || first);
            // Drop malformed regions. A leader that runs an earlier release may send them.
            List<Region> valid =
                    regions.stream().filter(one -> RegionValidator.problem(one) == null).toList();
            valid.forEach(identity.idPool()::observe);
            // The callback must not keep the message, which has a copy of each key.
            long from = message.getStartIndex();
            CompletionStage<Void> room =
                    everything
                            ? cluster.collectSyncedRegions(valid)
                            : cluster.applySyncedRegions(valid, () -> onApplied(from, regions));
            requestNext(MESSAGE_BYTES + message.getSerializedSize(), room);
        }

        /** Requests a message now, or once the last one is handled if too many bytes are queued. */
        private void requestNext(int bytes, CompletionStage<Void> handled) {
            boolean full = queuedBytes.addAndGet(bytes) > QUEUED_BYTES_MAX;
            handled.thenRun(() -> {
                queuedBytes.addAndGet(-bytes);
                if (full) {
                    server.request(1);
                }
            });
            if (!full) {
                server.request(1);
            }
        }

        /**
         * Appends the applied regions to this member's history of region changes. Runs on the
         * "regions" thread, and only while this member is a follower.
         */
        private void onApplied(long from, List<Region> regions) {
            if (history.next() != from) {
                history.restart(from);
            }
            regions.forEach(history::add);
            if (!inSync && !ended) {
                inSync = true;
                graceTicks = GRACE_TICKS;
                LOG.info(
                        "this follower's region cache is in sync with the PD leader: next={}",
                        history.next());
            }
        }

        @Override
        public void onError(Throwable failure) {
            if (!ended) {
                LOG.debug("region sync from the leader failed: {}", failure.toString());
                onFailure(Status.fromThrowable(failure));
            }
            stopped();
        }

        private void onFailure(Status status) {
            if (!early) {
                channels.onCallFailure(source, status);
            }
        }

        @Override
        public void onCompleted() {
            stopped();
        }

        private void stopped() {
            inSync = false;
            ended = true;
            if (everything) {
                // Keep what has arrived of an interrupted full sync.
                everything = false;
                cluster.applySyncedRegions(List.of(), () -> {});
            }
        }
    }
}
