package org.pdtoolkit.schedule;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import org.pdtoolkit.schedule.checker.Patrol;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.cluster.DiagnosisListener;
import org.pdtoolkit.schedule.cluster.Failures;
import org.pdtoolkit.schedule.cluster.MaintenanceTracker;
import org.pdtoolkit.schedule.cluster.RegionStateCounts;
import org.pdtoolkit.schedule.cluster.Replicas;
import org.pdtoolkit.schedule.cluster.StoreLifecycle;
import org.pdtoolkit.schedule.operator.CancelReason;
import org.pdtoolkit.schedule.operator.Command;
import org.pdtoolkit.schedule.operator.OperatorController;
import org.pdtoolkit.schedule.option.Setting;
import org.pdtoolkit.schedule.recovery.UnsafeRecovery;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.region.RegionIndex;
import org.pdtoolkit.schedule.scheduler.RegionScatterer;
import org.pdtoolkit.schedule.scheduler.Schedulers;
import org.pdtoolkit.schedule.scheduler.SplitScatter;
import org.pdtoolkit.schedule.store.RefusedStores;
import org.pdtoolkit.schedule.store.Store;
import org.pdtoolkit.schedule.store.StoreStats;

/**
 * The facade of scheduling: accepts store and region heartbeats and produces commands for the
 * stores.
 *
 * <p>An exception in one component, such as a checker or scheduler, is reported to {@link
 * Failures}, and the other components still run.
 *
 * <p>An instance lives only while this member remains PD leader; the region cache may predate it.
 *
 * <p>Not thread-safe; use only on the "regions" thread.
 */
public final class Scheduling {
    /** Interval for checking operators whose regions have sent no heartbeat. */
    private static final long OPERATORS_MILLIS = 500;

    /**
     * The largest power of ten that fits in a long is 10^18. {@code flow-round-by-digit} is capped
     * at this exponent, because users set it as high as 127 to ignore flow changes.
     */
    private static final int LONG_DIGITS = 18;

    private static final String OPERATORS = "operators";
    private static final String PATROL = "patrol";
    private static final String HOT_STATISTICS = "hot-statistics";

    private final Cluster cluster;
    private final Failures failures;
    private final OperatorController operators;
    private final Patrol patrol;
    private final Schedulers schedulers;
    private final RegionScatterer scatter;
    private final SplitScatter splitScatter;
    private final StoreLifecycle storeLifecycle;
    private final UnsafeRecovery recovery;
    private final MaintenanceTracker maintenance;
    private final RefusedStores refusedStores;
    private DiagnosisListener diagnosisListener = DiagnosisListener.SILENT;
    private BiConsumer<Long, Long> splitListener = (regionId, version) -> {};
    private long nextOperators;

    /**
     * Creates the scheduling state for a newly elected PD leader.
     *
     * @param cluster the cluster to schedule; its clock must already be set, because initial delays
     *     start at the current time
     */
    public Scheduling(Cluster cluster) {
        this.cluster = Objects.requireNonNull(cluster, "cluster");
        failures = cluster.failures();
        operators = new OperatorController(cluster);
        patrol = new Patrol(cluster, operators);
        operators.watch(new CheckerFeedback(patrol.check()));
        schedulers = new Schedulers(cluster, operators);
        schedulers.applyPersisted(List.of(), Map.of());
        scatter = new RegionScatterer(cluster, operators, patrol::checkSoon);
        splitScatter = new SplitScatter(cluster, operators, scatter);
        storeLifecycle = new StoreLifecycle(cluster);
        recovery = new UnsafeRecovery(cluster);
        cluster.unregisteredSilence(recovery.unregistered()::silentMillis);
        maintenance = new MaintenanceTracker(cluster);
        refusedStores = new RefusedStores(cluster::now);
    }

    public Cluster cluster() {
        return cluster;
    }

    public OperatorController operators() {
        return operators;
    }

    /** Returns the patrol, which scans all regions continuously and runs the checkers on each. */
    public Patrol patrol() {
        return patrol;
    }

    /** Returns the schedulers, which balance load between stores. */
    public Schedulers schedulers() {
        return schedulers;
    }

    public RefusedStores refusedStores() {
        return refusedStores;
    }

    public RegionScatterer scatter() {
        return scatter;
    }

    public SplitScatter splitScatter() {
        return splitScatter;
    }

    /**
     * Returns the tracker that decides when a store moves to its next node state (Preparing,
     * Serving, Removing, Removed).
     */
    public StoreLifecycle storeLifecycle() {
        return storeLifecycle;
    }

    /** Returns the controller that recovers regions which have lost a majority of their voters. */
    public UnsafeRecovery recovery() {
        return recovery;
    }

    /** Returns the tracker of the stores that are in maintenance. */
    public MaintenanceTracker maintenance() {
        return maintenance;
    }

    /**
     * Sets the listener that is notified when a checker or scheduler skips a store or region. The
     * listener is called up to 100,000 times a second.
     */
    public void diagnosisListener(DiagnosisListener heard) {
        diagnosisListener = heard;
    }

    /** Sets the listener that receives the id and version of each region that may split now. */
    public void splitListener(BiConsumer<Long, Long> listener) {
        splitListener = listener;
    }

    /** Notifies the split listener that a store was allowed to split this version of a region. */
    public void onSplitApproved(long regionId, long version) {
        splitListener.accept(regionId, version);
    }

    /**
     * Runs all periodic work that is due.
     *
     * @param now the current time in monotonic milliseconds
     * @param enough returns true when the region patrol has used up its time budget and must yield
     *     to heartbeats. The budget is a time and not a region count, because checking a region is
     *     100 times slower just after process start
     */
    public void tick(long now, BooleanSupplier enough) {
        cluster.now(now);
        if (now >= nextOperators) {
            nextOperators = now + OPERATORS_MILLIS;
            failures.contain(OPERATORS, operators::tick);
        }
        failures.contain("affinity", cluster.affinity()::tick);
        if (failures.blocksScheduling()) {
            return;
        }
        failures.contain(PATROL, () -> patrol.tick(diagnosisListener, enough));
        if (patrol.prepared()) {
            tickSchedulers();
            failures.contain("split-scatter", splitScatter::tick);
        }
    }

    /**
     * Resumes schedulers that were waiting for operators to finish. Call this after processing
     * heartbeats; all other periodic work waits for {@link #tick}.
     *
     * @param now the current time in monotonic milliseconds
     */
    public void resumeSchedulers(long now) {
        cluster.now(now);
        if (!failures.blocksScheduling() && patrol.prepared()) {
            tickSchedulers();
        }
    }

    private void tickSchedulers() {
        cluster.withProvisionalIds(() -> {
            schedulers.tick(diagnosisListener);
            return null;
        });
    }

    /**
     * Processes a region heartbeat.
     *
     * @return the change to the cache; {@link RegionChange#refused()} is true if the heartbeat is
     *     stale
     */
    public RegionChange regionHeartbeat(Region report) {
        RegionIndex regions = cluster.regions();
        Region newer = regions.newerThan(report);
        if (newer != null) {
            return RegionChange.refused(report, newer);
        }
        Store sender =
                report.leader() == null ? null : cluster.stores().get(report.leader().storeId());
        if (sender != null) {
            sender.onRegionHeartbeat(cluster.now());
        }
        Region region = regions.complete(report);
        Region before = regions.get(report.id());
        RegionChange change =
                regions.needsUpdate(region, flowUnit()) || peerBecomesLost(before, region)
                        ? update(region, before)
                        : RegionChange.none(before);
        maintenance.onRegionHeartbeat(region);
        // The region cache is already updated, so catch exceptions from the remaining steps: the
        // caller must receive the change even if one of them fails.
        try {
            cluster.hot().onRegionHeartbeat(region);
        } catch (RuntimeException e) {
            failures.report(HOT_STATISTICS, e);
        }
        try {
            operators.onHeartbeat(change.region());
        } catch (RuntimeException e) {
            failures.report(OPERATORS, e);
            failures.contain(OPERATORS, () -> operators.cancel(report.id(), CancelReason.UNKNOWN));
        }
        if (change.changed()) {
            try {
                patrol.onRegionChanged(before, region);
            } catch (RuntimeException e) {
                failures.report(PATROL, e);
            }
        }
        if (region.leader() != null && region.leader().witness()) {
            schedulers.ledByWitness(region);
        }
        return change;
    }

    private RegionChange update(Region report, Region cached) {
        RegionIndex regions = cluster.regions();
        Region before =
                cached != null && sizeConditions(cached) == sizeConditions(report)
                        ? regions.updateFlow(report)
                        : null;
        return before != null
                ? new RegionChange(cached, before, List.of(), null)
                : new RegionChange(report, cached, regions.put(report), null);
    }

    private int sizeConditions(Region region) {
        return RegionStateCounts.sizeConditions(region, cluster.settings(), cluster.regionSizes());
    }

    /** The cache ignores a growing down time, but a repair may wait for this very heartbeat. */
    private boolean peerBecomesLost(Region cached, Region report) {
        for (Region.DownPeer down : report.downPeers()) {
            Region.DownPeer before = cached.down(down.peer().id());
            if (Replicas.downTooLong(cluster, down)
                    && (before == null || !Replicas.downTooLong(cluster, before))) {
                return true;
            }
        }
        return false;
    }

    /**
     * Returns the unit to which a region's read and written bytes are rounded before a heartbeat is
     * compared with the cached region ({@code flow-round-by-digit}).
     */
    private long flowUnit() {
        long unit = 1;
        long digits = cluster.settings().count(Setting.FLOW_ROUND_BY_DIGIT);
        for (long i = Math.min(digits, LONG_DIGITS); i > 0; i--) {
            unit *= 10;
        }
        return unit;
    }

    /** Processes a store heartbeat. Returns false if the store is unknown. */
    public boolean storeHeartbeat(long storeId, StoreStats stats) {
        Store store = cluster.stores().get(storeId);
        if (store == null) {
            return false;
        }
        maintenance.onStoreHeartbeat(store, stats);
        store.heartbeat(stats, cluster.now());
        failures.contain(HOT_STATISTICS, () -> cluster.hot().onStoreHeartbeat(storeId, stats));
        return true;
    }

    /**
     * Removes and returns the commands that are waiting to be sent to the stores, in sending order.
     */
    public List<Command> takeCommands() {
        return operators.takeCommands();
    }
}
