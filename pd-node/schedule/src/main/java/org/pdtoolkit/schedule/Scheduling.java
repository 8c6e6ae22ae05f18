package org.pdtoolkit.schedule;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import org.pdtoolkit.schedule.checker.Patrol;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.cluster.Failures;
import org.pdtoolkit.schedule.cluster.StoreLife;
import org.pdtoolkit.schedule.cluster.Trail;
import org.pdtoolkit.schedule.operator.CancelReason;
import org.pdtoolkit.schedule.operator.Command;
import org.pdtoolkit.schedule.operator.Operators;
import org.pdtoolkit.schedule.option.Setting;
import org.pdtoolkit.schedule.recovery.UnsafeRecovery;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.region.RegionIndex;
import org.pdtoolkit.schedule.scheduler.Scatter;
import org.pdtoolkit.schedule.scheduler.Schedulers;
import org.pdtoolkit.schedule.scheduler.SplitScatter;
import org.pdtoolkit.schedule.store.Store;
import org.pdtoolkit.schedule.store.StoreStats;

/**
 * All of scheduling behind one face: what stores report goes in, commands for them come out.
 *
 * <p>Each stage reports its exceptions to {@link Failures}, and the other stages still run.
 *
 * <p>It lives as long as one term of the PD leader; the regions may be older. Thread: the owner of
 * the cluster.
 */
public final class Scheduling {
    /** How often operators are looked after that no heartbeat has touched. */
    private static final long OPERATORS_MILLIS = 500;

    /** The largest power of ten in a long. Users set up to 127 digits to ignore the flow. */
    private static final int LONG_DIGITS = 18;

    private static final String OPERATORS = "operators";
    private static final String HOT_STATISTICS = "hot-statistics";

    private final Cluster cluster;
    private final Failures failures;
    private final Operators operators;
    private final Patrol patrol;
    private final Schedulers schedulers;
    private final Scatter scatter;
    private final SplitScatter splitScatter;
    private final StoreLife storeLife;
    private final UnsafeRecovery recovery;
    private Trail trail = Trail.SILENT;
    private long nextOperators;

    /**
     * @param cluster knows the time already: what is to be awaited counts from now
     */
    public Scheduling(Cluster cluster) {
        this.cluster = Objects.requireNonNull(cluster, "cluster");
        failures = cluster.failures();
        operators = new Operators(cluster);
        patrol = new Patrol(cluster, operators);
        operators.watch(new Outcomes(patrol.check()));
        schedulers = new Schedulers(cluster, operators);
        schedulers.follow(List.of(), Map.of());
        scatter = new Scatter(cluster, operators, patrol::lookSoon);
        splitScatter = new SplitScatter(cluster, operators, scatter);
        storeLife = new StoreLife(cluster);
        recovery = new UnsafeRecovery(cluster);
    }

    public Cluster cluster() {
        return cluster;
    }

    public Operators operators() {
        return operators;
    }

    /** Looks after single regions. */
    public Patrol patrol() {
        return patrol;
    }

    /** Look after the balance between stores. */
    public Schedulers schedulers() {
        return schedulers;
    }

    public Scatter scatter() {
        return scatter;
    }

    public SplitScatter splitScatter() {
        return splitScatter;
    }

    /** Knows which stores are ready to serve or to go. */
    public StoreLife storeLife() {
        return storeLife;
    }

    /** Brings back regions that have lost most of their voters. */
    public UnsafeRecovery recovery() {
        return recovery;
    }

    /** Has somebody hear all that is passed over from now on: a hundred thousand a second. */
    public void trail(Trail heard) {
        trail = heard;
    }

    /**
     * Does what is due.
     *
     * @param now monotonic milliseconds
     * @param enough whether regions have been checked for so long that heartbeats should have their
     *     turn: a process that has just started needs a hundred times as long for one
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
        failures.contain("patrol", () -> patrol.tick(trail, enough));
        if (patrol.prepared()) {
            schedulers.tick(trail);
            failures.contain("split-scatter", splitScatter::tick);
        }
    }

    /**
     * Lets schedulers go on that waited for operators to end. To be called after heartbeats; all
     * else that is due waits for {@link #tick}.
     *
     * @param now monotonic milliseconds
     */
    public void goOn(long now) {
        cluster.now(now);
        if (!failures.blocksScheduling() && patrol.prepared()) {
            schedulers.tick(trail);
        }
    }

    /**
     * Takes in what a store reports of a region that it leads.
     *
     * @return what that changed; {@link RegionChange#refused()} if the report is out of date
     */
    public RegionChange regionHeartbeat(Region report) {
        RegionIndex regions = cluster.regions();
        Region newer = regions.newerThan(report);
        if (newer != null) {
            return RegionChange.refused(report, newer);
        }
        Region region = regions.complete(report);
        Region before = regions.get(report.id());
        RegionChange change =
                regions.isNews(region, flowUnit())
                        ? new RegionChange(region, before, regions.put(region), null)
                        : RegionChange.none(before);
        // The index has changed, so the caller must get the change whatever fails from here on.
        try {
            cluster.hot().regionReported(region);
        } catch (RuntimeException e) {
            failures.report(HOT_STATISTICS, e);
        }
        try {
            operators.onHeartbeat(change.region());
        } catch (RuntimeException e) {
            failures.report(OPERATORS, e);
            failures.contain(OPERATORS, () -> operators.cancel(report.id(), CancelReason.UNKNOWN));
        }
        if (region.leader() != null && region.leader().witness()) {
            schedulers.ledByWitness(region);
        }
        return change;
    }

    /** Bytes read and written are news only as other multiples of this. */
    private long flowUnit() {
        long unit = 1;
        long digits = cluster.settings().count(Setting.FLOW_ROUND_BY_DIGIT);
        for (long i = Math.min(digits, LONG_DIGITS); i > 0; i--) {
            unit *= 10;
        }
        return unit;
    }

    /** Takes in what a store reports of itself; false when the store is unknown. */
    public boolean storeHeartbeat(long storeId, StoreStats stats) {
        Store store = cluster.stores().get(storeId);
        if (store == null) {
            return false;
        }
        store.heartbeat(stats, cluster.now());
        failures.contain(HOT_STATISTICS, () -> cluster.hot().storeReported(storeId, stats));
        return true;
    }

    /** What stores are to be told, in this order; each command is handed out once. */
    public List<Command> takeCommands() {
        return operators.takeCommands();
    }
}
