package org.pdtoolkit.schedule.region;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;
import org.pdtoolkit.bytes.Bytes;

/**
 * The questions that clients ask about regions. What {@link RegionIndex#snapshot()} returns answers
 * them to any thread, always from one state of all regions.
 */
public interface RegionReads {
    /** Null when there is none. */
    Region get(long id);

    /** The region whose keys include {@code key}; null in a hole. */
    Region at(Bytes key);

    /** The region that starts where {@code region} ends; null at the end and before a hole. */
    Region next(Region region);

    /** The region that ends where {@code region} starts; null at the start and behind a hole. */
    Region previous(Region region);

    /**
     * Regions that hold any key of {@code span}, in key order.
     *
     * @param limit at most so many; 0 or less: all
     */
    List<Region> scan(KeySpan span, int limit);

    /** Whether a store reported the region since this member leads. */
    boolean reported(Region region);

    /** Whether a report tells at most the size and load of a region that has reported before. */
    default boolean isRoutine(Region report) {
        Region known = get(report.id());
        return known != null
                && reported(known)
                && known.term() == report.term()
                && known.sameButForLoad(report);
    }

    /** Whether the stores' configuration enables buckets. Clients get buckets only then. */
    boolean bucketsEnabled();

    /** How many regions hold any key of {@code span}; quick however many they are. */
    int count(KeySpan span);

    /** What no region covers, in key order. */
    List<KeySpan> holes();

    int size();

    /** Shows all regions, in an order that depends on their ids only. */
    void each(Consumer<Region> action);

    /**
     * The regions with the largest measure, falling; of equal ones that with the lower id first.
     */
    default List<Region> largest(ToLongFunction<Region> measure, int limit) {
        Comparator<Region> rising =
                Comparator.comparingLong(measure)
                        .thenComparing(Region::id, (a, b) -> Long.compareUnsigned(b, a));
        PriorityQueue<Region> best = new PriorityQueue<>(rising);
        each(
                region -> {
                    best.add(region);
                    if (best.size() > limit) {
                        best.remove();
                    }
                });
        List<Region> sorted = new ArrayList<>(best);
        sorted.sort(rising.reversed());
        return sorted;
    }
}
