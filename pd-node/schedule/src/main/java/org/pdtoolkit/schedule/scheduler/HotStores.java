package org.pdtoolkit.schedule.scheduler;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.hot.Dimension;
import org.pdtoolkit.schedule.hot.HotPeer;
import org.pdtoolkit.schedule.hot.Loads;
import org.pdtoolkit.schedule.hot.StoreLoad;
import org.pdtoolkit.schedule.scheduler.HotPendingInfluence.Pending;
import org.pdtoolkit.schedule.scheduler.HotPools.Pool;

/** Builds {@link HotStore}s from the reported loads and the pending moves. */
final class HotStores {
    /**
     * The parameters for building the stores.
     *
     * @param dimensions the two dimensions to balance
     * @param movable tests whether a peer may be moved now
     * @param movableSoon tests whether a peer waits only for another move of its region
     * @param steady tests whether a store's load is steady in a dimension
     * @param most the maximum number of peers to consider per store
     */
    record Parameters(
            HotKind kind,
            List<Dimension> dimensions,
            Predicate<HotPeer> movable,
            Predicate<HotPeer> movableSoon,
            BiPredicate<Long, Dimension> steady,
            int most) {}

    /** The average load of a pool, and its relative standard deviation. */
    private record Level(Loads average, Loads deviation) {
        Level lowest(Level other) {
            return new Level(average.min(other.average), deviation.max(other.deviation));
        }
    }

    private HotStores() {}

    /**
     * Returns the current and predicted load of each store.
     *
     * @param changes the load changes that heartbeats do not reflect yet, keyed by store id
     */
    static List<HotStore> of(
            Cluster cluster,
            Parameters question,
            List<StoreLoad> loads,
            Map<Long, Pending> changes) {
        List<HotStore> stores = new ArrayList<>();
        // TiFlash and TiKV loads differ, so compare each store only with stores of the same engine.
        for (boolean tiflash : new boolean[] {false, true}) {
            List<StoreLoad> alike =
                    loads.stream().filter(l -> l.store().info().tiflash() == tiflash).toList();
            Map<Long, Level> asSource = new HashMap<>();
            Map<Long, Loads> asTarget = new HashMap<>();
            for (Pool pool : HotPools.of(cluster, question.kind(), alike)) {
                List<StoreLoad> counted = counted(alike, pool);
                Loads average = average(counted);
                Level level = new Level(average, deviation(counted, average));
                pool.givers().forEach(id -> asSource.merge(id, level, Level::lowest));
                pool.receivers().forEach(id -> asTarget.merge(id, average, Loads::max));
            }
            for (StoreLoad load : alike) {
                long id = load.store().id();
                Loads room = asTarget.getOrDefault(id, Loads.NONE);
                Level level = asSource.getOrDefault(id, new Level(room, Loads.NONE));
                stores.add(
                        store(question, load, changes.getOrDefault(id, Pending.NONE), level, room));
            }
        }
        return stores;
    }

    /** Returns the stores that can take load, and those that have load to give to them. */
    private static List<StoreLoad> counted(List<StoreLoad> loads, Pool pool) {
        Map<Boolean, List<StoreLoad>> receives =
                loads.stream()
                        .collect(
                                Collectors.partitioningBy(
                                        load -> pool.receivers().contains(load.store().id())));
        List<StoreLoad> counted = new ArrayList<>(receives.get(true));
        Loads level = average(counted);
        for (StoreLoad load : receives.get(false)) {
            if (pool.givers().contains(load.store().id())
                    && !load.rates().max(level).equals(level)) {
                counted.add(load);
            }
        }
        return counted;
    }

    private static Loads average(List<StoreLoad> loads) {
        Loads sum = loads.stream().map(StoreLoad::rates).reduce(Loads.NONE, Loads::plus);
        return sum.times(1.0 / Math.max(1, loads.size()));
    }

    /** Returns the standard deviation relative to the average. */
    private static Loads deviation(List<StoreLoad> loads, Loads average) {
        Loads squares = Loads.NONE;
        for (StoreLoad load : loads) {
            squares = squares.plus(load.rates().minus(average).each(gap -> gap * gap));
        }
        return squares.times(1.0 / Math.max(1, loads.size()))
                .each(Math::sqrt)
                .with(average, (gap, mean) -> mean == 0 ? 0 : gap / mean);
    }

    private static HotStore store(
            Parameters question, StoreLoad load, Pending change, Level level, Loads targetAverage) {
        Loads current = load.rates();
        Loads future = current.plus(change.loads());
        return new HotStore(
                load.store(),
                current,
                future,
                current.min(future),
                current.max(future),
                dimension -> question.steady().test(load.store().id(), dimension),
                load.peers().size(),
                Math.abs(change.peers()),
                new HotCandidates(question, load.peers()),
                level.average(),
                targetAverage,
                level.deviation());
    }
}
