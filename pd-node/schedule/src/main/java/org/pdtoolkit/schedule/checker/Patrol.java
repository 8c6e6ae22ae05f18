package org.pdtoolkit.schedule.checker;

import java.util.List;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.cluster.DiagnosisListener;
import org.pdtoolkit.schedule.cluster.Reason;
import org.pdtoolkit.schedule.operator.CancelReason;
import org.pdtoolkit.schedule.operator.Operator;
import org.pdtoolkit.schedule.operator.OperatorController;
import org.pdtoolkit.schedule.option.Setting;
import org.pdtoolkit.schedule.region.KeySpan;
import org.pdtoolkit.schedule.region.Region;

/**
 * Scans all regions continuously and passes each to {@link CheckerController}. Regions that lack
 * voters or are affected by a change are checked early. The scan follows the order of the regions
 * in memory; PD scans in key order, which costs several times as much.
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

    private static final int PRIORITIES_A_TICK = 32;
    private static final int PENDING_A_TICK = 128;

    private final Cluster cluster;
    private final OperatorController operators;
    private final CheckerController check;
    private final ChangedRanges changed;
    private final PrepareChecker readiness;
    private Region reached;
    private int batch;
    private long nextAt;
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
     * Nothing is scheduled until then.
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
        if (now < nextAt || cluster.halted() || !prepared()) {
            return 0;
        }
        nextAt = now + cluster.settings().millis(Setting.PATROL_REGION_INTERVAL);
        check.fitCache().refresh();
        changed.tick(check.pending());
        int workers = (int) cluster.settings().count(Setting.PATROL_REGION_WORKER_COUNT);
        return checkPriorities(trail, enough)
                + checkPending(trail, PENDING_A_TICK * workers, enough)
                + scan(trail, check.fitCount() + FITS_A_TICK * workers, enough);
    }

    private int checkPriorities(DiagnosisListener trail, BooleanSupplier enough) {
        int looked = 0;
        for (long id : check.priorities().due(PRIORITIES_A_TICK)) {
            Region region = cluster.regions().get(id);
            if (region == null) {
                check.priorities().remove(id);
                continue;
            }
            if (operators.get(id) != null) {
                continue;
            }
            looked++;
            List<Operator> found = checkCatching(region, trail);
            boolean merge = !found.isEmpty() && found.get(0).partner() != null;
            if (!found.isEmpty() && !merge && !operators.exceedsLimits(found)) {
                operators.offer(found);
            }
            if (enough.getAsBoolean()) {
                break;
            }
        }
        return looked;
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
                    looked++;
                    checkRegion(region, trail);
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
        List<Region> regions = cluster.regions().page(reached, batch);
        for (Region region : regions) {
            int fits = check.fitCount();
            if (fits - fitsUntil >= 0) {
                return looked;
            }
            looked++;
            // Advance the scan position before the check, so that the next tick continues after
            // this region even if the check throws.
            reached = region;
            checkRegion(region, trail);
            // Call {@code enough} only after a region was matched against its placement rules. A
            // cache hit is cheaper than the call itself.
            if (check.fitCount() != fits && enough.getAsBoolean()) {
                return looked;
            }
        }
        if (regions.size() < batch) {
            reached = null;
            batch = batch(cluster.regions().size());
            lastRoundMillis = cluster.now() - roundStartedAt;
            roundStartedAt = cluster.now();
        }
        return looked;
    }

    private void checkRegion(Region region, DiagnosisListener trail) {
        Operator running = operators.get(region.id());
        if (running != null && check.blocksRepair(running, region)) {
            check.recordSplitTimeout(region.id());
            operators.cancel(region.id(), CancelReason.TIMEOUT);
        }
        // Skip a region that has a running operator. Look it up again, because a waiting operator
        // may have started in place of the one cancelled above.
        if (operators.get(region.id()) != null) {
            check.pending().remove(region.id());
            return;
        }
        List<Operator> found = checkCatching(region, trail);
        if (found.isEmpty()) {
            return;
        }
        if (operators.exceedsLimits(found)) {
            check.pending().recheckSoon(region.id());
        } else {
            operators.offer(found);
            check.pending().remove(region.id());
        }
    }

    /**
     * Checks the region and reports any exception, so that one failure does not block the repair of
     * other regions.
     */
    private List<Operator> checkCatching(Region region, DiagnosisListener trail) {
        try {
            return check.check(region, trail);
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
        Reason reason = null;
        if (cluster.halted() || cluster.failures().blocksScheduling()) {
            reason = Reason.SCHEDULING_HALTED;
        } else if (!prepared()) {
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
        return found;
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
