package org.pdtoolkit.schedule.scheduler;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.pdtoolkit.schedule.hot.Dimension;
import org.pdtoolkit.schedule.hot.HotPeer;
import org.pdtoolkit.schedule.hot.Loads;
import org.pdtoolkit.schedule.hot.StoreLoad;
import org.pdtoolkit.schedule.scheduler.HotPendingInfluence.Pending;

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

    private HotStores() {}

    /**
     * Returns the current and predicted load of each store.
     *
     * @param changes the load changes that heartbeats do not reflect yet, keyed by store id
     */
    static List<HotStore> of(
            Parameters question,
            List<StoreLoad> loads,
            Map<Long, Pending> changes,
            HotReceivers receivers) {
        List<HotStore> stores = new ArrayList<>();
        // TiFlash and TiKV loads differ, so compare each store only with stores of the same engine.
        for (boolean tiflash : new boolean[] {false, true}) {
            List<StoreLoad> alike =
                    loads.stream().filter(l -> l.store().info().tiflash() == tiflash).toList();
            List<StoreLoad> counted = counted(alike, receivers);
            Loads average = average(counted);
            Loads deviation = deviation(counted, average);
            for (StoreLoad load : alike) {
                Pending change = changes.getOrDefault(load.store().id(), Pending.NONE);
                stores.add(store(question, load, change, average, deviation));
            }
        }
        return stores;
    }

    /** Returns the stores that can take load, and those that have load to give to them. */
    private static List<StoreLoad> counted(List<StoreLoad> loads, HotReceivers receivers) {
        Map<Boolean, List<StoreLoad>> receives =
                loads.stream().collect(Collectors.partitioningBy(receivers::includes));
        List<StoreLoad> counted = new ArrayList<>(receives.get(true));
        Loads level = average(counted);
        for (StoreLoad load : receives.get(false)) {
            if (!load.peers().isEmpty() && !load.rates().max(level).equals(level)) {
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
            Parameters question, StoreLoad load, Pending change, Loads average, Loads deviation) {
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
                average,
                deviation);
    }
}
