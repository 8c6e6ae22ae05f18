package org.pdtoolkit.schedule.region;

import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;

/**
 * Keeps the regions with the largest unsigned values of a measure. Lower ids win ties. Heartbeats
 * change a cached region's load at any time, so the result has {@linkplain Region#frozen copies},
 * which show the values that they were ranked by.
 */
public final class RegionRanking {
    private record Ranked(long value, Region region) {}

    private static final Comparator<Ranked> RISING =
            (one, other) -> compare(one.value(), one.region(), other);

    private final ToLongFunction<Region> measure;
    private final int limit;
    private final PriorityQueue<Ranked> best = new PriorityQueue<>(RISING);

    public RegionRanking(ToLongFunction<Region> measure, int limit) {
        this.measure = measure;
        this.limit = limit;
    }

    private static int compare(long value, Region region, Ranked other) {
        return value != other.value()
                ? Long.compareUnsigned(value, other.value())
                : Long.compareUnsigned(other.region().id(), region.id());
    }

    /**
     * Considers a region.
     *
     * @param stillWanted a filter that the region has passed, and that its copy must pass too
     */
    public void offer(Region region, Predicate<Region> stillWanted) {
        if (limit <= 0
                || (best.size() == limit
                        && compare(measure.applyAsLong(region), region, best.element()) < 0)) {
            return;
        }
        Region copy = region.frozen();
        if (stillWanted.test(copy)) {
            best.add(new Ranked(measure.applyAsLong(copy), copy));
        }
        if (best.size() > limit) {
            best.remove();
        }
    }

    /** Returns the best regions, in descending order. */
    public List<Region> result() {
        return best.stream().sorted(RISING.reversed()).map(Ranked::region).toList();
    }
}
