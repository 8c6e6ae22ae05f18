package org.pdtoolkit.kv.mvcc;

/**
 * An estimate of the space that old versions and tombstones take, on disk or in the heap.
 *
 * @param compactableBytes what a compaction to the current revision would free
 * @param freedBytes what compactions and installed snapshots have freed since the process started
 */
public record HistorySize(long compactableBytes, long freedBytes) {}
