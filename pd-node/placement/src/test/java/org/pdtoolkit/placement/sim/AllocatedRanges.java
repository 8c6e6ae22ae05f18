package org.pdtoolkit.placement.sim;

import java.util.TreeMap;

/**
 * The ranges of numbers allocated by any member, for detecting duplicates.
 *
 * @param byLast maps the last number of each range to its first
 */
public record AllocatedRanges(TreeMap<Long, Long> byLast) {
    public AllocatedRanges() {
        this(new TreeMap<>());
    }

    /** Adds a range. Returns false if it overlaps an earlier range. */
    public boolean add(long first, long last) {
        var below = byLast.floorEntry(last);
        var above = byLast.ceilingEntry(first);
        boolean overlaps =
                (below != null && below.getKey() >= first)
                        || (above != null && above.getValue() <= last);
        byLast.put(last, first);
        return !overlaps;
    }

    /** Returns the total size of all ranges. */
    public long count() {
        return byLast.entrySet().stream()
                .mapToLong(range -> range.getKey() - range.getValue() + 1)
                .sum();
    }

    public int size() {
        return byLast.size();
    }
}
