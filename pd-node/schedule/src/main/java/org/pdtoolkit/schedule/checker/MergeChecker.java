package org.pdtoolkit.schedule.checker;

import java.util.List;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.cluster.DiagnosisListener;
import org.pdtoolkit.schedule.cluster.MergeEligibility;
import org.pdtoolkit.schedule.cluster.Reason;
import org.pdtoolkit.schedule.cluster.Replicas;
import org.pdtoolkit.schedule.cluster.StoreFilter;
import org.pdtoolkit.schedule.operator.Operator;
import org.pdtoolkit.schedule.operator.OperatorFactory;
import org.pdtoolkit.schedule.operator.OperatorKind;
import org.pdtoolkit.schedule.operator.OperatorRefused;
import org.pdtoolkit.schedule.option.RegionSizes;
import org.pdtoolkit.schedule.option.Setting;
import org.pdtoolkit.schedule.region.Peer;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.store.Priority;
import org.pdtoolkit.schedule.store.Store;

/**
 * Merges small regions into an adjacent region, so that the cluster does not keep heartbeats and
 * Raft groups for deleted data.
 *
 * <p>Corresponds to PD's pkg/schedule/checker/merge_checker.go.
 */
final class MergeChecker {
    static final String NAME = "merge-checker";

    /** The maximum size of the target region, as a multiple of {@code region-max-size}. */
    private static final long TARGET_FACTOR = 4;

    private static final long TARGET_MIB = 500;

    private final Cluster cluster;
    private final long startedAt;

    private final RecentRegions splits;

    MergeChecker(Cluster cluster) {
        this.cluster = cluster;
        startedAt = cluster.now();
        splits =
                new RecentRegions(
                        cluster, () -> cluster.settings().millis(Setting.SPLIT_MERGE_INTERVAL));
    }

    /** Records that the region results from a recent split. */
    void split(long regionId) {
        splits.add(regionId);
    }

    /** Returns the two operators of a merge, or an empty list if the region is not merged. */
    List<Operator> check(Region region, DiagnosisListener trail) {
        Reason reason = rejectReason(region);
        if (reason != null) {
            trail.onSkipped(NAME, reason, region.id(), 0);
            return List.of();
        }
        Region target = target(region, trail);
        if (target == null) {
            trail.onSkipped(NAME, Reason.NO_TARGET_REGION, region.id(), 0);
            return List.of();
        }
        long targetMax = Math.max(TARGET_MIB, TARGET_FACTOR * cluster.regionSizes().maxMib());
        if (target.sizeMib() > targetMax) {
            trail.onSkipped(NAME, Reason.REGION_TOO_LARGE, target.id(), 0);
            return List.of();
        }
        long mib = region.sizeMib() + target.sizeMib();
        long keys = region.keys() + target.keys();
        if (cluster.regionSizes().splitsOffSmallPart(mib, keys, smallMib(), smallKeys())) {
            trail.onSkipped(NAME, Reason.REGION_TOO_LARGE_AFTER_MERGE, region.id(), 0);
            return List.of();
        }
        try {
            List<Operator> pair =
                    OperatorFactory.mergePair(
                            cluster, region, target, "merge-region", OperatorKind.MERGE);
            return List.of(pair.get(0).withinRules(), pair.get(1));
        } catch (OperatorRefused e) {
            trail.onSkipped(NAME, Reason.CREATE_OPERATOR_FAILED, region.id(), 0);
            return List.of();
        }
    }

    private long smallMib() {
        return cluster.settings().count(Setting.MAX_MERGE_REGION_SIZE);
    }

    private long smallKeys() {
        return RegionSizes.maxMergeKeys(cluster.settings());
    }

    private Reason rejectReason(Region region) {
        long interval = cluster.settings().millis(Setting.SPLIT_MERGE_INTERVAL);
        if (cluster.now() - startedAt < interval) {
            return Reason.RECENTLY_STARTED;
        }
        if (splits.contains(region.id())) {
            return Reason.REGION_RECENTLY_SPLIT;
        }
        if (region.leader() == null) {
            return Reason.REGION_NO_LEADER;
        }
        if (region.sizeMib() > smallMib() || region.keys() > smallKeys()) {
            return Reason.REGION_TOO_LARGE;
        }
        return checkRegionState(region);
    }

    private Reason checkRegionState(Region region) {
        if (!region.healthy()) {
            return Reason.REGION_UNHEALTHY;
        }
        for (Peer peer : region.peers()) {
            // TiKV merges two regions only while all their peers keep up with the log.
            Store store = cluster.stores().get(peer.storeId());
            if (store != null && store.inMaintenance()) {
                return Reason.STORE_MAINTENANCE;
            }
            if (Replicas.awaitsRegistration(cluster, region, peer)) {
                return Reason.STORE_UNREGISTERED;
            }
        }
        if (!Replicas.fullyReplicated(cluster, region)) {
            return Reason.REGION_NOT_REPLICATED;
        }
        return cluster.hot().hot(region.id()) ? Reason.REGION_HOT : null;
    }

    /**
     * Returns the smaller eligible neighbour, preferring the next region on a tie, or null if
     * neither is eligible.
     */
    private Region target(Region region, DiagnosisListener trail) {
        Region next = eligibleNeighbour(region, cluster.regions().next(region), trail);
        if (cluster.settings().enabled(Setting.ENABLE_ONE_WAY_MERGE)) {
            return next;
        }
        Region previous = eligibleNeighbour(region, cluster.regions().previous(region), trail);
        boolean smaller = next == null || (previous != null && previous.sizeMib() < next.sizeMib());
        return smaller ? previous : next;
    }

    private Region eligibleNeighbour(Region region, Region neighbour, DiagnosisListener trail) {
        if (neighbour == null) {
            return null;
        }
        Reason reason = null;
        if (splits.contains(neighbour.id())) {
            reason = Reason.REGION_RECENTLY_SPLIT;
        } else if (!MergeEligibility.mayMerge(cluster, region, neighbour)) {
            reason = Reason.REGION_BORDER;
        } else {
            reason = checkTargetStores(region, neighbour);
            reason = reason == null ? checkRegionState(neighbour) : reason;
        }
        if (reason != null) {
            trail.onSkipped(NAME, reason, neighbour.id(), 0);
        }
        return reason == null ? neighbour : null;
    }

    /** Returns why a store cannot take the peer that the merge would move there, or null. */
    private Reason checkTargetStores(Region region, Region neighbour) {
        for (Peer peer : neighbour.peers()) {
            if (region.peerOn(peer.storeId()) != null) {
                continue;
            }
            Store store = cluster.stores().get(peer.storeId());
            Reason reason =
                    store == null
                            ? Reason.STORE_UNREGISTERED
                            : StoreFilter.check(
                                    cluster, store, StoreFilter.Role.SCATTER_TARGET, Priority.LOW);
            if (reason != null) {
                return reason;
            }
            if (!region.isEmpty() && StoreFilter.lowSpace(cluster, store)) {
                return Reason.STORE_LOW_SPACE;
            }
        }
        return null;
    }
}
