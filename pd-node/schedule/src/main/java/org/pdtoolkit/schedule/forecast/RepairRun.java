package org.pdtoolkit.schedule.forecast;

import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.pdtoolkit.schedule.checker.CheckerController;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.cluster.DiagnosisListener;
import org.pdtoolkit.schedule.cluster.Moves;
import org.pdtoolkit.schedule.cluster.Reason;
import org.pdtoolkit.schedule.cluster.Replicas;
import org.pdtoolkit.schedule.cluster.StoreFilter;
import org.pdtoolkit.schedule.cluster.StoreScores;
import org.pdtoolkit.schedule.operator.AddLearner;
import org.pdtoolkit.schedule.operator.Hazards;
import org.pdtoolkit.schedule.operator.Influence;
import org.pdtoolkit.schedule.operator.Operator;
import org.pdtoolkit.schedule.operator.OperatorFactory;
import org.pdtoolkit.schedule.operator.OperatorKind;
import org.pdtoolkit.schedule.operator.OperatorRefused;
import org.pdtoolkit.schedule.operator.Step;
import org.pdtoolkit.schedule.region.Peer;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.rule.RegionFit;
import org.pdtoolkit.schedule.store.Priority;
import org.pdtoolkit.schedule.store.Store;
import org.pdtoolkit.schedule.store.StoreLimits;

/** Runs the checkers on the regions of a {@link ModelCluster}, and applies their operators. */
final class RepairRun {
    /** Ends the repair of a region whose operators undo each other. */
    private static final int OPERATORS_PER_REGION_MAX = 64;

    /** Stands for a store without an add-peer limit, because such a limit cannot be exhausted. */
    private static final double UNLIMITED = 1e9;

    private static final double SECONDS_PER_MINUTE = 60;

    /** A region in the model. */
    static final class Tracked {
        final Region original;
        final double weight;
        Region region;

        /** Whether the change is the reason for this region's operators. */
        boolean caused;

        /** The operators applied so far. */
        private int operators;

        Tracked(RegionSample.Weighted sampled, boolean caused) {
            original = sampled.region();
            weight = sampled.weight();
            region = original;
            this.caused = caused;
        }
    }

    /** The data that operators copy. */
    static final class Copies {
        double peers;
        double mib;
    }

    /** The copies that the checkers make because of the change. */
    final Copies caused = new Copies();

    /** The copies that the checkers would also make without the change. */
    final Copies backlog = new Copies();

    /** The copies with which balancing makes room on full stores. */
    final Copies balanced = new Copies();

    private final ModelCluster model;
    private final Cluster cluster;
    private final Timeline timeline;
    private final ClusterChange change;
    private final CheckerController checkers;
    private final Map<Long, Iterator<Tracked>> balanceCursors = new HashMap<>();

    RepairRun(ModelCluster model, Timeline timeline, ClusterChange change) {
        this.model = model;
        this.timeline = timeline;
        this.change = change;
        cluster = model.cluster;
        checkers = new CheckerController(cluster, kind -> 0, storeId -> 0);
        cluster.stores().all().forEach(store -> close(store.id()));
    }

    /** Applies operators until the checkers create none. Returns whether there was one. */
    boolean repair(Tracked tracked) {
        tracked.region = model.settled(tracked.region);
        int before = tracked.operators;
        while (tracked.operators < OPERATORS_PER_REGION_MAX && model.hasQuorum(tracked.region)) {
            Operator operator = next(tracked.region);
            if (operator == null) {
                break;
            }
            tracked.caused |= change.enables(tracked.region, operator);
            apply(tracked, operator, tracked.caused ? caused : backlog);
            tracked.operators++;
        }
        return tracked.operators > before;
    }

    /** Returns whether the checkers would create an operator for the region. */
    boolean canContinue(Tracked tracked) {
        Region region = model.settled(tracked.region);
        return model.hasQuorum(region) && next(region) != null;
    }

    /**
     * Returns the region's next operator, or null. In a running cluster, a peer goes to the first
     * suitable store whose limit admits it. So the checkers first run with all limits exhausted,
     * which makes them name the suitable stores, and then with the earliest of those opened. If
     * they prefer to wait for an emptier store, the next ones are opened, until that wait ends.
     */
    private Operator next(Region region) {
        Set<Long> suitable = new TreeSet<>();
        List<Operator> found =
                checkers.explain(
                        region,
                        (by, reason, regionId, storeId) -> {
                            if (reason == Reason.STORE_ADD_PEER_THROTTLED) {
                                suitable.add(storeId);
                            }
                        });
        for (boolean waits = false; !suitable.isEmpty(); waits = true) {
            List<Long> open = timeline.firstAvailable(suitable);
            double deadline = waits ? model.drainWaitMillis() / 1_000.0 : 0;
            if (deadline > 0 && timeline.admitsAt(open.get(0)) > deadline) {
                model.endDrainWaits();
                timeline.waitUntil(deadline, "");
                return next(region);
            }
            open.forEach(this::open);
            found = checkers.explain(region, DiagnosisListener.SILENT);
            open.forEach(this::close);
            if (!found.isEmpty()) {
                break;
            }
            open.forEach(suitable::remove);
        }
        // The replica checker can create an unsafe operator, which is cancelled when it runs.
        return found.isEmpty() || Hazards.ofOperator(cluster, region, found.get(0)) != null
                ? null
                : found.get(0);
    }

    /** Refills the store's add-peer limit, as any change of its rate does. */
    private void open(long storeId) {
        cluster.limits().rate(storeId, StoreLimits.Change.ADD_PEER, Math.nextUp(addRate(storeId)));
    }

    /** Exhausts the store's add-peer limit, which stays so because the model's clock stands. */
    private void close(long storeId) {
        double rate = addRate(storeId);
        long burst = (long) (StoreLimits.REGION_COST * Math.max(1, rate / SECONDS_PER_MINUTE));
        cluster.limits().rate(storeId, StoreLimits.Change.ADD_PEER, rate);
        cluster.limits().take(storeId, StoreLimits.Change.ADD_PEER, burst, Priority.HIGH);
    }

    /** Returns the store's real add-peer limit, which the checkers compare between stores. */
    private double addRate(long storeId) {
        double rate = change.after.limits().rate(storeId, StoreLimits.Change.ADD_PEER);
        return rate == 0 ? UNLIMITED : Math.min(rate, UNLIMITED);
    }

    private void apply(Tracked tracked, Operator operator, Copies copies) {
        Influence influence = operator.influence(tracked.region);
        timeline.add(operator, influence, tracked.weight, copies != backlog);
        influence
                .stores()
                .forEach((storeId, effect) -> {
                    model.apply(storeId, effect, tracked.weight);
                    copies.mib += tracked.weight * effect.snapshotCost();
                });
        Region region = tracked.region;
        for (Step step : operator.steps()) {
            copies.peers += step instanceof AddLearner ? tracked.weight : 0;
            region = Hazards.after(region, step.command(region, true));
        }
        tracked.region = model.settled(region);
    }

    /**
     * Moves peers off a full store until it accepts peers again, as balance-region-scheduler does:
     * only to stores with a lower score, and without making a region's placement worse.
     *
     * @return whether the store has room now
     */
    boolean makeRoom(long storeId, List<Tracked> regions) {
        Store full = cluster.stores().get(storeId);
        Iterator<Tracked> cursor =
                balanceCursors.computeIfAbsent(storeId, id -> regions.iterator());
        while (StoreFilter.lowSpace(cluster, full) && cursor.hasNext()) {
            Tracked tracked = cursor.next();
            if (tracked.region.peerOn(storeId) != null) {
                tracked.region = model.settled(tracked.region);
                Operator operator = balance(tracked.region, full);
                if (operator != null) {
                    apply(tracked, operator, balanced);
                }
            }
        }
        return !StoreFilter.lowSpace(cluster, full);
    }

    /** Lets {@link #makeRoom} try all regions again, because repairs have changed them. */
    void restartBalancing() {
        balanceCursors.clear();
    }

    private Operator balance(Region region, Store source) {
        RegionFit fit = Replicas.fit(cluster, region);
        if (!region.healthy() || !fit.satisfied()) {
            return null;
        }
        long mib = region.sizeMib();
        double lowest = StoreScores.region(cluster, source, -mib);
        Store target = null;
        for (Store store : cluster.stores().all()) {
            if (store.up()
                    && model.live(store.id())
                    && region.peerOn(store.id()) == null
                    && !StoreFilter.lowSpace(cluster, store)
                    && StoreFilter.specialTarget(store) == null
                    && Moves.allowPeer(cluster, fit, source.id(), store)
                    && StoreScores.region(cluster, store, mib) < lowest) {
                lowest = StoreScores.region(cluster, store, mib);
                target = store;
            }
        }
        if (target == null) {
            return null;
        }
        Peer old = region.peerOn(source.id());
        Peer added = new Peer(0, target.id(), old.role(), old.witness());
        try {
            return OperatorFactory.movePeer(
                    cluster, region, "balance-region", source.id(), added, OperatorKind.REGION);
        } catch (OperatorRefused e) {
            return null;
        }
    }
}
