package org.pdtoolkit.cluster.region;

import java.util.Locale;
import org.pdtoolkit.schedule.hot.HotPeer;
import org.pdtoolkit.schedule.hot.Loads;
import org.pdtoolkit.schedule.region.Peer;
import org.pdtoolkit.schedule.region.Region;

/**
 * One hot peer at one point in time, as {@link HotRegionStorage} stores it.
 *
 * @param updateTime the time of the sample in Unix milliseconds
 * @param type "read" or "write"
 * @param startKey the region's start key in upper-case hex
 * @param endKey the region's end key in upper-case hex
 */
public record HotRegionEntry(
        long updateTime,
        long regionId,
        long peerId,
        long storeId,
        boolean leader,
        boolean learner,
        String type,
        long hotDegree,
        Loads rates,
        String startKey,
        String endKey) {
    static HotRegionEntry of(HotPeer hot, Region region, Peer peer, long now) {
        return new HotRegionEntry(
                now,
                hot.regionId(),
                peer.id(),
                hot.storeId(),
                hot.leads(),
                peer.isLearner(),
                hot.traffic().name().toLowerCase(Locale.ROOT),
                hot.degree(),
                hot.loads(),
                region.startKey().toHex().toUpperCase(Locale.ROOT),
                region.endKey().toHex().toUpperCase(Locale.ROOT));
    }
}
