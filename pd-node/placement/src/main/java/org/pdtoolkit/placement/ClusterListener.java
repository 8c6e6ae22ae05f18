package org.pdtoolkit.placement;

import java.util.List;
import org.pdtoolkit.schedule.RegionChange;
import org.pdtoolkit.schedule.Scheduling;
import org.pdtoolkit.schedule.operator.Command;
import org.pdtoolkit.schedule.region.Region;

/**
 * Receives events of the running cluster, so that they can be forwarded to stores, to disk and to
 * followers.
 *
 * <p>Thread: "regions"; must not block.
 */
public interface ClusterListener {
    /** Called when the cluster is about to start on this member, before any record is loaded. */
    default void onStart(Scheduling scheduling) {}

    /** Called after a region heartbeat was processed. */
    void onHeartbeat(RegionChange change);

    /**
     * Called after a batch of region heartbeats was processed, with the time that the batch took.
     */
    default void onHeartbeatBatch(List<Region> reports, long nanos) {}

    /** Called on a follower after it applied a region synced from the leader. */
    void onRegionSynced(RegionChange change);

    /** Called when a cached region is dropped, e.g. because newer regions overlap its key range. */
    void onRegionRemoved(Region region);

    /** Called with a command to send to a store. */
    void onCommand(Command command);

    /** Called when the cluster stops running on this member. */
    void onStop();
}
