package org.pdtoolkit.pdapi.grpc.region;

import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.ClientResponseObserver;
import java.util.List;
import java.util.Optional;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;
import org.pdtoolkit.cluster.region.RegionHistory;
import org.pdtoolkit.cluster.region.SyncMessages;
import org.pdtoolkit.kv.group.Member;
import org.pdtoolkit.net.grpc.MemberChannels;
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
 * Follows the regions of the PD leader while another member leads: so this member can answer
 * clients that allow it, and leads with all regions known as soon as it has to.
 *
 * <p>Source: PD's {@code pkg/syncer/client.go}.
 *
 * <p>Thread: {@link #tick} on one; the rest any.
 */
public final class RegionFollower implements AutoCloseable {
    /** How often the leader is looked at. */
    public static final long TICK_MILLIS = 1_000;

    private static final Logger LOG = LogManager.getLogger(RegionFollower.class);

    private final PdLeadership leadership;
    private final PdCluster identity;
    private final RunningCluster cluster;
    private final RegionHistory history;
    private final String name;
    private final List<String> clientUrls;
    private final MemberChannels channels;

    private long followed;

    /** Null while no leader is followed. */
    private volatile Stream stream;

    /**
     * @param name of this member
     * @param clientUrls of this member
     */
    public RegionFollower(
            PdLeadership leadership,
            PdCluster identity,
            RunningCluster cluster,
            RegionHistory history,
            String name,
            List<String> clientUrls,
            MemberChannels channels) {
        this.leadership = leadership;
        this.identity = identity;
        this.cluster = cluster;
        this.history = history;
        this.name = name;
        this.clientUrls = clientUrls;
        this.channels = channels;
    }

    /** Whether this member has caught up with the leader and hears of every change. */
    public boolean inStep() {
        Stream current = stream;
        return current != null && current.inStep;
    }

    /** Begins to follow a new leader, or the old one again. */
    public void tick() {
        Optional<Member> leader = leadership.serving() ? Optional.empty() : leadership.leader();
        long wanted = leader.map(Member::id).orElse(0L);
        Stream current = stream;
        if (current != null && (wanted != followed || current.ended)) {
            current.cancel();
            stream = null;
        }
        if (wanted != 0 && stream == null && !leader.get().clientUrls().isEmpty()) {
            followed = wanted;
            Stream opened = new Stream();
            stream = opened;
            PDGrpc.newStub(channels.to(leader.get().clientUrls().get(0))).syncRegions(opened);
            opened.sendRequest();
        }
    }

    /** Takes everything from the leader again. Thread: any. */
    public void restart() {
        history.restart(0);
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

        /** All regions are coming; their numbers are not those of changes. */
        private boolean everything;

        private volatile boolean inStep;
        private volatile boolean ended;

        @Override
        public void beforeStart(ClientCallStreamObserver<SyncRegionRequest> leader) {
            server = leader;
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
            ended = true;
            server.cancel("another leader", null);
        }

        @Override
        public void onNext(SyncRegionResponse message) {
            if (ended || message.getHeader().hasError()) {
                ended = true;
                return;
            }
            List<Region> regions = SyncMessages.regions(message);
            boolean first = !inStep && !everything && message.getStartIndex() == 0;
            everything = !regions.isEmpty() && (everything || first);
            // A leader of an earlier release passes malformed regions on.
            List<Region> valid =
                    regions.stream().filter(one -> RegionValidator.problem(one) == null).toList();
            valid.forEach(identity.idPool()::observe);
            if (everything) {
                cluster.follow(valid, () -> {});
            } else {
                cluster.follow(valid, () -> changed(message.getStartIndex(), regions));
            }
        }

        /** Thread: "regions", and this member does not lead. */
        private void changed(long from, List<Region> regions) {
            if (history.next() != from) {
                history.restart(from);
            }
            regions.forEach(history::add);
            if (!inStep && !ended) {
                inStep = true;
                LOG.info("in step with the regions of the leader next={}", history.next());
            }
        }

        @Override
        public void onError(Throwable failure) {
            if (!ended) {
                LOG.debug("the leader's regions are not followed: {}", failure.toString());
            }
            stopped();
        }

        @Override
        public void onCompleted() {
            stopped();
        }

        private void stopped() {
            inStep = false;
            ended = true;
        }
    }
}
