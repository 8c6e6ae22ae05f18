package org.pdtoolkit.schedule.checker;

import java.util.List;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.cluster.Reason;
import org.pdtoolkit.schedule.cluster.Trail;
import org.pdtoolkit.schedule.operator.CancelReason;
import org.pdtoolkit.schedule.operator.Operator;
import org.pdtoolkit.schedule.operator.Operators;
import org.pdtoolkit.schedule.option.Setting;
import org.pdtoolkit.schedule.region.KeySpan;
import org.pdtoolkit.schedule.region.Region;

/**
 * Walks over all regions, again and again, and gives each to {@link RegionCheck}. Regions that lack
 * voters, and those that something has changed for, come before their turn. The order is that in
 * which regions lie in memory; PD walks in the order of keys, which costs several times as much.
 *
 * <p>What PD does with a channel and {@code patrol-region-worker-count} threads is here a bound on
 * the work of one tick: the thread that walks is the one that takes heartbeats.
 *
 * <p>Thread: the owner of the cluster.
 */
public final class Patrol {
    private static final String NAME = "patrol";
    private static final int BATCH_MIN = 128;
    private static final int BATCH_MAX = 8_192;

    /** A cluster is walked over in so many ticks, unless batches would be too small or large. */
    private static final int BATCHES = 1_024;

    /**
     * How many regions a tick compares with their rules, for each worker that is asked for. So a
     * tick takes about a millisecond, and regions that wait leave room for the walk.
     */
    private static final int FITS_A_TICK = 256;

    private static final int PRIORITIES_A_TICK = 32;
    private static final int PENDING_A_TICK = 128;

    private final Cluster cluster;
    private final Operators operators;
    private final RegionCheck check;
    private final ChangedRanges changed;
    private final Readiness readiness;
    private Region reached;
    private int batch;
    private long nextAt;
    private long roundStartedAt;
    private long lastRoundMillis;

    public Patrol(Cluster cluster, Operators operators) {
        this.cluster = Objects.requireNonNull(cluster, "cluster");
        this.operators = Objects.requireNonNull(operators, "operators");
        check =
                new RegionCheck(
                        cluster,
                        operators::count,
                        storeId -> operators.influence(storeId).regionMib());
        changed = new ChangedRanges(cluster);
        readiness = new Readiness(cluster);
        roundStartedAt = cluster.now();
        batch = batch(cluster.regions().size());
    }

    static int batch(int regions) {
        return Math.max(BATCH_MIN, Math.min(regions / BATCHES, BATCH_MAX));
    }

    public RegionCheck check() {
        return check;
    }

    /**
     * Whether enough regions and stores have reported themselves since this leadership began.
     * Before that nothing is scheduled.
     */
    public boolean prepared() {
        return readiness.ready();
    }

    /**
     * Goes on for one {@code patrol-region-interval}; does nothing before that time has passed.
     *
     * @param enough ends each list and the walk early, after one region at least
     * @return how many regions were looked at
     */
    public int tick(Trail trail, BooleanSupplier enough) {
        long now = cluster.now();
        if (now < nextAt || cluster.halted() || !prepared()) {
            return 0;
        }
        nextAt = now + cluster.settings().millis(Setting.PATROL_REGION_INTERVAL);
        check.fine().refresh();
        changed.tick(check.pending());
        int workers = (int) cluster.settings().count(Setting.PATROL_REGION_WORKER_COUNT);
        return checkPriorities(trail, enough)
                + checkPending(trail, PENDING_A_TICK * workers, enough)
                + walk(trail, check.fits() + FITS_A_TICK * workers, enough);
    }

    private int checkPriorities(Trail trail, BooleanSupplier enough) {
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
            List<Operator> found = checkContained(region, trail);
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

    private int checkPending(Trail trail, int limit, BooleanSupplier enough) {
        int looked = 0;
        // One at a time, so that those not reached stay at the head of the list.
        for (int left = Math.min(limit, check.pending().size()); left > 0; left--) {
            for (long id : check.pending().next(1)) {
                // An unknown region may be the new part of a split, before its first heartbeat.
                Region region = cluster.regions().get(id);
                if (region != null) {
                    looked++;
                    look(region, trail);
                }
            }
            if (looked > 0 && enough.getAsBoolean()) {
                break;
            }
        }
        return looked;
    }

    /**
     * @param fitsUntil where to stop, as {@link RegionCheck#fits} counts
     */
    private int walk(Trail trail, int fitsUntil, BooleanSupplier enough) {
        int looked = 0;
        List<Region> regions = cluster.regions().part(reached, batch);
        for (Region region : regions) {
            int fits = check.fits();
            if (fits - fitsUntil >= 0) {
                return looked;
            }
            looked++;
            // First, so that the next tick continues behind a region whose check has failed.
            reached = region;
            look(region, trail);
            // The others take less time than to ask for it.
            if (check.fits() != fits && enough.getAsBoolean()) {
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

    private void look(Region region, Trail trail) {
        Operator running = operators.get(region.id());
        if (running != null && check.holdsUpRepair(running, region)) {
            check.couldNotSplit(region.id());
            operators.cancel(region.id(), CancelReason.TIMEOUT);
        }
        // One that waited may have taken the place of the cancelled one.
        if (operators.get(region.id()) != null) {
            check.pending().remove(region.id());
            return;
        }
        List<Operator> found = checkContained(region, trail);
        if (found.isEmpty()) {
            return;
        }
        if (operators.exceedsLimits(found)) {
            check.pending().soon(region.id());
        } else {
            operators.offer(found);
            check.pending().remove(region.id());
        }
    }

    /** A checker that fails on one region must not keep the others from being repaired. */
    private List<Operator> checkContained(Region region, Trail trail) {
        try {
            return check.check(region, trail);
        } catch (RuntimeException | StackOverflowError e) {
            cluster.failures().report("checkers", e);
            return List.of();
        }
    }

    /**
     * Tells all reasons why nothing is done for a region.
     *
     * @return what is done for it next; none when nothing can or need be
     */
    public List<Operator> explain(Region region, Trail trail) {
        Reason reason = null;
        if (cluster.halted() || cluster.failures().blocksScheduling()) {
            reason = Reason.SCHEDULING_HALTED;
        } else if (!prepared()) {
            reason = Reason.NOT_PREPARED;
        } else if (operators.get(region.id()) != null) {
            reason = Reason.REGION_HAS_OPERATOR;
        }
        if (reason != null) {
            trail.passedOver(NAME, reason, region.id(), 0);
            return List.of();
        }
        List<Operator> found = check.explain(region, trail);
        if (!found.isEmpty() && operators.exceedsLimits(found)) {
            trail.passedOver(NAME, Reason.STORE_LIMIT_EXCEEDED, region.id(), 0);
            return List.of();
        }
        return found;
    }

    /** Has the regions of a key range looked at soon. */
    public void changed(KeySpan span) {
        changed.add(span);
    }

    /** Has a region looked at soon. */
    public void lookSoon(long regionId) {
        check.pending().soon(regionId);
    }

    /** How long the last full round took; 0 before its end. */
    public long lastRoundMillis() {
        return lastRoundMillis;
    }
}
