package org.pdtoolkit.units;

/**
 * The estimate of the heap that regions need, for pd-node's warnings and for pdctl's checks.
 *
 * @param regions the number of regions
 * @param keyBytes the total size of their keys, with a key that two neighbors share counted once
 */
public record RegionHeap(long regions, long keyBytes) {
    /** A warning is due when the regions reach this share of the {@link #capacity}. */
    public static final double WARNING_SHARE = 0.8;

    /** About 380 live bytes with a short key, and room for the garbage collector. */
    private static final long REGION_BYTES = 700;

    /** The size of the key that {@link #REGION_BYTES} includes. */
    private static final int SHORT_KEY_BYTES = 64;

    /** The heap for each further byte of a key, with room for the garbage collector. */
    private static final double KEY_FACTOR = 1.5;

    /** The heap for everything else. The limits of a small heap's other users shrink with it. */
    private static final long OTHER_BYTES = 256L << 20;

    private static final long STEP_MIB = 256;

    /** Returns the bytes of keys per region, or 0 without regions. */
    public long meanKeyBytes() {
        return regions <= 0 ? 0 : keyBytes / regions;
    }

    /** Returns the heap to allow for each of these regions. */
    public long bytesPerRegion() {
        return REGION_BYTES + (long) (KEY_FACTOR * Math.max(0, meanKeyBytes() - SHORT_KEY_BYTES));
    }

    /** Returns the number of regions with such keys that a heap of this size holds. */
    public long capacity(long heapBytes) {
        return (heapBytes - Math.min(OTHER_BYTES, heapBytes / 2)) / bytesPerRegion();
    }

    /** Returns whether a heap of this size deserves a warning. */
    public boolean outgrows(long heapBytes) {
        return regions > capacity(heapBytes) * WARNING_SHARE;
    }

    /** Returns the heap to set, such as "2048MiB". It leaves room for twice as many regions. */
    public String advised() {
        long mib = (OTHER_BYTES + 2 * regions * bytesPerRegion()) >> 20;
        return (mib + STEP_MIB - 1) / STEP_MIB * STEP_MIB + "MiB";
    }

    /** Returns a phrase for messages. It names the size of the keys if that adds to the heap. */
    public String describe() {
        return meanKeyBytes() <= SHORT_KEY_BYTES
                ? regions + " regions"
                : regions + " regions with " + meanKeyBytes() + " bytes of keys each";
    }
}
