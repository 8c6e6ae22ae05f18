package org.pdtoolkit.member.start;

/**
 * The size limits at which the replicated store rejects client writes.
 *
 * @param quotaBytes maximum size on disk
 * @param chosen whether the operator set the quota explicitly; if not, the default quota is lowered
 *     to fit the heap
 * @param heapBytes maximum heap usage of the store
 * @param answerBytes maximum heap usage of one read response
 * @param share the divisor for the store's part of the heap: the store gets 1/share of what an idle
 *     node leaves free
 */
public record StoreBounds(
        long quotaBytes, boolean chosen, long heapBytes, long answerBytes, int share) {
    public static final StoreBounds NONE =
            new StoreBounds(Long.MAX_VALUE, false, Long.MAX_VALUE, Long.MAX_VALUE, 1);

    /** Heap usage of a node with an empty store: connections, caches and entries in flight. */
    private static final long IDLE_NODE_BYTES = 64L << 20;

    private static final int SMALLEST_SHARE = 16;
    private static final int ANSWER_SHARE = 8;

    /**
     * The divisor for the store's share of the heap: the store gets half. The rest is for garbage,
     * and for old versions of the data that rewrites and readers still hold.
     */
    private static final int SHARE = 2;

    /**
     * When the heap also holds TiKV's region metadata, the store gets only a quarter of it, which
     * leaves another quarter for the regions.
     */
    private static final int SHARE_BESIDE_REGIONS = 4;

    /** Computes the limits from the heap size and whether the heap also holds TiKV's regions. */
    public static StoreBounds of(
            long quotaBytes, boolean chosen, long heapBytesMax, boolean besideRegions) {
        int share = besideRegions ? SHARE_BESIDE_REGIONS : SHARE;
        return new StoreBounds(
                quotaBytes,
                chosen,
                Math.max((heapBytesMax - IDLE_NODE_BYTES) / share, heapBytesMax / SMALLEST_SHARE),
                heapBytesMax / ANSWER_SHARE,
                share);
    }

    /**
     * Returns the total heap size that the JVM needs so that the store gets {@code storeHeapBytes}
     * of it.
     */
    public long wholeHeapBytes(long storeHeapBytes) {
        return IDLE_NODE_BYTES + share * storeHeapBytes;
    }
}
