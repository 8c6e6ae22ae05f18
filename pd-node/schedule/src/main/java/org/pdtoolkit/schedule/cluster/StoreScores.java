package org.pdtoolkit.schedule.cluster;

import org.pdtoolkit.schedule.option.Setting;
import org.pdtoolkit.schedule.region.StoreRegions;
import org.pdtoolkit.schedule.store.Store;

/** Computes the store scores that balancing compares. A higher score means a fuller store. */
public final class StoreScores {
    private static final double WEIGHT_MIN = 1e-6;
    private static final double MIB = 1L << 20;
    private static final double GIB = 1L << 30;

    /** The score of a full store in region score formula v1. It exceeds any total region size. */
    private static final double FULL_V1 = 1L << 30;

    /**
     * The minimum free space, in GiB, below which region score formula v2 treats a store as low on
     * space. It matters only for small disks.
     */
    private static final double FREE_GIB_MIN = 50;

    /** Region score formula v2: how strongly the score grows as free space shrinks. */
    private static final double SPACE_EFFECT = 256;

    /** Region score formula v2: the penalty that is added when no space is left. */
    private static final double FULL_V2 = 1e10;

    /** The score is steep from this fraction of the capacity before a store is low on space. */
    private static final double STEEP_BAND = 0.1;

    private StoreScores() {}

    /**
     * Returns the store's leader score.
     *
     * @param delta a hypothetical change in the leader count, or in MiB if {@code
     *     leader-schedule-policy} is {@code size}
     */
    public static double leader(Cluster cluster, Store store, double delta) {
        StoreRegions regions = cluster.regions().onStore(store.id());
        boolean bySize = cluster.settings().text(Setting.LEADER_SCHEDULE_POLICY).equals("size");
        double leaders =
                bySize
                        ? regions.sizeMib(StoreRegions.Part.LEADER)
                        : regions.count(StoreRegions.Part.LEADER);
        return (leaders + delta) / Math.max(store.leaderWeight(), WEIGHT_MIN);
    }

    /**
     * Returns the store's region score.
     *
     * @param deltaMib a hypothetical change in the total region size
     */
    public static double region(Cluster cluster, Store store, double deltaMib) {
        boolean v2 = cluster.settings().text(Setting.REGION_SCORE_FORMULA_VERSION).equals("v2");
        double size = cluster.regions().onStore(store.id()).sizeMib();
        double score =
                v2
                        ? regionV2(cluster, store, size, deltaMib)
                        : regionV1(cluster, store, size, deltaMib);
        return score / Math.max(store.regionWeight(), WEIGHT_MIN);
    }

    private static double regionV1(Cluster cluster, Store store, double size, double delta) {
        double capacity = store.stats().capacityBytes() / MIB;
        double available =
                availableBytes(cluster, store, store.stats().availableBytes(), delta) / MIB;
        double used = store.stats().usedBytes() / MIB;
        double highSpace = (1 - cluster.settings().ratio(Setting.HIGH_SPACE_RATIO)) * capacity;
        double lowSpace = (1 - cluster.settings().ratio(Setting.LOW_SPACE_RATIO)) * capacity;
        // Stores compress data, so 1 MiB of region size uses less than 1 MiB of disk.
        double compression = size == 0 || used == 0 ? 1 : size / used;
        double availableThen = available - delta / compression;
        if (availableThen >= highSpace) {
            return size + delta;
        }
        if (availableThen <= lowSpace) {
            return FULL_V1 - availableThen;
        }
        // Free space is between the high-space and low-space thresholds: interpolate linearly, so
        // that the score is continuous.
        double highSize = (used + available - highSpace) * compression;
        double lowSize = (used + available - lowSpace) * compression;
        double slope = (FULL_V1 - lowSpace - highSize) / (lowSize - highSize);
        return highSize + slope * (size + delta - highSize);
    }

    /**
     * Returns the store's free space for scoring a move, at the end of its recent range that makes
     * the move less attractive. Near {@code low-space-ratio} the score is so steep that the noise
     * in any single value, including an average, would justify moves between equally full stores. A
     * store with more room gets only its latest report, because the range also includes the moves
     * of the last minutes and would pause balancing.
     *
     * @param usual the value to use if no move is scored
     */
    private static double availableBytes(Cluster cluster, Store store, double usual, double delta) {
        if (delta == 0) {
            return usual;
        }
        double capacity = store.stats().capacityBytes();
        double latest = store.stats().availableBytes();
        boolean steep = latest < wantedGib(cluster, capacity / GIB) * GIB + STEEP_BAND * capacity;
        return delta < 0
                ? Math.max(usual, steep ? store.mostAvailableBytes() : latest)
                : Math.min(usual, steep ? store.leastAvailableBytes() : latest);
    }

    /** Returns the free space below which a store is low on space. */
    private static double wantedGib(Cluster cluster, double capacityGib) {
        double lowSpaceRatio = cluster.settings().ratio(Setting.LOW_SPACE_RATIO);
        return Math.max(FREE_GIB_MIN, capacityGib * (1 - lowSpaceRatio));
    }

    private static double regionV2(Cluster cluster, Store store, double size, double delta) {
        double capacity = store.stats().capacityBytes() / GIB;
        double available =
                availableBytes(cluster, store, store.smoothAvailableBytes(), delta) / GIB;
        double used = store.stats().usedBytes() / GIB;
        double sizeThen = size + delta < 0 ? size : size + delta;
        if (size != 0) {
            double more = used * delta / size;
            boolean believable = used + more < 2 * used && used + more > used / 2;
            double availableThen = available - more;
            if (believable && availableThen > 0 && availableThen < capacity) {
                available = availableThen;
            }
        }
        if (available >= capacity || capacity < 1) {
            return sizeThen;
        }
        double wanted = wantedGib(cluster, capacity);
        if (available > wanted) {
            double free = available - wanted + 1;
            double slope = (Math.log(capacity) - Math.log(free)) / (capacity - free);
            return (1 + SPACE_EFFECT * slope) * sizeThen;
        }
        return (1 + SPACE_EFFECT * Math.log(capacity) / capacity) * sizeThen
                + FULL_V2 * (wanted - available) / wanted;
    }
}
