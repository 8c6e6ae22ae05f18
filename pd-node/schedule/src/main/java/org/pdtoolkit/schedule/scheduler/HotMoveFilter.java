package org.pdtoolkit.schedule.scheduler;

import java.util.HashMap;
import java.util.Map;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.cluster.Moves;
import org.pdtoolkit.schedule.cluster.Reason;
import org.pdtoolkit.schedule.cluster.Replicas;
import org.pdtoolkit.schedule.cluster.StoreFilter;
import org.pdtoolkit.schedule.cluster.StoreFilter.Role;
import org.pdtoolkit.schedule.hot.HotPeer;
import org.pdtoolkit.schedule.operator.OperatorController;
import org.pdtoolkit.schedule.region.Peer;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.rule.RegionFit;
import org.pdtoolkit.schedule.store.Priority;
import org.pdtoolkit.schedule.store.Store;
import org.pdtoolkit.schedule.store.StoreLimits;

/**
 * Checks whether a hot peer may move to a store. Only the few promising moves are checked, and the
 * result for each region is cached for one run of the scheduler.
 */
final class HotMoveFilter {
    /**
     * A region with its cached placement rule fit.
     *
     * @param fit the region's rule fit, or null if the region cannot be moved
     */
    private record Known(Region region, RegionFit fit) {}

    private final Cluster cluster;
    private final HotKind kind;
    private final SkipRecorder skips;
    private final RegionPicker regions;
    private final Map<Long, Known> known = new HashMap<>();

    HotMoveFilter(Cluster cluster, OperatorController operators, HotKind kind, SkipRecorder skips) {
        this.cluster = cluster;
        this.kind = kind;
        this.skips = skips;
        regions = new RegionPicker(cluster, operators);
    }

    /** Returns the peer's region, or null if the region cannot be moved. */
    Region movable(HotPeer peer) {
        Known region = known(peer);
        return region.fit() == null ? null : region.region();
    }

    private Known known(HotPeer peer) {
        return known.computeIfAbsent(
                peer.regionId(),
                id -> {
                    Region region = cluster.regions().get(id);
                    if (region == null) {
                        return new Known(null, null);
                    }
                    Reason reason = rejectReason(region, peer.storeId());
                    if (reason != null) {
                        skips.region(id, peer.storeId(), reason);
                        return new Known(region, null);
                    }
                    return new Known(region, Replicas.fit(cluster, region));
                });
    }

    private Reason rejectReason(Region region, long storeId) {
        Reason reason = regions.hasLeader(region);
        reason = reason == null ? regions.noneDown(region) : reason;
        reason = reason == null ? regions.noOperator(Priority.HIGH).apply(region) : reason;
        reason = reason == null ? regions.replicated(region) : reason;
        reason = reason == null ? regions.noAffinity(region) : reason;
        if (reason == null && cluster.labels().denied(region, "schedule")) {
            reason = Reason.REGION_LABEL_REJECT;
        }
        if (reason == null && !isThere(region, storeId)) {
            reason = Reason.NO_TARGET_REGION;
        }
        return reason == null && !kind.leaders() && !canSendSnapshot(region)
                ? Reason.REGION_SEND_SNAPSHOT_THROTTLED
                : reason;
    }

    /**
     * Returns whether the peer or leader is still on the store. Hot statistics may be older than
     * the region metadata.
     */
    private boolean isThere(Region region, long storeId) {
        return kind.leaders()
                ? region.leader().storeId() == storeId
                : region.peerOn(storeId) != null;
    }

    /** Returns whether the leader's store can send the snapshot for the new peer. */
    private boolean canSendSnapshot(Region region) {
        Store sender = cluster.stores().get(region.leader().storeId());
        return sender != null
                && !sender.stats().busy()
                && cluster.limits()
                        .allows(
                                sender.id(),
                                StoreLimits.Change.SEND_SNAPSHOT,
                                region.sizeMib(),
                                Priority.MEDIUM);
    }

    /** Returns whether the store's state allows it to be a target. */
    boolean isTarget(Store store) {
        Role role = kind.leaders() ? Role.LEADER_TARGET : Role.HOT_REGION_TARGET;
        Reason reason = StoreFilter.check(cluster, store, role, Priority.HIGH);
        if (reason == null) {
            reason = StoreFilter.specialTarget(store, StoreFilter.HOT_REGION_USE);
        }
        if (reason != null) {
            skips.target(0, store.id(), reason);
        }
        return reason == null;
    }

    /** Returns whether the peer may move to a store that has passed {@link #isTarget}. */
    boolean fits(HotPeer peer, Store to) {
        Region region = movable(peer);
        if (region == null) {
            return false;
        }
        Reason reason = rejectReason(region, peer, to);
        if (reason != null) {
            skips.target(region.id(), to.id(), reason);
        }
        return reason == null;
    }

    private Reason rejectReason(Region region, HotPeer peer, Store to) {
        Peer there = region.peerOn(to.id());
        if (!kind.leaders() && there != null) {
            return Reason.STORE_ALREADY_HAS_PEER;
        }
        if (there != null && (there.isLearner() || there.witness())) {
            return Reason.STORE_NOT_MATCH_RULE;
        }
        if (kind.leaders() && there == null) {
            // The target store has no peer of the region. Reject it when balancing the write load
            // of leaders, which only uses transfers to existing peers: moving a peer would not
            // reduce the write load.
            Reason reason =
                    kind == HotKind.WRITE_LEADER
                            ? Reason.STORE_NOT_MATCH_RULE
                            : StoreFilter.check(cluster, to, Role.HOT_REGION_TARGET, Priority.HIGH);
            if (reason != null) {
                return reason;
            }
        }
        Known source = known(peer);
        boolean allowed =
                there == null
                        ? Moves.allowPeer(cluster, source.fit(), peer.storeId(), to)
                        : Moves.allowLeader(cluster, source.region(), to);
        return allowed ? null : Reason.STORE_NOT_MATCH_RULE;
    }
}
