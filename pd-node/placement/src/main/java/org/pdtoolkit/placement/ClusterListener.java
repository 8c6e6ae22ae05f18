package org.pdtoolkit.placement;

import java.util.List;
import org.pdtoolkit.schedule.RegionChange;
import org.pdtoolkit.schedule.Scheduling;
import org.pdtoolkit.schedule.operator.Command;
import org.pdtoolkit.schedule.region.Region;

/**
 * Receives region and scheduling events, so that they can be forwarded to TiKV stores, to disk and
 * to followers.
 *
 * <p>Methods are called on the "regions" thread and must not block.
 */
public interface ClusterListener {
    /**
     * Called when scheduling is about to start on this member, before the persisted cluster
     * metadata is loaded.
     */
    default void onStart(Scheduling scheduling) {}

    /** Called after a region heartbeat was processed. */
    void onHeartbeat(RegionChange change);

    /**
     * Called after a batch of region heartbeats was processed, with the time that the batch took.
     */
    default void onHeartbeatBatch(List<Region> reports, long nanos) {}

    /** Called on a follower after a region from the leader has changed the cached metadata. */
    void onRegionSynced(RegionChange change);

    /** Called when a cached region is dropped, e.g. because newer regions overlap its key range. */
    void onRegionRemoved(Region region);

    /** Called with a command to send to a store. */
    void onCommand(Command command);

    /** Called when this member stops scheduling the cluster. */
    void onStop();
}
