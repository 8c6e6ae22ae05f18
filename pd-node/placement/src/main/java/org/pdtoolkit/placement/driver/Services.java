package org.pdtoolkit.placement.driver;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.pdtoolkit.kv.group.Consensus;
import org.pdtoolkit.placement.AllocatorPeers;
import org.pdtoolkit.placement.EventSink;
import org.pdtoolkit.placement.Owner;
import org.pdtoolkit.placement.PlacementConfig;
import org.pdtoolkit.placement.StepDownReason;
import org.pdtoolkit.placement.TimeSource;
import org.pdtoolkit.placement.cluster.ClusterState;
import org.pdtoolkit.placement.cluster.MemberRecords;
import org.pdtoolkit.placement.election.Duty;
import org.pdtoolkit.placement.election.ElectionHistory;
import org.pdtoolkit.placement.election.Fence;
import org.pdtoolkit.placement.election.LeaderElection;
import org.pdtoolkit.placement.election.LeaderPriorities;
import org.pdtoolkit.placement.election.Leadership;
import org.pdtoolkit.placement.election.OwnedKv;
import org.pdtoolkit.placement.election.Promotion;
import org.pdtoolkit.placement.election.Term;
import org.pdtoolkit.placement.id.IdAllocator;
import org.pdtoolkit.placement.id.IdPool;
import org.pdtoolkit.placement.keys.KeyPath;
import org.pdtoolkit.placement.tso.ClusterTime;
import org.pdtoolkit.placement.tso.Suffix;
import org.pdtoolkit.placement.tso.TimestampWindow;

/**
 * The components whose keys contain the cluster id. Created once the id is known.
 *
 * <p>Thread: owner, unless a component documents otherwise.
 */
final class Services {
    private static final long NANOS_PER_MILLI = 1_000_000L;

    final long clusterId;
    final LeaderElection election;
    final LeaderPriorities priorities;
    final ClusterState cluster;
    final MemberRecords records;
    final IdAllocator ids;

    final Allocators allocators;
    final ElectionHistory history;

    private final ClusterTime clusterTime;
    final TimestampWindow timestamps;

    /** The current term once all leader services are ready; otherwise null. */
    private Term promoted;

    Services(
            long clusterId,
            PlacementConfig config,
            OwnedKv kv,
            Consensus consensus,
            TimeSource time,
            EventSink events,
            Owner owner,
            AllocatorPeers peers,
            IdPool idPool,
            Duty scheduling,
            List<Duty> others,
            Consumer<ServingTerm> publish) {
        this.clusterId = clusterId;
        KeyPath keys = new KeyPath(clusterId);
        clusterTime =
                new ClusterTime(
                        kv,
                        time,
                        keys.timestamp(),
                        config.tsoSaveIntervalMillis() * NANOS_PER_MILLI);
        timestamps =
                new TimestampWindow(
                        kv,
                        time,
                        clusterTime,
                        keys.timestamp(),
                        Suffix.NONE,
                        config,
                        events,
                        this::resign);
        Fence fence = new Fence(consensus, time);
        allocators =
                new Allocators(
                        config,
                        kv,
                        consensus,
                        time,
                        keys,
                        events,
                        owner,
                        peers,
                        timestamps,
                        this::leaderId,
                        () -> promoted != null && fence.holds(promoted));
        cluster = new ClusterState(kv, time, keys, events, scheduling, this::resign);
        ids = new IdAllocator(kv, keys.allocId(), idPool, events, this::resign);
        records = new MemberRecords(kv, time, keys, consensus.memberId(), config, events);
        List<Duty> duties = new ArrayList<>(List.of(allocators.global, cluster, ids));
        duties.addAll(others);
        history = new ElectionHistory(kv, consensus, time, keys, events);
        election =
                new LeaderElection(
                        kv,
                        consensus,
                        time,
                        new Leadership(
                                kv,
                                time,
                                keys.leader(),
                                config.memberValue(),
                                config.leaseSeconds()),
                        keys,
                        duties,
                        promotion(fence, publish),
                        config,
                        history);
        priorities = new LeaderPriorities(kv, consensus, time, keys, election, config, events);
    }

    private Promotion promotion(Fence fence, Consumer<ServingTerm> publish) {
        return new Promotion() {
            @Override
            public void open(Term term) {
                promoted = term;
                publish.accept(
                        new ServingTerm(term, timestamps.oracle(), allocators.global, fence));
            }

            @Override
            public void close() {
                publish.accept(null);
                promoted = null;
            }
        };
    }

    private void resign(Term term, StepDownReason reason) {
        election.resign(term, reason);
    }

    private long leaderId() {
        return election.knownLeaderId();
    }

    Term promoted() {
        return promoted;
    }

    void start() {
        clusterTime.start();
        records.start();
        election.start();
        allocators.local.start();
    }

    void tick() {
        election.tick();
        allocators.global.tick();
        allocators.local.tick();
        ids.tick();
        records.tick();
        priorities.tick();
    }

    void stop() {
        allocators.local.stop();
        election.stop();
        records.stop();
        clusterTime.stop();
    }
}
