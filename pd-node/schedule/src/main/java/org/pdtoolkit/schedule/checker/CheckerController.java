package org.pdtoolkit.schedule.checker;

import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.function.LongUnaryOperator;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.cluster.DiagnosisListener;
import org.pdtoolkit.schedule.cluster.Reason;
import org.pdtoolkit.schedule.cluster.Replicas;
import org.pdtoolkit.schedule.operator.Operator;
import org.pdtoolkit.schedule.operator.OperatorKind;
import org.pdtoolkit.schedule.option.Setting;
import org.pdtoolkit.schedule.region.Peer;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.rule.RegionFit;
import org.pdtoolkit.schedule.store.Store;

/**
 * Runs the checkers on a region until one creates an operator. Repairs come before affinity moves
 * and merges.
 *
 * <p>A {@link DiagnosisListener} receives the reasons why no operator is created. The order and the
 * limits are those of PD's checker controller ({@code Controller.CheckRegion}).
 *
 * <p>Not thread-safe; use only on the "regions" thread.
 */
public final class CheckerController {
    private static final String SCHEDULE = "schedule";

    /**
     * The delay between two merges of a region. A leader reports a merge as soon as it has applied
     * it, but TiKV rejects another merge of the region until the followers have applied it too.
     */
    static final long MERGE_SETTLE_MILLIS = 1_000;

    private final Cluster cluster;
    private final ToIntFunction<OperatorKind> running;
    private final PendingRegions pending;
    private final RepairQueue queue;
    private final RuleFitCache fitCache;
    private final JointStateChecker joint;
    private final SplitChecker split;
    private final RuleChecker rules;

    private final AffinityChecker affinity;
    private final MergeChecker merges;
    private final RecentRegions merged;

    /** The end time of each checker's pause. */
    private final Map<Checker, Long> pauses = new EnumMap<>(Checker.class);

    private int fitCount;
    private boolean explaining;

    /** Whether the limit and the pauses of repairs are ignored, to see what they hold back. */
    private boolean surveying;

    /**
     * @param running returns the number of running operators of a kind
     * @param pendingMib returns the region size in MiB that running operators will add to a store;
     *     negative if they remove data
     */
    public CheckerController(
            Cluster cluster, ToIntFunction<OperatorKind> running, LongUnaryOperator pendingMib) {
        this.cluster = Objects.requireNonNull(cluster, "cluster");
        this.running = Objects.requireNonNull(running, "running");
        pending = new PendingRegions(cluster);
        queue = new RepairQueue(cluster);
        fitCache = new RuleFitCache(cluster);
        joint = new JointStateChecker(cluster);
        split = new SplitChecker(cluster);
        rules = new RuleChecker(cluster, pending, pendingMib);

        affinity = new AffinityChecker(cluster, pendingMib);
        merges = new MergeChecker(cluster);
        merged = new RecentRegions(cluster, () -> MERGE_SETTLE_MILLIS);
        fitCache.refresh();
    }

    /**
     * Like {@link #check}, but for diagnostics: bypasses the rule fit cache, so that {@code trail}
     * receives every reason.
     */
    public List<Operator> explain(Region region, DiagnosisListener trail) {
        explaining = true;
        try {
            return cluster.withProvisionalIds(() -> check(region, trail));
        } finally {
            explaining = false;
        }
    }

    /**
     * Checks the region and returns one operator, the two operators of a merge, or an empty list if
     * no operator is possible or needed. Does not match the peers against the placement rules again
     * if {@link RuleFitCache} shows that this would find nothing.
     */
    public List<Operator> check(Region region, DiagnosisListener trail) {
        return check(region, trail, true);
    }

    /**
     * Like {@link #check(Region, DiagnosisListener)}.
     *
     * @param prepared false while the region cache is incomplete, which rules out merges and
     *     affinity moves
     */
    List<Operator> check(Region region, DiagnosisListener trail, boolean prepared) {
        if (region.hasLeader() && !cluster.regions().reported(region)) {
            // Skip a region that has sent no heartbeat to this PD leader. Its metadata comes from
            // an earlier leadership or from the region syncer, so its size and down peers are
            // unknown.
            recordSkip(RuleChecker.NAME, Reason.NOT_PREPARED, region, trail);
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
        if (!prepared) {
            return List.of();
        }
        if (cluster.labels().denied(region, SCHEDULE)) {
            recordSkip(MergeChecker.NAME, Reason.REGION_LABEL_REJECT, region, trail);
            return List.of();
        }
        List<Operator> found = checkAffinity(region, trail);
        return found.isEmpty() ? checkMerge(region, trail) : found;
    }

    /**
     * Returns the first of the regions that has a repair, a split or a move to a better location
     * ahead, also if a limit or a pause delays it. Returns null if there is none. Starts no
     * operator.
     */
    public Region firstWithWork(List<Region> regions) {
        fitCache.refresh();
        surveying = true;
        try {
            return cluster.withProvisionalIds(
                    () -> regions.stream().filter(this::hasWork).findFirst().orElse(null));
        } finally {
            surveying = false;
        }
    }

    /** A wait for a store that is away may last long, and may end without a move. */
    private boolean hasWork(Region region) {
        return findsOrAwaits(trail -> !check(region, trail, false).isEmpty());
    }

    private boolean findsOrAwaits(Predicate<DiagnosisListener> search) {
        int requests = pending.requests();
        boolean[] throttled = {false};
        DiagnosisListener trail =
                (checker, reason, regionId, storeId) ->
                        throttled[0] |=
                                reason.temporary()
                                        && reason != Reason.STORE_DISCONNECTED
                                        && reason != Reason.STORE_MAINTENANCE;
        return search.test(trail) || (throttled[0] && pending.requests() != requests);
    }

    /**
     * Returns whether the running operator keeps the region from being repaired. That is the case
     * for a split operator whose command the store ignores.
     */
    boolean blocksRepair(Operator running, Region region) {
        return split.isIgnored(running) && repair(region, DiagnosisListener.SILENT) != null;
    }

    /** Returns whether the running operator must give way to a more urgent repair. */
    boolean preempts(Operator running, Region region) {
        Region without = Preemption.withoutOperator(cluster, region, running);
        Urgency urgency = without == null ? Urgency.NONE : Urgency.of(cluster, without);
        if (!urgency.repairable()
                || isPaused(Checker.repairer(cluster))
                || cluster.settings().count(Setting.REPLICA_SCHEDULE_LIMIT) == 0) {
            return false;
        }
        // A drain that waits for a limit cancels nothing, because balancing would start again.
        if (urgency.need() == Urgency.Need.DRAIN) {
            return repair(without, DiagnosisListener.SILENT) != null;
        }
        surveying = true;
        try {
            return findsOrAwaits(trail -> repair(without, trail) != null);
        } finally {
            surveying = false;
        }
    }

    private Operator repair(Region region, DiagnosisListener trail) {
        long print = fitCache.fingerprint(region);
        if (!explaining && fitCache.isCached(region, print)) {
            return null;
        }
        fitCount++;
        RegionFit fit = Replicas.fit(cluster, region);
        Checker repairer = Checker.repairer(cluster);
        String name = repairer.text() + "-checker";
        // As in PD, promotions without placement rules have their own pause, and no limit.
        boolean promotes =
                repairer == Checker.REPLICA && region.peers().stream().anyMatch(Peer::isLearner);
        if (!promotes && isHeld(repairer, region, fit, trail)) {
            return null;
        }
        Operator operator =
                rules.check(
                        region,
                        fit,
                        repairer == Checker.RULE
                                ? trail
                                : (by, reason, regionId, storeId) ->
                                        trail.onSkipped(name, reason, regionId, storeId));
        trail.onChecked(name, operator != null);
        if (operator != null) {
            boolean held =
                    promotes
                            && (operator.kinds().contains(OperatorKind.REPLICA)
                                    ? isHeld(repairer, region, fit, trail)
                                    : isPaused(Checker.LEARNER, region, trail));
            return held ? null : operator;
        }
        if (!needsRepair(region, fit)) {
            recordSkip(
                    name,
                    fit.valid() ? Reason.REGION_FITS : Reason.REGION_NOT_ISOLATED,
                    region,
                    trail);
            if (rules.conclusive()) {
                pending.stopWaiting(region.id());
            }
        }
        // A forecast explains the leader's regions on another thread, under other settings.
        if (rules.conclusive() && !explaining && fit.knownStores() == region.peerCount()) {
            fitCache.add(region, print);
        }
        return null;
    }

    /** Returns whether the limit or a pause keeps repairs from starting. */
    private boolean isHeld(
            Checker repairer, Region region, RegionFit fit, DiagnosisListener trail) {
        if (!atReplicaLimit()) {
            return isPaused(repairer, region, trail);
        }
        recordSkip(repairer.text() + "-checker", Reason.SCHEDULE_LIMIT_REACHED, region, trail);
        if (needsRepair(region, fit)) {
            pending.recheckSoon(region.id());
        }
        return true;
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

    private List<Operator> checkAffinity(Region region, DiagnosisListener trail) {
        if (cluster.affinity().isEmpty()
                || !cluster.rulesEnabled()
                || isPaused(Checker.AFFINITY, region, trail)) {
            return List.of();
        }
        if (atLimit(OperatorKind.AFFINITY, Setting.AFFINITY_SCHEDULE_LIMIT)) {
            recordSkip(AffinityChecker.NAME, Reason.SCHEDULE_LIMIT_REACHED, region, trail);
            return List.of();
        }
        List<Operator> found =
                ifSettled(AffinityChecker.NAME, affinity.check(region, trail), trail);
        trail.onChecked(AffinityChecker.NAME, !found.isEmpty());
        return found;
    }

    private List<Operator> checkMerge(Region region, DiagnosisListener trail) {
        if (atLimit(OperatorKind.MERGE, Setting.MERGE_SCHEDULE_LIMIT)) {
            recordSkip(MergeChecker.NAME, Reason.SCHEDULE_LIMIT_REACHED, region, trail);
            return List.of();
        }
        if (isPaused(Checker.MERGE, region, trail)) {
            return List.of();
        }
        List<Operator> found = ifSettled(MergeChecker.NAME, merges.check(region, trail), trail);
        trail.onChecked(MergeChecker.NAME, !found.isEmpty());
        return found;
    }

    /**
     * Returns the merge operators, or an empty list if the source or target region has only just
     * absorbed another region. TiKV would reject such a merge.
     */
    private List<Operator> ifSettled(
            String checker, List<Operator> found, DiagnosisListener trail) {
        for (Operator operator : found) {
            if (operator.partner() != null && merged.contains(operator.regionId())) {
                trail.onSkipped(checker, Reason.REGION_RECENTLY_MERGED, operator.regionId(), 0);
                return List.of();
            }
        }
        return found;
    }

    private boolean atLimit(OperatorKind kind, Setting limit) {
        return running.applyAsInt(kind) >= cluster.settings().count(limit);
    }

    private static void recordSkip(
            String checker, Reason reason, Region region, DiagnosisListener trail) {
        trail.onSkipped(checker, reason, region.id(), 0);
    }

    /**
     * Pauses one checker. The other checkers keep running.
     *
     * @param millis the duration; 0 resumes the checker
     */
    public void pause(Checker checker, long millis) {
        pauses.put(checker, cluster.now() + millis);
    }

    /** Returns the monotonic time at which the checker's pause ends; empty if it is not paused. */
    public OptionalLong pausedUntil(Checker checker) {
        return isPaused(checker) ? OptionalLong.of(pauses.get(checker)) : OptionalLong.empty();
    }

    public boolean isPaused(Checker checker) {
        Long until = pauses.get(checker);
        return until != null && cluster.now() < until;
    }

    private boolean isPaused(Checker checker, Region region, DiagnosisListener trail) {
        boolean paused =
                !pauses.isEmpty() && isPaused(checker) && (!surveying || checker == Checker.SPLIT);
        if (paused) {
            recordSkip(checker.text() + "-checker", Reason.CHECKER_PAUSED, region, trail);
        }
        return paused;
    }

    /**
     * Records the regions of a requested split, which are not merged for {@code
     * split-merge-interval}.
     */
    public void split(List<Long> regionIds) {
        regionIds.forEach(merges::split);
    }

    /** Records that the region has absorbed a neighbour. */
    public void merged(long regionId) {
        merged.add(regionId);
    }

    /** Records that a split of the region has timed out. */
    public void recordSplitTimeout(long regionId) {
        split.failed(regionId);
    }

    /**
     * Records that a witness of the region became a full peer. No peer of the region is switched
     * back to witness for {@code switch-witness-interval}.
     */
    public void becameFullPeer(long regionId) {
        rules.becameFull(regionId);
    }

    /** Returns whether the region needs a peer but no suitable store exists. */
    public boolean waitsForStores(long regionId) {
        return pending.isWaitingForStore(regionId);
    }

    /** Returns the number of regions queued for an early check. */
    public int pendingCount() {
        return pending.size() + queue.size();
    }

    /** Returns the number of regions that lack working voters and wait for their repair. */
    public int priorityCount() {
        return queue.lackingVoters();
    }

    PendingRegions pending() {
        return pending;
    }

    /** Returns whether as many repairs run as {@code replica-schedule-limit} allows. */
    boolean atReplicaLimit() {
        return !surveying && atLimit(OperatorKind.REPLICA, Setting.REPLICA_SCHEDULE_LIMIT);
    }

    RepairQueue queue() {
        return queue;
    }

    RuleFitCache fitCache() {
        return fitCache;
    }

    /**
     * Returns how many times a region has been matched against its placement rules so far. Hits in
     * the {@link RuleFitCache} are not counted.
     */
    int fitCount() {
        return fitCount;
    }
}
