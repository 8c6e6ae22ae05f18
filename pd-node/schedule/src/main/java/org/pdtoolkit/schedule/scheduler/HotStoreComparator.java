package org.pdtoolkit.schedule.scheduler;

import java.util.List;
import org.pdtoolkit.schedule.hot.Dimension;
import org.pdtoolkit.schedule.hot.Loads;

/**
 * Orders source stores hottest first and target stores coldest first. Ties go to the store with
 * less pending load. Loads are compared in discrete steps so that noise does not affect the order.
 */
final class HotStoreComparator {
    private final HotKind kind;
    private final List<Dimension> dimensions;
    private final Loads steps;
    private final double countStep;

    /**
     * The highest load among all stores. For each store, the lower of its current and predicted
     * load is used ({@link HotStore#least}).
     */
    private final Loads hottest;

    /**
     * The lowest load among all stores. For each store, the higher of its current and predicted
     * load is used ({@link HotStore#most}).
     */
    private final Loads coolest;

    HotStoreComparator(
            HotKind kind, HotConfig config, List<Dimension> dimensions, List<HotStore> stores) {
        this.kind = kind;
        this.dimensions = dimensions;
        Loads highest = stores.stream().map(HotStore::current).reduce(Loads.NONE, Loads::max);
        steps = highest.with(config.stepRatios(), (load, ratio) -> load * ratio);
        int most = stores.stream().mapToInt(HotStore::hotPeers).max().orElse(0);
        countStep = most * config.number(HotSetting.COUNT_RANK_STEP_RATIO);
        hottest = stores.stream().map(HotStore::least).reduce(Loads.NONE, Loads::max);
        coolest = stores.stream().map(HotStore::most).reduce(Loads::min).orElse(Loads.NONE);
    }

    /** Returns a positive number if {@code some} is the better source. */
    int bySource(HotStore some, HotStore other) {
        if (some == other) {
            return 0;
        }
        for (Dimension dimension : dimensions) {
            int hotter = compare(dimension, hottest, some.least(), other.least());
            if (hotter != 0) {
                return hotter;
            }
        }
        return byPendingLoad(some, other);
    }

    /** Returns a positive number if {@code some} is the better target. */
    int byTarget(HotStore some, HotStore other) {
        if (some == other) {
            return 0;
        }
        for (Dimension dimension : dimensions) {
            int hotter = compare(dimension, coolest, some.most(), other.most());
            if (hotter != 0) {
                return -hotter;
            }
        }
        return byPendingLoad(some, other);
    }

    private int byPendingLoad(HotStore some, HotStore other) {
        if (kind == HotKind.WRITE_LEADER) {
            int more = compare(some.pendingPeers(), other.pendingPeers(), 0, countStep);
            if (more != 0) {
                return -more;
            }
        }
        for (Dimension dimension : dimensions) {
            double step = steps.of(dimension);
            int more = compare(some.pending(dimension), other.pending(dimension), 0, step);
            if (more != 0 || kind != HotKind.WRITE_LEADER) {
                return -more;
            }
        }
        return 0;
    }

    private int compare(Dimension dimension, Loads zero, Loads some, Loads other) {
        return compare(
                some.of(dimension), other.of(dimension), zero.of(dimension), steps.of(dimension));
    }

    private static int compare(double some, double other, double zero, double step) {
        return Long.compare((long) ((some - zero) / step), (long) ((other - zero) / step));
    }
}
