package org.pdtoolkit.schedule.scheduler;

import java.util.List;
import org.pdtoolkit.schedule.cluster.Cluster;

/**
 * Computes how much stores may differ before the balance schedulers move leaders or regions. Used
 * for metrics.
 */
public final class Tolerance {
    private Tolerance() {}

    public static long regionMib(Cluster cluster) {
        return BalanceScorer.tolerated(
                new ClusterScope(cluster, List.of()), BalanceScorer.Load.REGION_SIZE);
    }

    /**
     * Returns the leader tolerance as a count or in MiB, depending on {@code
     * leader-schedule-policy}.
     */
    public static long leaders(Cluster cluster) {
        return BalanceScorer.tolerated(
                new ClusterScope(cluster, List.of()), BalanceScorer.leaderLoad(cluster));
    }
}
