package org.pdtoolkit.schedule.checker;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.cluster.DiagnosisListener;
import org.pdtoolkit.schedule.cluster.Reason;
import org.pdtoolkit.schedule.operator.AddLearner;
import org.pdtoolkit.schedule.operator.CancelReason;
import org.pdtoolkit.schedule.operator.Operator;
import org.pdtoolkit.schedule.operator.OperatorController;
import org.pdtoolkit.schedule.operator.OperatorKind;
import org.pdtoolkit.schedule.operator.Step;
import org.pdtoolkit.schedule.option.Setting;
import org.pdtoolkit.schedule.region.KeySpan;
import org.pdtoolkit.schedule.region.Region;

/**
 * Scans all regions continuously and passes each to {@link CheckerController}. Regions that are
 * affected by a change are checked early, and regions that need a peer take their turn in the
 * {@link RepairQueue}. The scan follows the order of the regions in memory; PD scans in key order,
 * which costs several times as much.
 *
 * <p>PD uses a channel and {@code patrol-region-worker-count} threads. Here that setting limits the
 * work per tick instead, because the patrol runs on the thread that processes heartbeats.
 *
 * <p>Not thread-safe; use only on the "regions" thread.
 */
public final class Patrol {
    private static final String NAME = "patrol";
    private static final int BATCH_MIN = 128;
    private static final int BATCH_MAX = 8_192;

    /**
     * The number of batches in a full scan of all regions; one batch is checked per tick. The
     * resulting batch size is clamped to a minimum and a maximum.
     */
    private static final int BATCHES = 1_024;

    /**
     * How many regions the scan may match against placement rules in one tick, for each worker in
     * {@code patrol-region-worker-count}. This keeps a tick at about one millisecond, and lets the
     * scan progress while other regions are queued for an early check.
     */
    private static final int FITS_A_TICK = 256;

    private static final int QUEUED_A_TICK = 128;
    private static final int PENDING_A_TICK = 128;

    /** The scan and the ranking read regions in pages of this size, which fit the CPU's cache. */
    private static final int PAGE = 256;

    /** How long a store stays reserved for repairs beyond the next tick, which may be late. */
    private static final long RESERVED_MILLIS = 1_000;

    private static final long OBSERVATION_MILLIS = 1_000;

    private final Cluster cluster;
    private final OperatorController operators;
    private final CheckerController check;
    private final ChangedRanges changed;
    private final PrepareChecker readiness;
    private final RepairQueue queue;

    /** The region of the current check. */
    private Region checked;

    /** The region whose urgency was last computed in this tick, and the result. */
    private Region rated;

    private Urgency rating;

    /** The stores that the current check has skipped for a temporary reason. */
    private final List<Throttle> throttles = new ArrayList<>();

    /** The {@link RuleFitCache#generation} for which the last ranking was started. */
    private long rankedGeneration;

    private boolean ranking;
    private Region ranked;

    /** Whether only critical regions are repaired until the running ranking has found them all. */
    private boolean criticalOnly;

    private Region reached;
    private int batch;
    private long nextAt;
    private long nextObservationAt;
    private long roundStartedAt;
    private long lastRoundMillis;

    public Patrol(Cluster cluster, OperatorController operators) {
        this.cluster = Objects.requireNonNull(cluster, "cluster");
        this.operators = Objects.requireNonNull(operators, "operators");
        check =
                new CheckerController(
                        cluster,
                        operators::count,
                        storeId -> operators.influence(storeId).regionMib());
        queue = check.queue();
        changed = new ChangedRanges(cluster);
        readiness = new PrepareChecker(cluster);
        roundStartedAt = cluster.now();
        batch = batch(cluster.regions().size());
    }

    static int batch(int regions) {
        return Math.max(BATCH_MIN, Math.min(regions / BATCHES, BATCH_MAX));
    }

    public CheckerController check() {
        return check;
    }

    /**
     * Returns whether enough regions and stores have sent heartbeats since this PD became leader.
     * Until then, only regions that have sent a heartbeat and need a peer are checked.
     */
    public boolean prepared() {
        return readiness.ready();
    }

    /**
     * Checks the next batch of regions, at most once per {@code patrol-region-interval}.
     *
     * @param enough returns true when the tick should stop early; at least one region is still
     *     checked from each queue and from the full scan
     * @return the number of regions checked
     */
    public int tick(DiagnosisListener trail, BooleanSupplier enough) {
        long now = cluster.now();
        if (now >= nextObservationAt) {
            nextObservationAt = now + OBSERVATION_MILLIS;
            StoreWaits.observe(cluster, storeId -> operators.influence(storeId).regionMib());
        }
        if (now < nextAt || cluster.halted()) {
            return 0;
        }
        nextAt = now + cluster.settings().millis(Setting.PATROL_REGION_INTERVAL);
        rated = null;
        check.fitCache().refresh();
        changed.tick(check.pending());
        rank(enough);
        DiagnosisListener both = trail.and(this::collectThrottle);
        return cluster.withProvisionalIds(() -> checkRegions(both, enough));
    }

    private void collectThrottle(String by, Reason reason, long regionId, long storeId) {
        if (storeId != 0 && reason.temporary()) {
            throttles.add(Throttle.of(cluster, checked, storeId, reason));
        }
    }

    private int checkRegions(DiagnosisListener trail, BooleanSupplier enough) {
        int workers = (int) cluster.settings().count(Setting.PATROL_REGION_WORKER_COUNT);
        int looked = checkQueued(trail, QUEUED_A_TICK * workers, enough);
        looked += checkPending(trail, PENDING_A_TICK * workers, enough);
        looked += scan(trail, check.fitCount() + FITS_A_TICK * workers, enough);
        if (cluster.settings().count(Setting.REPLICA_SCHEDULE_LIMIT) > 0) {
            queue.reserveStores(nextAt + RESERVED_MILLIS);
        }
        return looked;
    }

    /**
     * Ranks all regions again after a store or a setting has changed. This finds the most urgent
     * regions long before the full scan, which matches each region against its rules.
     */
    private void rank(BooleanSupplier enough) {
        if (!ranking && rankedGeneration != check.fitCache().generation()) {
            rankedGeneration = check.fitCache().generation();
            ranking = true;
            // If no repair has been waiting, the store limits allow a burst of operators, which
            // must not go to the regions that happen to be found first.
            criticalOnly = !queue.throttled();
            queue.wakeAll();
        }
        for (int left = BATCH_MAX; ranking && left > 0; left -= PAGE) {
            List<Region> regions = cluster.regions().page(ranked, PAGE);
            ranking = regions.size() == PAGE;
            ranked = ranking ? regions.get(PAGE - 1) : null;
            criticalOnly &= ranking;
            regions.forEach(this::queueIfNeeded);
            if (ranking && enough.getAsBoolean()) {
                break;
            }
        }
    }

    private void queueIfNeeded(Region region) {
        if (cluster.regions().reported(region)) {
            Urgency urgency = Urgency.of(cluster, region);
            if (urgency.repairable() && operators.get(region.id()) != null) {
                // The operator may have to give way.
                check.pending().recheckSoon(region.id());
            } else if (urgency.repairable() && !check.fitCache().isCached(region)) {
                queue.add(region.id(), urgency);
            }
        }
    }

    /** Continues the repair queue's pass. */
    private int checkQueued(DiagnosisListener trail, int limit, BooleanSupplier enough) {
        int looked = 0;
        queue.poll();
        for (Urgency turn = queue.current(); turn != null; turn = queue.current()) {
            if (check.atReplicaLimit()
                    || (criticalOnly && !turn.critical())
                    || looked == limit
                    || (looked > 0 && enough.getAsBoolean())) {
                return looked;
            }
            looked++;
            long id = queue.next(turn);
            Region region = cluster.regions().get(id);
            if (region == null) {
                queue.remove(id);
                queue.unblock(id);
                queue.missed(turn);
            } else if (checkRegion(region, trail)) {
                queue.started();
            } else {
                queue.missed(turn);
            }
        }
        if (check.atReplicaLimit()) {
            // Regions wait for a running repair to end, which no store's throttle shows.
            queue.wakeAll();
        } else {
            queue.endPass();
        }
        return looked;
    }

    /**
     * Checks a region that does not come from the repair queue, unless it needs a peer and more
     * urgent regions may be ahead of it. Returns whether the region was checked.
     */
    private boolean checkOutOfTurn(Region region, DiagnosisListener trail) {
        if (!prepared() && !repairsEarly(region)) {
            return false;
        }
        Urgency turn = queue.current();
        // At the limit no repair can overtake another, and the other checkers must still run.
        if ((turn != null || criticalOnly)
                && !check.atReplicaLimit()
                && operators.get(region.id()) == null) {
            Urgency urgency = urgency(region);
            boolean behind = criticalOnly || turn.compareTo(urgency) < 0;
            if (behind
                    && urgency.need() != Urgency.Need.NONE
                    && !urgency.critical()
                    && !check.fitCache().isCached(region)) {
                queue.add(region.id(), urgency);
                check.pending().remove(region.id());
                return false;
            }
        }
        checkRegion(region, trail);
        return true;
    }

    /**
     * Returns whether the region is checked although the region cache is incomplete. Such a repair
     * depends only on the region's own heartbeat and on the stores that have sent one.
     */
    private boolean repairsEarly(Region region) {
        return cluster.regions().reported(region)
                && (region.inJointState() || urgency(region).repairable());
    }

    /** Returns the region's urgency, computed only once for all stages of a check. */
    private Urgency urgency(Region region) {
        if (rated != region) {
            rating = Urgency.of(cluster, region);
            rated = region;
        }
        return rating;
    }

    private int checkPending(DiagnosisListener trail, int limit, BooleanSupplier enough) {
        int looked = 0;
        // Dequeue one region at a time, so that the unchecked regions stay at the front of the
        // queue if the tick stops early.
        for (int left = Math.min(limit, check.pending().size()); left > 0; left--) {
            for (long id : check.pending().next(1)) {
                // The region may be unknown because it is new from a split and has sent no
                // heartbeat yet.
                Region region = cluster.regions().get(id);
                if (region != null) {
                    looked += checkOutOfTurn(region, trail) ? 1 : 0;
                }
            }
            if (looked > 0 && enough.getAsBoolean()) {
                break;
            }
        }
        return looked;
    }

    /**
     * Continues the full scan with the next batch of regions.
     *
     * @param fitsUntil the value of {@link CheckerController#fitCount} at which to stop
     */
    private int scan(DiagnosisListener trail, int fitsUntil, BooleanSupplier enough) {
        int looked = 0;
        for (int left = batch; left > 0; left -= PAGE) {
            int wanted = Math.min(left, PAGE);
            List<Region> regions = cluster.regions().page(reached, wanted);
            for (Region region : regions) {
                int fits = check.fitCount();
                if (fits - fitsUntil >= 0) {
                    return looked;
                }
                // Advance the scan position before the check, so that the next tick continues
                // after this region even if the check throws.
                reached = region;
                looked += !queue.parked(region.id()) && checkOutOfTurn(region, trail) ? 1 : 0;
                // Call {@code enough} only after a region was matched against its placement rules.
                // A cache hit is cheaper than the call itself.
                if (check.fitCount() != fits && enough.getAsBoolean()) {
                    return looked;
                }
            }
            if (regions.size() < wanted) {
                endRound();
                break;
            }
        }
        return looked;
    }

    private void endRound() {
        reached = null;
        batch = batch(cluster.regions().size());
        lastRoundMillis = cluster.now() - roundStartedAt;
        roundStartedAt = cluster.now();
    }

    /** Checks the region, and returns whether it got an operator. */
    private boolean checkRegion(Region region, DiagnosisListener trail) {
        long id = region.id();
        Operator running = operators.get(id);
        if (running != null && check.blocksRepair(running, region)) {
            check.recordSplitTimeout(id);
            operators.cancel(id, CancelReason.TIMEOUT);
        } else if (running != null && check.preempts(running, region)) {
            operators.cancel(id, CancelReason.REPAIR_FIRST);
        }
        queue.remove(id);
        // A waiting operator may have started in place of the one cancelled above.
        if (operators.get(id) != null) {
            check.pending().remove(id);
            return false;
        }
        if (!prepared() && !repairsEarly(region)) {
            return false;
        }
        int fits = check.fitCount();
        int requests = check.pending().requests();
        List<Operator> found = checkCatching(region, trail);
        if (check.fitCount() != fits) {
            queue.unblock(id);
        }
        if (found.isEmpty()) {
            if (check.pending().requests() != requests) {
                park(region, throttles);
            } else if (check.fitCount() != fits) {
                blockIfNeeded(region);
            }
            return false;
        }
        if (operators.exceedsLimits(found)) {
            park(region, Throttle.exceededBy(cluster, found.get(0)));
            return false;
        }
        return start(region, found, trail);
    }

    private void park(Region region, List<Throttle> stoppedBy) {
        check.pending().remove(region.id());
        queue.park(region.id(), urgency(region), stoppedBy);
    }

    /** Keeps the full scan from searching a region that cannot be repaired in every round. */
    private void blockIfNeeded(Region region) {
        Urgency urgency = urgency(region);
        if (urgency.need() == Urgency.Need.NONE) {
            return;
        }
        if (check.fitCache().isCached(region)) {
            queue.block(region.id(), urgency);
        } else {
            queue.delay(region.id(), urgency);
        }
    }

    private boolean start(Region region, List<Operator> found, DiagnosisListener trail) {
        Urgency urgency = urgency(region);
        long slots = cluster.settings().count(Setting.REPLICA_SCHEDULE_LIMIT);
        // Without a quorum an operator runs until its timeout, so leave half the limit to others.
        if (urgency.need() == Urgency.Need.QUORUM
                && found.get(0).kinds().contains(OperatorKind.REPLICA)
                && 2L * operators.count(OperatorKind.REPLICA) >= slots) {
            blockIfNeeded(region);
            return false;
        }
        check.pending().remove(region.id());
        if (operators.backsOff(found.get(0))) {
            trail.onSkipped(NAME, Reason.OPERATOR_BACKOFF, region.id(), 0);
            blockIfNeeded(region);
            return false;
        }

        if (!operators.admits(found)) {
            return false;
        }
        if (operators.offer(found) == 0) {
            // No peer id is available yet.
            check.pending().recheckSoon(region.id());
            return false;
        }
        for (Step step : found.get(0).steps()) {
            if (step instanceof AddLearner add) {
                long target = add.peer().storeId();
                queue.watch(new Throttle.State(target, Reason.STORE_ADD_PEER_THROTTLED), urgency);
            }
        }
        return true;
    }

    /**
     * Checks the region and reports any exception, so that one failure does not block the repair of
     * other regions.
     */
    private List<Operator> checkCatching(Region region, DiagnosisListener trail) {
        throttles.clear();
        checked = region;
        try {
            return check.check(region, trail, prepared());
        } catch (RuntimeException | StackOverflowError e) {
            cluster.failures().report("checkers", e);
            return List.of();
        }
    }

    /**
     * Reports to {@code trail} every reason why the region is not scheduled.
     *
     * @return the region's next operators, or an empty list if none is possible or needed
     */
    public List<Operator> explain(Region region, DiagnosisListener trail) {
        rated = null;
        Reason reason = null;
        if (cluster.halted() || cluster.failures().blocksScheduling()) {
            reason = Reason.SCHEDULING_HALTED;
        } else if (!prepared() && !repairsEarly(region)) {
            reason = Reason.NOT_PREPARED;
        } else if (operators.get(region.id()) != null) {
            reason = Reason.REGION_HAS_OPERATOR;
        }
        if (reason != null) {
            trail.onSkipped(NAME, reason, region.id(), 0);
            return List.of();
        }
        List<Operator> found = check.explain(region, trail);
        if (!found.isEmpty() && operators.exceedsLimits(found)) {
            trail.onSkipped(NAME, Reason.STORE_LIMIT_EXCEEDED, region.id(), 0);
            return List.of();
        }
        if (!found.isEmpty() && operators.backsOff(found.get(0))) {
            trail.onSkipped(NAME, Reason.OPERATOR_BACKOFF, region.id(), 0);
            return List.of();
        }
        return found;
    }

    /**
     * Queues the region if a heartbeat shows that it needs a peer.
     *
     * @param before the region's cached state before the heartbeat, or null
     */
    public void onRegionChanged(Region before, Region region) {
        boolean reconfigured = before != null && !before.samePeers(region);
        if (reconfigured) {
            queue.remove(region.id());
        }
        if (reconfigured || !readiness.wasReady() || !region.downPeers().isEmpty()) {
            queueIfNeeded(region);
        }
    }

    /** Queues the regions of a key range for an early check. */
    public void changed(KeySpan span) {
        changed.add(span);
    }

    /** Queues a region for an early check. */
    public void checkSoon(long regionId) {
        check.pending().recheckSoon(regionId);
    }

    /**
     * Returns the duration of the last full scan of all regions, or 0 until the first scan ends.
     */
    public long lastRoundMillis() {
        return lastRoundMillis;
    }
}
