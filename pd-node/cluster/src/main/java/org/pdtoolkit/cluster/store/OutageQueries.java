package org.pdtoolkit.cluster.store;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.pdtoolkit.placement.PdScheduling;
import org.pdtoolkit.schedule.outage.ClusterSnapshot;

/** Reads the state that the outage checks need from the "regions" thread. */
public final class OutageQueries {
    private final PdScheduling cluster;

    public OutageQueries(PdScheduling cluster) {
        this.cluster = cluster;
    }

    /**
     * Takes a snapshot. Run its checks on another thread, because they scan all regions.
     *
     * @param mayStop the ids of stores that may stop at any moment, besides those in maintenance
     */
    public CompletableFuture<ClusterSnapshot> snapshot(List<Long> mayStop) {
        return cluster.query(state ->
                new ClusterSnapshot(
                        state.cluster(), state.operators(), state.maintenance(), mayStop));
    }
}
