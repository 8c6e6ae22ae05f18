package org.pdtoolkit.schedule.checker;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongUnaryOperator;
import org.pdtoolkit.schedule.cluster.AffinityGroup;
import org.pdtoolkit.schedule.cluster.AffinityGroups;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.cluster.DiagnosisListener;
import org.pdtoolkit.schedule.cluster.MergeEligibility;
import org.pdtoolkit.schedule.cluster.Reason;
import org.pdtoolkit.schedule.cluster.Replicas;
import org.pdtoolkit.schedule.operator.Operator;
import org.pdtoolkit.schedule.operator.OperatorBuilder;
import org.pdtoolkit.schedule.operator.OperatorFactory;
import org.pdtoolkit.schedule.operator.OperatorKind;
import org.pdtoolkit.schedule.operator.OperatorRefused;
import org.pdtoolkit.schedule.option.RegionSizes;
import org.pdtoolkit.schedule.option.Setting;
import org.pdtoolkit.schedule.region.Peer;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.rule.RegionFit;

/**
 * Moves the regions of an affinity group to the group's stores, and merges regions that are already
 * there.
 *
 * <p>Corresponds to PD's pkg/schedule/checker/affinity_checker.go.
 */
final class AffinityChecker {
    static final String NAME = "affinity-checker";

    /**
     * The delay before a region is merged again, because stores take time to report its new size.
     */
    private static final long MERGED_MILLIS = 60_000;

    private final Cluster cluster;
    private final LongUnaryOperator pendingMib;
    private final AffinityGroups groups;

    /**
     * The time of each region's last merge, by region id. Every region is treated as if it had been
     * merged when this member became PD leader.
     */
    private final Map<Long, Long> merged = new HashMap<>();

    private final long startedAt;

    /**
     * @param pendingMib returns the region size in MiB that running operators will add to a store
     */
    AffinityChecker(Cluster cluster, LongUnaryOperator pendingMib) {
        this.cluster = cluster;
        groups = cluster.affinity();
        this.pendingMib = pendingMib;
        startedAt = cluster.now();
    }

    /**
     * Returns one move operator, the two operators of a merge, or an empty list if there is nothing
     * to do.
     */
    List<Operator> check(Region region, DiagnosisListener trail) {
        if (region.leader() == null || !region.healthy()) {
            trail.onSkipped(NAME, Reason.REGION_UNHEALTHY, region.id(), 0);
            return List.of();
        }
        AffinityGroup group = groups.observe(region);
        if (group == null) {
            return List.of();
        }
        if (!wellPlaced(region)) {
            trail.onSkipped(NAME, Reason.REGION_NOT_MATCH_RULE, region.id(), 0);
            return List.of();
        }
        if (groups.enforced(group.id())
                && !group.matches(region)
                && !wellPlaced(moved(region, group))) {
            groups.release(group.id());
        }
        if (!groups.enforced(group.id())) {
            groups.offer(group.id(), region);
            group = groups.observe(region);
        }
        if (!groups.enforced(group.id())) {
            trail.onSkipped(NAME, Reason.NO_TARGET_REGION, region.id(), 0);
            return List.of();
        }
        return group.matches(region) ? merge(region, group, trail) : move(region, group, trail);
    }

    /**
     * Returns whether the region satisfies its placement rules and the rule checker finds no better
     * placement.
     */
    private boolean wellPlaced(Region region) {
        if (region == null) {
            return false;
        }
        RegionFit fit = Replicas.fit(cluster, region);
        // This is a dry run, so it gets a queue of its own.
        RuleChecker rules = new RuleChecker(cluster, new PendingRegions(cluster), pendingMib);
        return fit.valid()
                && rules.check(region, fit, DiagnosisListener.SILENT) == null
                && rules.conclusive();
    }

    /**
     * Returns the region as it would be on the group's stores, or null if its voter count differs
     * from the group's.
     */
    private static Region moved(Region region, AffinityGroup group) {
        List<Peer> peers = new ArrayList<>();
        Peer leader = null;
        int next = 0;
        for (Peer peer : region.peers()) {
            if (peer.isLearner()) {
                peers.add(peer);
            } else if (next < group.voters().size()) {
                long store = group.voters().get(next++);
                Peer there = new Peer(peer.id(), store, peer.role(), peer.witness());
                leader = store == group.leader() ? there : leader;
                peers.add(there);
            } else {
                return null;
            }
        }
        return next < group.voters().size()
                ? null
                : region.toBuilder().peers(peers).leader(leader).build();
    }

    private List<Operator> move(Region region, AffinityGroup group, DiagnosisListener trail) {
        Map<Long, Peer> peers = new TreeMap<>(Long::compareUnsigned);
        for (Peer peer : region.peers()) {
            if (peer.isLearner()) {
                peers.put(peer.storeId(), peer);
            }
        }
        for (long store : group.voters()) {
            if (peers.put(store, Peer.voter(0, store)) != null) {
                // Skip the region: this store cannot take a voter, because it already holds a
                // learner that the placement rules require.
                trail.onSkipped(NAME, Reason.STORE_ALREADY_HAS_PEER, region.id(), store);
                return List.of();
            }
        }
        OperatorKind[] kinds =
                region.leader().storeId() == group.leader()
                        ? new OperatorKind[] {OperatorKind.AFFINITY}
                        : new OperatorKind[] {OperatorKind.AFFINITY, OperatorKind.LEADER};
        try {
            return List.of(
                    OperatorBuilder.of(cluster, region, "affinity-move-region")
                            .peers(peers)
                            .leader(group.leader())
                            .kinds(kinds)
                            .build());
        } catch (OperatorRefused e) {
            trail.onSkipped(NAME, Reason.CREATE_OPERATOR_FAILED, region.id(), 0);
            return List.of();
        }
    }

    private List<Operator> merge(Region region, AffinityGroup group, DiagnosisListener trail) {
        long mib = cluster.settings().count(Setting.MAX_AFFINITY_MERGE_REGION_SIZE);
        if (mib == 0
                || cluster.settings().count(Setting.MAX_MERGE_REGION_SIZE) == 0
                || cluster.settings().count(Setting.MERGE_SCHEDULE_LIMIT) == 0) {
            return List.of();
        }
        if (recentlyMerged(region)) {
            trail.onSkipped(NAME, Reason.RECENTLY_STARTED, region.id(), 0);
            return List.of();
        }
        Region target = null;
        for (Region neighbour : neighbours(region)) {
            if (neighbour != null
                    && canMergeInto(neighbour, region, group, mib)
                    && (target == null || neighbour.sizeMib() < target.sizeMib())) {
                target = neighbour;
            }
        }
        if (target == null) {
            trail.onSkipped(NAME, Reason.NO_TARGET_REGION, region.id(), 0);
            return List.of();
        }
        try {
            List<Operator> pair =
                    OperatorFactory.mergePair(
                            cluster,
                            region,
                            target,
                            "affinity-merge-region",
                            OperatorKind.AFFINITY);
            merged.put(region.id(), cluster.now());
            merged.put(target.id(), cluster.now());
            return pair;
        } catch (OperatorRefused e) {
            trail.onSkipped(NAME, Reason.CREATE_OPERATOR_FAILED, region.id(), 0);
            return List.of();
        }
    }

    private List<Region> neighbours(Region region) {
        List<Region> neighbours = new ArrayList<>();
        neighbours.add(cluster.regions().next(region));
        if (!cluster.settings().enabled(Setting.ENABLE_ONE_WAY_MERGE)) {
            neighbours.add(cluster.regions().previous(region));
        }
        return neighbours;
    }

    private boolean recentlyMerged(Region region) {
        merged.values().removeIf(at -> cluster.now() - at >= MERGED_MILLIS);
        return cluster.now() - startedAt < MERGED_MILLIS || merged.containsKey(region.id());
    }

    private boolean canMergeInto(Region neighbour, Region region, AffinityGroup group, long mib) {
        return group.equals(groups.observe(neighbour))
                && group.matches(neighbour)
                && neighbour.healthy()
                && !recentlyMerged(neighbour)
                && region.sizeMib() + neighbour.sizeMib() <= mib
                && region.keys() + neighbour.keys() <= mib * RegionSizes.KEYS_PER_MIB
                && MergeEligibility.adjoin(cluster, region, neighbour)
                && wellPlaced(neighbour);
    }
}
