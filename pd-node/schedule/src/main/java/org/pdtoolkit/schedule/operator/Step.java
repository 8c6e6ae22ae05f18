package org.pdtoolkit.schedule.operator;

import java.util.List;
import java.util.function.LongPredicate;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.cluster.StoreFilter;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.store.Store;

/**
 * One step of an operator. Steps are stateless: progress is derived from the region's latest
 * heartbeat. The behavior matches PD's pkg/schedule/operator/step.go.
 */
public sealed interface Step
        permits AddLearner,
                EnterJoint,
                LeaveJoint,
                MergeRegion,
                PromoteLearner,
                RemovePeer,
                SplitRegion,
                SwitchWitnesses,
                TransferLeader {

    boolean finished(Region region);

    /** Returns how much this step has increased the region's conf_ver so far. */
    long confVerGrowth(Region region);

    /** Returns why the step can no longer finish, or null if it still can. */
    String staleReason(Cluster cluster, Region region);

    /** Returns whether the step can be executed with only the reachable stores. */
    default boolean possible(LongPredicate reachable) {
        return true;
    }

    /** Returns the ids of the stores whose peers the step changes; none for a split or merge. */
    default List<Long> storeIds() {
        return List.of();
    }

    /** Adds the step's influence to {@code sum}, given the region before the step. */
    void influence(Region region, Influence sum);

    long timeoutMillis(long sizeMib);

    /**
     * Returns the command for the region's leader, or null if there is nothing to send.
     *
     * @param joint whether the stores support joint consensus
     */
    Command.Action command(Region region, boolean joint);

    /** Returns the step's description in PD's format. */
    String text();

    /** Returns the timeout for steps that copy data: 6 s per MiB, at least 10 minutes. */
    static long slowTimeoutMillis(long sizeMib) {
        return 1_000 * Math.max(600, 6 * sizeMib);
    }

    /**
     * Returns the timeout for steps that take a few heartbeats: 0.6 s per MiB, at least 1 minute.
     */
    static long fastTimeoutMillis(long sizeMib) {
        return 1_000 * Math.max(60, 6 * sizeMib / 10);
    }

    /** Returns an error message if the store is unknown or down, otherwise null. */
    static String storeProblem(Cluster cluster, long storeId) {
        Store store = cluster.stores().get(storeId);
        if (store == null) {
            return "store " + Long.toUnsignedString(storeId) + " does not exist";
        }
        return StoreFilter.down(cluster, store)
                ? "store " + Long.toUnsignedString(storeId) + " is down"
                : null;
    }
}
