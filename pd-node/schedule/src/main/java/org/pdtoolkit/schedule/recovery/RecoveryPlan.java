package org.pdtoolkit.schedule.recovery;

import java.util.List;
import org.pdtoolkit.schedule.region.Peer;
import org.pdtoolkit.schedule.region.Region;

/**
 * The next unsafe recovery actions for one store. The store executes them and then reports its
 * peers again. An empty plan makes all force leaders on the store step down; a plan with an empty
 * {@link Force} keeps them.
 *
 * @param step the step number that the store must echo in its report
 * @param tombstones the regions whose peer on this store is tombstoned
 * @param demotions the regions whose failed voters are demoted
 * @param creations the empty regions to create, each with one peer on this store
 * @param force the force leader request, or null
 */
public record RecoveryPlan(
        long step,
        List<Long> tombstones,
        List<Demotion> demotions,
        List<Region> creations,
        Force force) {

    /** Instructs the region's force leader to demote the given peers to learners. */
    public record Demotion(long regionId, List<Peer> lost) {}

    /** Instructs the store's peers to become force leaders of the given regions. */
    public record Force(List<Long> lostStores, List<Long> regionIds) {}
}
