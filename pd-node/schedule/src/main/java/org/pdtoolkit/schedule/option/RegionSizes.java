package org.pdtoolkit.schedule.option;

/**
 * The thresholds at which stores split regions, from the {@code coprocessor} section of TiKV's
 * configuration.
 *
 * @param maxMib the size at which a region is split
 * @param splitMib the size of the resulting regions
 * @param maxKeys the number of keys at which a region is split
 * @param splitKeys the number of keys in the resulting regions
 */
public record RegionSizes(long maxMib, long splitMib, long maxKeys, long splitKeys) {
    /** The assumed number of keys per MiB when only a size is configured. */
    public static final long KEYS_PER_MIB = 10_000;

    /** The defaults of TiKV before 8.3, which PD assumes until it has read a store's values. */
    public static final RegionSizes DEFAULT = new RegionSizes(144, 96, 1_440_000, 960_000);

    /**
     * Returns whether TiKV would immediately split a region of this size and leave a remainder so
     * small that PD would merge it again.
     *
     * @param smallMib the maximum size of a region that is merged
     * @param smallKeys the maximum number of keys in a region that is merged
     */
    public boolean splitsOffSmallPart(long mib, long keys, long smallMib, long smallKeys) {
        return small(mib, maxMib, splitMib, smallMib) || small(keys, maxKeys, splitKeys, smallKeys);
    }

    /** Returns the maximum number of keys in a region that may be merged. */
    public static long maxMergeKeys(Settings settings) {
        long keys = settings.count(Setting.MAX_MERGE_REGION_KEYS);
        return keys == 0 ? settings.count(Setting.MAX_MERGE_REGION_SIZE) * KEYS_PER_MIB : keys;
    }

    private static boolean small(long all, long max, long part, long small) {
        return all >= max && part > 0 && all % part > 0 && all % part <= small;
    }
}
