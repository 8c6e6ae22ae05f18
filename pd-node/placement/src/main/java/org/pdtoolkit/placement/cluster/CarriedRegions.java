package org.pdtoolkit.placement.cluster;

import java.util.Optional;
import org.pdtoolkit.schedule.RegionChange;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.region.RegionIndex;

/**
 * Adds the regions that a migration carries over from the previous cluster. They only serve
 * routing: they stay unreported, feed no statistics and advance no operator.
 */
final class CarriedRegions {
    private CarriedRegions() {}

    /** Caches a region, unless the cache may have more recent information about it or its keys. */
    static Optional<RegionChange> add(RegionIndex regions, Region carried) {
        Region before = regions.get(carried.id());
        if ((before != null && supersedes(before, carried))
                || regions.scan(carried.span(), 0).stream()
                        .anyMatch(cached -> supersedes(cached, carried))
                || regions.newerThan(carried) != null) {
            return Optional.empty();
        }
        Region region = regions.complete(carried);
        return Optional.of(new RegionChange(region, before, regions.put(region), null));
    }

    /** A leader change keeps the epoch, so a cached leader also wins at an equal version. */
    private static boolean supersedes(Region cached, Region carried) {
        return cached.reported()
                || (cached.leader() != null
                        && Long.compareUnsigned(cached.epoch().version(), carried.epoch().version())
                                >= 0);
    }
}
