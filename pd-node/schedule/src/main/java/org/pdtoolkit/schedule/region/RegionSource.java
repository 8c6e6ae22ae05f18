package org.pdtoolkit.schedule.region;

import java.util.List;

/** Where regions come from besides heartbeats. Each source has a rule for which ones it caches. */
public enum RegionSource {
    /** This member's disk. These regions have no leader, so one must be newer than a cached one. */
    STORED,

    /** The PD leader's region sync, or a migration. A region is cached unless it is stale. */
    SYNCED;

    /** Receives the outcome for each region. */
    public interface Listener {
        Listener NONE = (region, before, displaced) -> {};

        /**
         * Called for a region that is now cached.
         *
         * @param before the region that was cached with the same id, or null
         * @param displaced the other regions that it has replaced
         */
        void onCached(Region region, Region before, List<Region> displaced);

        /** Called for a region that is not cached, and whose id is not either. */
        default void onObsolete(Region region) {}
    }

    /** Adds one region to an index, if this source's rule allows that. */
    public void add(RegionIndex index, Region region, Listener listener) {
        Region before = index.get(region.id());
        Region admitted = admit(index, region, before);
        if (admitted != null) {
            listener.onCached(admitted, before, index.put(admitted));
        } else if (before == null) {
            listener.onObsolete(region);
        }
    }

    /**
     * Returns a new index, built in bulk, that equals a snapshot after {@link #add} for each region
     * in turn. The time is linear in the size of both. May run on any thread.
     *
     * @param snapshot a result of {@link RegionIndex#snapshot}
     * @param listener called on the calling thread; in the order of the list for regions that
     *     affect each other
     */
    public RegionIndex addAll(
            RegionReader snapshot, List<Region> regions, Listener listener, Parallel parallel) {
        return new BulkLoad((Regions) snapshot, regions, this, listener).run(parallel);
    }

    /** Returns the region to cache, or null to keep what the index has. */
    Region admit(RegionIndex index, Region region, Region before) {
        if ((this == STORED && before != null && !before.epoch().behind(region.epoch()))
                || index.newerThan(region) != null) {
            return null;
        }
        return this == STORED ? region : index.completeSynced(region);
    }
}
