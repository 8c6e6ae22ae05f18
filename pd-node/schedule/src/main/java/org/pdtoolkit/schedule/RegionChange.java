package org.pdtoolkit.schedule;

import java.util.List;
import java.util.Objects;
import org.pdtoolkit.schedule.region.Region;

/**
 * The result of processing a region heartbeat.
 *
 * @param region the cached region, or the reported region if the heartbeat was rejected
 * @param before the previously cached region; null if there was none, and the same object as {@code
 *     region} if nothing changed
 * @param displaced the overlapping regions that were removed from the cache
 * @param newer if the heartbeat was rejected as stale, the cached region that is newer; otherwise
 *     null
 */
public record RegionChange(Region region, Region before, List<Region> displaced, Region newer) {
    static RegionChange none(Region known) {
        return new RegionChange(known, known, List.of(), null);
    }

    static RegionChange refused(Region reported, Region newer) {
        return new RegionChange(reported, null, List.of(), newer);
    }

    public boolean refused() {
        return newer != null;
    }

    /** Returns whether the heartbeat changed the cached region. */
    public boolean changed() {
        return !refused() && region != before;
    }

    /** Returns whether the region's metadata changed. Only such changes need to be persisted. */
    public boolean metadataChanged() {
        return changed()
                && (before == null
                        || !region.sameEpoch(before)
                        || !region.startKey().equals(before.startKey())
                        || !region.endKey().equals(before.endKey())
                        || !region.rest().equals(before.rest())
                        || !region.samePeers(before));
    }

    /**
     * Returns whether routing information changed, so that the region must be synced to followers.
     */
    public boolean routingChanged() {
        return metadataChanged()
                || (changed()
                        && (!Objects.equals(region.leader(), before.leader())
                                || !region.pendingPeers().equals(before.pendingPeers())
                                || !region.downPeers().equals(before.downPeers())));
    }
}
