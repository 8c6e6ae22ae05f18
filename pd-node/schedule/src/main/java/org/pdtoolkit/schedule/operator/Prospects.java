package org.pdtoolkit.schedule.operator;

import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.store.Store;

/** Tells a running operator that can still succeed from one that only keeps its region busy. */
final class Prospects {
    /** A store that is silent for longer holds no operator up any more. */
    static final long UNREACHABLE_MILLIS = 120_000;

    private final Cluster cluster;

    Prospects(Cluster cluster) {
        this.cluster = cluster;
    }

    /**
     * Why the operator should be given up; null while it may go on.
     *
     * @param reported whether the region has just said how it is: only then can it be told from a
     *     region that has gone another way
     */
    CancelReason against(Operator operator, Step current, Region region, boolean reported) {
        if (reported && current.hopeless(cluster, region) != null) {
            return CancelReason.STALE_STATUS;
        }
        long growth = region.epoch().confVer() - operator.epoch().confVer();
        if (reported && growth > operator.confVerGrowth(region)) {
            return CancelReason.EPOCH_NOT_MATCH;
        }
        if (operator.kinds().contains(Kind.ADMIN)) {
            // The user who asked for it may know that the store comes back.
            return null;
        }
        for (Step step :
                operator.steps().subList(operator.currentStep(), operator.steps().size())) {
            if (!step.finished(region) && !step.possible(this::reachable)) {
                return CancelReason.STORE_UNAVAILABLE;
            }
        }
        return null;
    }

    private boolean reachable(long storeId) {
        Store store = cluster.stores().get(storeId);
        return store != null
                && !store.removed()
                && store.silentMillis(cluster.now()) <= UNREACHABLE_MILLIS;
    }
}
