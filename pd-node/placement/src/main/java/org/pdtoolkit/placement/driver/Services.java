package org.pdtoolkit.placement.driver;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.pdtoolkit.kv.group.Consensus;
import org.pdtoolkit.placement.AllocatorPeers;
import org.pdtoolkit.placement.EventSink;
import org.pdtoolkit.placement.OwnerExecutor;
import org.pdtoolkit.placement.PlacementConfig;
import org.pdtoolkit.placement.StepDownReason;
import org.pdtoolkit.placement.TimeSource;
import org.pdtoolkit.placement.WriteDrain;
import org.pdtoolkit.placement.cluster.ClusterBootstrap;
import org.pdtoolkit.placement.cluster.MemberRecords;
import org.pdtoolkit.placement.election.ElectionHistory;
import org.pdtoolkit.placement.election.LeaderElection;
import org.pdtoolkit.placement.election.LeaderFence;
import org.pdtoolkit.placement.election.LeaderPriorities;
import org.pdtoolkit.placement.election.LeaderService;
import org.pdtoolkit.placement.election.LeaderTerm;
import org.pdtoolkit.placement.election.Leadership;
import org.pdtoolkit.placement.election.OwnerThreadKv;
import org.pdtoolkit.placement.election.PlannedHandover;
import org.pdtoolkit.placement.id.IdAllocator;
import org.pdtoolkit.placement.id.IdPool;
import org.pdtoolkit.placement.keys.KeyPath;
import org.pdtoolkit.placement.tso.ClusterTime;
import org.pdtoolkit.placement.tso.Suffix;
import org.pdtoolkit.placement.tso.TimestampFloor;
import org.pdtoolkit.placement.tso.TimestampWindow;

/**
 * The placement components that need the cluster id to build their keys. Created once the id is
 * known.
 *
 * <p>Use only on the "cluster" thread, unless a component's method is documented as thread-safe.
 */
final class Services {
    private static final long NANOS_PER_MILLI = 1_000_000L;

    final long clusterId;
    final LeaderElection election;
    final LeaderPriorities priorities;
    final PlannedHandover handover;
    final ClusterBootstrap cluster;
    final MemberRecords records;
    final IdAllocator ids;

    final Allocators allocators;
    final ElectionHistory history;

    private final ClusterTime clusterTime;
    final TimestampWindow timestamps;

    /** The period in which this member serves as PD leader, also while it loads; or null. */
    private LeaderTerm served;

    Services(
            long clusterId,
            PlacementConfig config,
            OwnerThreadKv kv,
            Consensus consensus,
            TimeSource time,
            EventSink events,
            OwnerExecutor owner,
            AllocatorPeers peers,
            IdPool idPool,
            WriteDrain writes,
            LeaderService scheduling,
            List<LeaderService> others,
            Consumer<ServingTerm> publish) {
        this.clusterId = clusterId;
        KeyPath keys = new KeyPath(clusterId);
        long saveIntervalNanos = config.tsoSaveIntervalMillis() * NANOS_PER_MILLI;
        clusterTime = new ClusterTime(kv, time, keys.timestamp(), saveIntervalNanos);
        TimestampFloor floor =
                new TimestampFloor(kv.local(), keys, time, clusterTime, config, events);
        timestamps =
                new TimestampWindow(
                        kv,
                        time,
                        clusterTime,
                        keys.timestamp(),
                        floor::nanos,
                        Suffix.NONE,
                        config,
                        events,
                        this::resign);
        LeaderFence fence = new LeaderFence(consensus, time);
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
                        () -> served != null && fence.holds(served));
        cluster = new ClusterBootstrap(kv, time, keys, events, scheduling, this::resign);
        ids =
                new IdAllocator(
                        kv, keys.allocId(), idPool, floor::downtimeMillis, events, this::resign);
        records = new MemberRecords(kv, time, keys, consensus.memberId(), config, events);
        List<LeaderService> duties = new ArrayList<>(List.of(allocators.global, cluster, ids));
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
                        (term, hasRegions) -> publish.accept(serve(term, fence, hasRegions)),
                        config,
                        history);
        handover = new PlannedHandover(kv, consensus, time, election, history, writes);
        priorities =
                new LeaderPriorities(kv, consensus, time, keys, handover, history, config, events);
    }

    private ServingTerm serve(LeaderTerm term, LeaderFence fence, boolean hasRegions) {
        served = term;
        return term == null
                ? null
                : new ServingTerm(term, timestamps.oracle(), allocators.global, fence, hasRegions);
    }

    private void resign(LeaderTerm term, StepDownReason reason) {
        election.resign(term, reason);
    }

    private long leaderId() {
        return election.knownLeaderId();
    }

    LeaderTerm served() {
        return served;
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
        if (cluster.running()) {
            election.successors().onBootstrapped();
        }
        priorities.tick();
        handover.tick();
    }

    /** Hands over the leadership, and then stops. */
    CompletableFuture<Void> stop() {
        allocators.local.stop();
        return handover.stop().thenRun(this::stopNow);
    }

    private void stopNow() {
        election.stop();
        records.stop();
        clusterTime.stop();
    }
}
