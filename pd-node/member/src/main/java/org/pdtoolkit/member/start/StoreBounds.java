package org.pdtoolkit.member.start;

/**
 * How large the replicated store may grow before clients' writes are refused.
 *
 * @param quotaBytes size on disk
 * @param chosen whether an operator has set that; else it is the most that is ever allowed, and the
 *     heap may allow less
 * @param heapBytes what the store may take of the heap
 * @param answerBytes what the answer to one read may take of the heap
 * @param share one part in how many of the heap is the store's, but for what an idle node takes
 */
public record StoreBounds(
        long quotaBytes, boolean chosen, long heapBytes, long answerBytes, int share) {
    public static final StoreBounds NONE =
            new StoreBounds(Long.MAX_VALUE, false, Long.MAX_VALUE, Long.MAX_VALUE, 1);

    /**
     * What a node takes of the heap that holds nothing: connections, caches, entries on their way.
     */
    private static final long IDLE_NODE_BYTES = 64L << 20;

    private static final int SMALLEST_SHARE = 16;
    private static final int ANSWER_SHARE = 8;

    /** Beside garbage and what a rewrite or a reader still holds of the past. */
    private static final int SHARE = 2;

    /** As much again is left for the regions of a TiKV cluster. */
    private static final int SHARE_BESIDE_REGIONS = 4;

    /** Bounds of a store that shares its heap with the regions of a TiKV cluster, or does not. */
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

    /** The heap of which a store may take this much. */
    public long wholeHeapBytes(long storeHeapBytes) {
        return IDLE_NODE_BYTES + share * storeHeapBytes;
    }
}
