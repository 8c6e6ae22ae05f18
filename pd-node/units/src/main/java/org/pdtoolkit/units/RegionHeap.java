package org.pdtoolkit.units;

/** The estimate of the heap that regions need, for pd-node's warnings and for pdctl's checks. */
public final class RegionHeap {
    /** A warning is due when the regions reach this share of the {@link #capacity}. */
    public static final double WARNING_SHARE = 0.8;

    /** About 380 live bytes, 200 more during a full sync, and room for the garbage collector. */
    private static final long REGION_BYTES = 700;

    /** The heap for everything else. The limits of a small heap's other users shrink with it. */
    private static final long OTHER_BYTES = 256L << 20;

    private static final long STEP_MIB = 256;

    private RegionHeap() {}

    /** Returns the number of regions that a heap of this size holds. */
    public static long capacity(long heapBytes) {
        return (heapBytes - Math.min(OTHER_BYTES, heapBytes / 2)) / REGION_BYTES;
    }

    /** Returns the heap to set, such as "2048MiB". It leaves room for twice as many regions. */
    public static String advised(long regions) {
        long mib = (OTHER_BYTES + 2 * regions * REGION_BYTES) >> 20;
        return (mib + STEP_MIB - 1) / STEP_MIB * STEP_MIB + "MiB";
    }
}
