package org.pdtoolkit.schedule.checker;

import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.LongUnaryOperator;
import java.util.function.ToIntFunction;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.cluster.Reason;
import org.pdtoolkit.schedule.cluster.Replicas;
import org.pdtoolkit.schedule.cluster.Trail;
import org.pdtoolkit.schedule.operator.Kind;
import org.pdtoolkit.schedule.operator.Operator;
import org.pdtoolkit.schedule.option.Setting;
import org.pdtoolkit.schedule.region.Peer;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.rule.RegionFit;
import org.pdtoolkit.schedule.rule.Rule;
import org.pdtoolkit.schedule.store.Store;

/**
 * What is to be done for a region: the first checker that finds something ends the search. What
 * makes a region whole comes before what only tidies up.
 *
 * <p>With a {@link Trail} it also says why nothing is done. The order and the limits are those of
 * PD's checker controller ({@code Controller.CheckRegion}).
 *
 * <p>Thread: the owner of the cluster.
 */
public final class RegionCheck {
    private static final String SCHEDULE = "schedule";

    /**
     * A leader reports a merge as soon as it has applied it. Until the followers have too, TiKV
     * refuses the region as the source or the target of another merge.
     */
    static final long MERGE_SETTLE_MILLIS = 1_000;

    private final Cluster cluster;
    private final ToIntFunction<Kind> running;
    private final PendingRegions pending;
    private final PriorityRegions priorities;
    private final FineRegions fine;
    private final JointStateChecker joint;
    private final SplitChecker split;
    private final RuleChecker rules;
    private final LearnerChecker learners;
    private final ReplicaChecker replicas;
    private final AffinityChecker affinity;
    private final MergeChecker merges;
    private final RecentRegions merged;

    /** Until when checkers are paused. */
    private final Map<Checker, Long> pauses = new EnumMap<>(Checker.class);

    private int fits;
    private boolean explaining;

    /**
     * @param running how many operators run that count as a kind
     * @param onItsWay MiB of regions that running operators will still bring to a store; negative:
     *     take away
     */
    public RegionCheck(Cluster cluster, ToIntFunction<Kind> running, LongUnaryOperator onItsWay) {
        this.cluster = Objects.requireNonNull(cluster, "cluster");
        this.running = Objects.requireNonNull(running, "running");
        pending = new PendingRegions(cluster);
        priorities = new PriorityRegions(cluster);
        fine = new FineRegions(cluster);
        joint = new JointStateChecker(cluster);
        split = new SplitChecker(cluster);
        rules = new RuleChecker(cluster, pending, onItsWay);
        learners = new LearnerChecker(cluster);
        replicas = new ReplicaChecker(cluster, pending, onItsWay);
        affinity = new AffinityChecker(cluster, onItsWay);
        merges = new MergeChecker(cluster);
        merged = new RecentRegions(cluster, () -> MERGE_SETTLE_MILLIS);
        fine.refresh();
    }

    /**
     * As {@link #check}, for somebody who asks: nothing is remembered or passed over, so that the
     * trail hears all reasons.
     */
    public List<Operator> explain(Region region, Trail trail) {
        explaining = true;
        try {
            fine.refresh();
            return check(region, trail);
        } finally {
            explaining = false;
        }
    }

    /**
     * What to do next for the region: one operator, or the two of a merge; none when nothing can or
     * need be done. Regions that have been fine since the last look are not compared with their
     * rules again.
     */
    public List<Operator> check(Region region, Trail trail) {
        if (region.leader() != null && !cluster.regions().reported(region)) {
            // From an earlier term or from follower sync: size and down peers are not known.
            pass(RuleChecker.NAME, Reason.NOT_PREPARED, region, trail);
            return List.of();
        }
        Operator operator =
                isPaused(Checker.JOINT_STATE, region, trail) ? null : joint.check(region, trail);
        if (operator == null && !isPaused(Checker.SPLIT, region, trail)) {
            operator = split.check(region, trail);
        }
        if (operator == null) {
            operator = repair(region, trail);
        }
        if (operator != null) {
            return List.of(operator);
        }
        if (cluster.labels().denied(region, SCHEDULE)) {
            pass(MergeChecker.NAME, Reason.REGION_LABEL_REJECT, region, trail);
            return List.of();
        }
        List<Operator> found = checkAffinity(region, trail);
        return found.isEmpty() ? checkMerge(region, trail) : found;
    }

    /** Whether the region could be repaired but for a split that its store does not make. */
    boolean holdsUpRepair(Operator running, Region region) {
        return split.isIgnored(running) && repair(region, Trail.SILENT) != null;
    }

    private Operator repair(Region region, Trail trail) {
        return cluster.settings().on(Setting.ENABLE_PLACEMENT_RULES)
                ? checkRules(region, trail)
                : checkReplicas(region, trail);
    }

    private Operator checkRules(Region region, Trail trail) {
        long print = fine.print(region);
        if (!explaining && fine.isFine(region.id(), print)) {
            return null;
        }
        fits++;
        RegionFit fit = Replicas.fit(cluster, region);
        if (!explaining) {
            priorities.looked(region.id(), missingVoters(fit));
        }
        if (atLimit(Kind.REPLICA, Setting.REPLICA_SCHEDULE_LIMIT)) {
            pass(RuleChecker.NAME, Reason.SCHEDULE_LIMIT_REACHED, region, trail);
            if (needsRepair(region, fit)) {
                pending.soon(region.id());
            }
            return null;
        }
        if (isPaused(Checker.RULE, region, trail)) {
            return null;
        }
        Operator operator = rules.check(region, fit, trail);
        trail.looked(RuleChecker.NAME, operator != null);
        if (operator == null && fit.satisfied() && !needsRepair(region, fit)) {
            pass(RuleChecker.NAME, Reason.REGION_FITS, region, trail);
            if (!pending.isSoon(region.id())) {
                pending.noLonger(region.id());
                fine.remember(region.id(), print);
            }
        }
        return operator;
    }

    private static int missingVoters(RegionFit fit) {
        int missing = 0;
        for (RegionFit.RuleFit served : fit.rules()) {
            if (served.rule().role() != Rule.Role.LEARNER) {
                missing += served.rule().count() - served.peers().size();
            }
        }
        return missing;
    }

    private boolean needsRepair(Region region, RegionFit fit) {
        if (!fit.satisfied() || !region.downPeers().isEmpty()) {
            return true;
        }
        for (Peer peer : region.peers()) {
            Store store = cluster.stores().get(peer.storeId());
            if (store == null || !store.up()) {
                return true;
            }
        }
        return false;
    }

    private Operator checkReplicas(Region region, Trail trail) {
        fits++;
        Operator operator =
                isPaused(Checker.LEARNER, region, trail) ? null : learners.check(region, trail);
        if (operator != null || isPaused(Checker.REPLICA, region, trail)) {
            return operator;
        }
        operator = replicas.check(region, trail);
        trail.looked(ReplicaChecker.NAME, operator != null);
        if (operator != null && atLimit(Kind.REPLICA, Setting.REPLICA_SCHEDULE_LIMIT)) {
            pass(ReplicaChecker.NAME, Reason.SCHEDULE_LIMIT_REACHED, region, trail);
            pending.soon(region.id());
            return null;
        }
        return operator;
    }

    private List<Operator> checkAffinity(Region region, Trail trail) {
        if (cluster.affinity().isEmpty()
                || !cluster.settings().on(Setting.ENABLE_PLACEMENT_RULES)
                || isPaused(Checker.AFFINITY, region, trail)) {
            return List.of();
        }
        if (atLimit(Kind.AFFINITY, Setting.AFFINITY_SCHEDULE_LIMIT)) {
            pass(AffinityChecker.NAME, Reason.SCHEDULE_LIMIT_REACHED, region, trail);
            return List.of();
        }
        List<Operator> found =
                ifSettled(AffinityChecker.NAME, affinity.check(region, trail), trail);
        trail.looked(AffinityChecker.NAME, !found.isEmpty());
        return found;
    }

    private List<Operator> checkMerge(Region region, Trail trail) {
        if (atLimit(Kind.MERGE, Setting.MERGE_SCHEDULE_LIMIT)) {
            pass(MergeChecker.NAME, Reason.SCHEDULE_LIMIT_REACHED, region, trail);
            return List.of();
        }
        if (isPaused(Checker.MERGE, region, trail)) {
            return List.of();
        }
        List<Operator> found = ifSettled(MergeChecker.NAME, merges.check(region, trail), trail);
        trail.looked(MergeChecker.NAME, !found.isEmpty());
        return found;
    }

    /** Drops a merge whose source or target has just absorbed another region. */
    private List<Operator> ifSettled(String checker, List<Operator> found, Trail trail) {
        for (Operator operator : found) {
            if (operator.partner() != null && merged.contains(operator.regionId())) {
                trail.passedOver(checker, Reason.REGION_RECENTLY_MERGED, operator.regionId(), 0);
                return List.of();
            }
        }
        return found;
    }

    private boolean atLimit(Kind kind, Setting limit) {
        return running.applyAsInt(kind) >= cluster.settings().count(limit);
    }

    private static void pass(String checker, Reason reason, Region region, Trail trail) {
        trail.passedOver(checker, reason, region.id(), 0);
    }

    /**
     * Keeps a checker from doing anything for a while; the others go on.
     *
     * @param millis 0: it works again at once
     */
    public void pause(Checker checker, long millis) {
        pauses.put(checker, cluster.now() + millis);
    }

    public boolean isPaused(Checker checker) {
        Long until = pauses.get(checker);
        return until != null && cluster.now() < until;
    }

    private boolean isPaused(Checker checker, Region region, Trail trail) {
        boolean paused = !pauses.isEmpty() && isPaused(checker);
        if (paused) {
            pass(checker.text() + "-checker", Reason.CHECKER_PAUSED, region, trail);
        }
        return paused;
    }

    /** Stores ask for new regions: none of the parts of a split is merged for a while. */
    public void split(List<Long> regionIds) {
        regionIds.forEach(merges::split);
    }

    /** Records that the region has absorbed a neighbour. */
    public void merged(long regionId) {
        merged.add(regionId);
    }

    /** A store was asked to split the region and has not done it in time. */
    public void couldNotSplit(long regionId) {
        split.failed(regionId);
    }

    /** A witness of the region has become a full peer: it stays one for a while. */
    public void becameFullPeer(long regionId) {
        rules.becameFull(regionId);
    }

    /** Whether the region lacks a peer and no store fits. */
    public boolean waitsForStores(long regionId) {
        return pending.isForStores(regionId);
    }

    /** How many regions are looked at again before their turn. */
    public int soon() {
        return pending.size();
    }

    /** How many regions lack voters and come before all others. */
    public int urgent() {
        return priorities.all().size();
    }

    PendingRegions pending() {
        return pending;
    }

    PriorityRegions priorities() {
        return priorities;
    }

    FineRegions fine() {
        return fine;
    }

    /** How many regions were compared with what is asked for, and not just remembered as fine. */
    int fits() {
        return fits;
    }
}
