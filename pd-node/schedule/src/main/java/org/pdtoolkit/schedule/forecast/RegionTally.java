package org.pdtoolkit.schedule.forecast;

import java.util.List;
import java.util.TreeSet;
import org.pdtoolkit.schedule.region.Region;

/** Counts regions and their peers, and keeps the lowest region ids as examples. */
public final class RegionTally {
    private static final int EXAMPLES_MAX = 5;

    private final TreeSet<Long> examples = new TreeSet<>(Long::compareUnsigned);
    private double count;
    private double peers;
    private double sizeMib;

    public void add(Region region) {
        add(region, 1, 1);
    }

    /** Adds a region that stands for {@code weight} regions. */
    void add(Region region, int peerCount, double weight) {
        count += weight;
        peers += weight * peerCount;
        sizeMib += weight * peerCount * region.sizeMib();
        examples.add(region.id());
        if (examples.size() > EXAMPLES_MAX) {
            examples.pollLast();
        }
    }

    public long count() {
        return Math.round(count);
    }

    List<Long> examples() {
        return List.copyOf(examples);
    }

    public AffectedRegions as(AffectedRegions.Action action) {
        return new AffectedRegions(
                action, count(), Math.round(peers), Math.round(sizeMib), examples());
    }
}
