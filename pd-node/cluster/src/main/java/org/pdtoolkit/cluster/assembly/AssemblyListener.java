package org.pdtoolkit.cluster.assembly;

import java.util.List;
import org.pdtoolkit.schedule.RegionChange;
import org.pdtoolkit.schedule.Scheduling;
import org.pdtoolkit.schedule.operator.Command;
import org.pdtoolkit.schedule.region.Region;

/**
 * Receives the events of a {@link ClusterAssembly} that concern stores, followers and metrics.
 *
 * <p>Methods must not block. All but {@link #onTaskFailure} are called on the "regions" thread.
 */
public interface AssemblyListener {
    /** Called when scheduling is about to start, before the cluster metadata is loaded. */
    void onStart(Scheduling scheduling);

    /** Called after each region heartbeat, whether it was accepted or not. */
    default void onHeartbeat(RegionChange change) {}

    /** Called after a batch of region heartbeats, with the time that the batch took. */
    default void onHeartbeatBatch(List<Region> heartbeats, long nanos) {}

    /** Called when a heartbeat was rejected because of a newer region. Must notify the store. */
    void onStaleHeartbeat(Region stale, Region newer);

    /** Called with a region to sync to the followers. */
    void onRoutingChanged(Region region);

    /** Called with a command to send to a store. */
    void onCommand(Command command);

    /** Called when this member stops scheduling the cluster. */
    default void onStop() {}

    /**
     * Called on any thread when a periodic task fails. A lost leadership or a failed write is not
     * reported, because the next run repeats the work.
     */
    void onTaskFailure(Throwable cause);
}
