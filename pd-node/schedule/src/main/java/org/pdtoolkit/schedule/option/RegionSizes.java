package org.pdtoolkit.schedule.option;

/**
 * When stores split a region by themselves: what TiKV's configuration says under {@code
 * coprocessor}.
 *
 * @param maxMib size at which a region is split
 * @param splitMib size of the parts
 * @param maxKeys number of keys at which a region is split
 * @param splitKeys number of keys of the parts
 */
public record RegionSizes(long maxMib, long splitMib, long maxKeys, long splitKeys) {
    /** How many keys count as a MiB where only a size is set. */
    public static final long KEYS_PER_MIB = 10_000;

    /** The defaults of TiKV before 8.3, which PD assumes until it has read a store's values. */
    public static final RegionSizes STANDARD = new RegionSizes(144, 96, 1_440_000, 960_000);

    /**
     * Whether a region would be split at once, and leave a part so small that it is merged again.
     *
     * @param smallMib up to this size regions are merged
     * @param smallKeys up to this number of keys regions are merged
     */
    public boolean splitsOffSmallPart(long mib, long keys, long smallMib, long smallKeys) {
        return small(mib, maxMib, splitMib, smallMib) || small(keys, maxKeys, splitKeys, smallKeys);
    }

    /** Up to this number of keys regions are merged. */
    public static long mergedKeys(Settings settings) {
        long keys = settings.count(Setting.MAX_MERGE_REGION_KEYS);
        return keys == 0 ? settings.count(Setting.MAX_MERGE_REGION_SIZE) * KEYS_PER_MIB : keys;
    }

    private static boolean small(long all, long max, long part, long small) {
        return all >= max && part > 0 && all % part > 0 && all % part <= small;
    }
}
