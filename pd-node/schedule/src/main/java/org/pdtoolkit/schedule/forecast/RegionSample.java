package org.pdtoolkit.schedule.forecast;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.pdtoolkit.schedule.region.Region;

/**
 * Keeps the regions of a stream up to a maximum number, and beyond that a stratified sample of
 * them. Every stratum keeps at least one region, so a rare kind of region is not missed.
 */
final class RegionSample {
    /** A kept region, which stands for {@code weight} regions of its stratum. */
    record Weighted(Region region, double weight) {}

    private static final class Stratum {
        private final List<Region> kept = new ArrayList<>(1);
        private long seen;
    }

    private final Map<Object, Stratum> strata = new LinkedHashMap<>();
    private final int max;

    /** One region in 2^level is kept. */
    private int level;

    /** The kept regions, not counting the first of each stratum. */
    private int optional;

    private long seen;

    RegionSample(int max) {
        this.max = max;
    }

    void add(Object stratumKey, Region region) {
        Stratum stratum = strata.computeIfAbsent(stratumKey, key -> new Stratum());
        seen++;
        if (stratum.seen++ == 0) {
            stratum.kept.add(region);
        } else if (selected(region)) {
            stratum.kept.add(region);
            if (++optional > max) {
                thin();
            }
        }
    }

    private void thin() {
        level++;
        optional = 0;
        for (Stratum stratum : strata.values()) {
            List<Region> others = stratum.kept.subList(1, stratum.kept.size());
            others.removeIf(region -> !selected(region));
            optional += others.size();
        }
    }

    private boolean selected(Region region) {
        return Long.numberOfTrailingZeros(hash(region)) >= level;
    }

    /** Returns a SplitMix64 hash of the region, which orders and selects regions without bias. */
    static long hash(Region region) {
        long mixed = (region.id() + region.startKey().hashCode()) * 0x9E3779B97F4A7C15L;
        mixed = (mixed ^ (mixed >>> 30)) * 0xBF58476D1CE4E5B9L;
        mixed = (mixed ^ (mixed >>> 27)) * 0x94D049BB133111EBL;
        return mixed ^ (mixed >>> 31);
    }

    long seen() {
        return seen;
    }

    int kept() {
        return strata.size() + optional;
    }

    List<Weighted> regions() {
        List<Weighted> all = new ArrayList<>();
        for (Stratum stratum : strata.values()) {
            double weight = (double) stratum.seen / stratum.kept.size();
            stratum.kept.forEach(region -> all.add(new Weighted(region, weight)));
        }
        return all;
    }
}
