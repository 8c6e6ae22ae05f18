package org.pdtoolkit.schedule.region;

import java.util.Iterator;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;
import org.pdtoolkit.bytes.Bytes;

/**
 * Read-only region queries. The instance returned by {@link RegionIndex#snapshot()} is thread-safe
 * and gives a consistent view of all regions. Only their size and load follow later heartbeats.
 */
public interface RegionReader {
    /** Returns the region with the id, or null if there is none. */
    Region get(long id);

    /** Returns the region that contains {@code key}, or null if no region does. */
    Region at(Bytes key);

    /** Returns the region that starts where {@code region} ends, or null if there is none. */
    Region next(Region region);

    /** Returns the region that ends where {@code region} starts, or null if there is none. */
    Region previous(Region region);

    /**
     * Returns the regions that overlap {@code span}, in key order.
     *
     * @param limit the maximum number of regions; 0 or less for no limit
     */
    List<Region> scan(KeySpan span, int limit);

    /** Returns whether the region has sent a heartbeat since this member became PD leader. */
    boolean reported(Region region);

    /**
     * Returns the region as clients see it. Without a heartbeat to this PD leader it has no size,
     * as in PD, whatever an earlier term has left in the cache.
     */
    default Region published(Region region) {
        return region == null || region.sizeMib() == 0 || reported(region)
                ? region
                : region.withFlow(region.flow().withSize(0, 0));
    }

    /**
     * Returns whether a heartbeat is routine: the region has already sent a heartbeat to the
     * current PD leader, and at most its size and load have changed.
     */
    default boolean isRoutine(Region report) {
        Region known = get(report.id());
        return known != null
                && reported(known)
                && known.term() == report.term()
                && known.sameButForLoad(report);
    }

    /** Returns whether the stores' configuration enables buckets. Clients get buckets only then. */
    boolean bucketsEnabled();

    /** Returns the number of regions that overlap {@code span}, without scanning them. */
    int count(KeySpan span);

    /** Returns the key ranges that no region covers, in key order. */
    List<KeySpan> holes();

    /** Returns whether there are no {@link #holes}, in constant time. */
    boolean coversAllKeys();

    /**
     * Iterates over the regions that overlap {@code span}, in key order. They must not change
     * meanwhile.
     */
    Iterator<Region> iterator(KeySpan span);

    int size();

    /**
     * Returns the sum of the regions' {@link Region#keyBytes}, in constant time. A key at which two
     * regions meet counts once, because they share it.
     */
    long keyBytes();

    /** Returns the highest unsigned id of any region or peer that has been cached, or 0. */
    long highestId();

    /** Visits all regions, in an order that depends only on their ids. */
    void each(Consumer<Region> action);

    /**
     * Like {@link #each}, for the regions with one of the wanted traits; only on a snapshot. It
     * takes time for those, and for the regions that were put since the last call with the same
     * version.
     */
    void each(RegionTraits traits, int wanted, Consumer<Region> action);

    /** Returns the top regions by {@code measure}; see {@link RegionRanking}. */
    default List<Region> largest(ToLongFunction<Region> measure, int limit) {
        RegionRanking ranking = new RegionRanking(measure, limit);
        each(region -> ranking.offer(region, copy -> true));
        return ranking.result();
    }
}
