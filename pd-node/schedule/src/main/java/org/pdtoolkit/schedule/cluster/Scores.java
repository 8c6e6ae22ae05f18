package org.pdtoolkit.schedule.cluster;

import org.pdtoolkit.schedule.option.Setting;
import org.pdtoolkit.schedule.region.StoreRegions;
import org.pdtoolkit.schedule.store.Store;

/** How loaded a store is, in numbers that balancing compares. More is fuller. */
public final class Scores {
    private static final double WEIGHT_MIN = 1e-6;
    private static final double MIB = 1L << 20;
    private static final double GIB = 1L << 30;

    /** v1: the score of a full store, above every sum of sizes. */
    private static final double FULL_V1 = 1L << 30;

    /** v2: free GiB below which space decides the score, on small disks. */
    private static final double FREE_GIB_MIN = 50;

    /** v2: how much shrinking space makes sizes count for more. */
    private static final double SPACE_EFFECT = 256;

    /** v2: what is added when no space is left. */
    private static final double FULL_V2 = 1e10;

    private Scores() {}

    /**
     * @param delta leaders, or their MiB if {@code leader-schedule-policy} is {@code size}, that
     *     are to be thought there in addition
     */
    public static double leader(Cluster cluster, Store store, double delta) {
        StoreRegions regions = cluster.regions().on(store.id());
        boolean bySize = cluster.settings().text(Setting.LEADER_SCHEDULE_POLICY).equals("size");
        double leaders =
                bySize
                        ? regions.sizeMib(StoreRegions.Part.LEADER)
                        : regions.count(StoreRegions.Part.LEADER);
        return (leaders + delta) / Math.max(store.leaderWeight(), WEIGHT_MIN);
    }

    /**
     * @param deltaMib region data that are to be thought there in addition
     */
    public static double region(Cluster cluster, Store store, double deltaMib) {
        boolean v2 = cluster.settings().text(Setting.REGION_SCORE_FORMULA_VERSION).equals("v2");
        double size = cluster.regions().on(store.id()).sizeMib();
        double score =
                v2
                        ? regionV2(cluster, store, size, deltaMib)
                        : regionV1(cluster, store, size, deltaMib);
        return score / Math.max(store.regionWeight(), WEIGHT_MIN);
    }

    private static double regionV1(Cluster cluster, Store store, double size, double delta) {
        double capacity = store.stats().capacityBytes() / MIB;
        double available = store.stats().availableBytes() / MIB;
        double used = store.stats().usedBytes() / MIB;
        double highSpace = (1 - cluster.settings().ratio(Setting.HIGH_SPACE_RATIO)) * capacity;
        double lowSpace = (1 - cluster.settings().ratio(Setting.LOW_SPACE_RATIO)) * capacity;
        // Stores compress, so a MiB of region takes less than a MiB of disk.
        double compression = size == 0 || used == 0 ? 1 : size / used;
        double availableThen = available - delta / compression;
        if (availableThen >= highSpace) {
            return size + delta;
        }
        if (availableThen <= lowSpace) {
            return FULL_V1 - availableThen;
        }
        // A straight line between the ends of the two stages, so that the score never jumps.
        double highSize = (used + available - highSpace) * compression;
        double lowSize = (used + available - lowSpace) * compression;
        double slope = (FULL_V1 - lowSpace - highSize) / (lowSize - highSize);
        return highSize + slope * (size + delta - highSize);
    }

    /**
     * The average trails by minutes. A store that is being emptied would seem full for so long, and
     * give away too much: of the average and the last report, the one against the move counts.
     */
    private static double availableBytes(Store store, double delta) {
        double smooth = store.smoothAvailableBytes();
        double last = store.stats().availableBytes();
        if (delta == 0) {
            return smooth;
        }
        return delta < 0 ? Math.max(smooth, last) : Math.min(smooth, last);
    }

    private static double regionV2(Cluster cluster, Store store, double size, double delta) {
        double capacity = store.stats().capacityBytes() / GIB;
        double available = availableBytes(store, delta) / GIB;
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
        double lowSpaceRatio = cluster.settings().ratio(Setting.LOW_SPACE_RATIO);
        double wanted = Math.max(FREE_GIB_MIN, capacity * (1 - lowSpaceRatio));
        if (available > wanted) {
            double free = available - wanted + 1;
            double slope = (Math.log(capacity) - Math.log(free)) / (capacity - free);
            return (1 + SPACE_EFFECT * slope) * sizeThen;
        }
        return (1 + SPACE_EFFECT * Math.log(capacity) / capacity) * sizeThen
                + FULL_V2 * (wanted - available) / wanted;
    }
}
