package org.pdtoolkit.member.loop;

import org.pdtoolkit.kv.machine.KvMachine;
import org.pdtoolkit.kv.mvcc.IndexSize;
import org.pdtoolkit.storage.OrderedStore;

/**
 * Estimates the heap usage of the replicated store: the key index and, with some backends, the
 * key-value pairs. The heap usage that the JVM reports is only accurate after a garbage collection,
 * which may be too late.
 *
 * <p>The estimate reserves room for deleting each key, so that a full store can still be emptied.
 *
 * <p>Thread-safe.
 */
final class StoreMemory {
    /**
     * Heap size of a key in the index. All sizes assume a 64-bit JVM with compressed references.
     */
    private static final int KEY_BYTES = 96;

    /** Heap size of one version of a key. */
    private static final int VERSION_BYTES = 72;

    /** Heap overhead of a key-value pair, in addition to its size on disk. */
    private static final int PAIR_BYTES = 96;

    /** Heap size of a deletion, including temporary objects when one request deletes all keys. */
    private static final int DELETION_BYTES = 512;

    /** Heap size of a lease. */
    private static final int LEASE_BYTES = 400;

    /**
     * Key size of the typical key-value pair that is assumed when converting between disk size and
     * heap size.
     */
    private static final int TYPICAL_KEY_BYTES = 32;

    private static final int TYPICAL_PAIR_BYTES = 2_048;

    private final OrderedStore store;
    private final KvMachine machine;
    private final boolean pairsInHeap;

    StoreMemory(OrderedStore store, KvMachine machine) {
        this.store = store;
        this.machine = machine;
        this.pairsInHeap = store.keepsPairsInHeap();
    }

    long usedBytes() {
        return bytes(machine.indexSize(), machine.keys(), store.usage().liveBytes())
                + (long) LEASE_BYTES * machine.leases().count();
    }

    /**
     * Returns the disk size of a store that fills {@code heapBytes} of heap, assuming key-value
     * pairs of {@link #TYPICAL_PAIR_BYTES} each.
     */
    long diskBytes(long heapBytes) {
        return heapBytes / typicalPairBytes() * TYPICAL_PAIR_BYTES;
    }

    /**
     * Returns the heap usage of a store with the given size on disk, assuming key-value pairs of
     * typical size.
     */
    long heapBytes(long diskBytes) {
        return diskBytes / TYPICAL_PAIR_BYTES * typicalPairBytes();
    }

    private long typicalPairBytes() {
        return bytes(new IndexSize(1, TYPICAL_KEY_BYTES, 1), 1, TYPICAL_PAIR_BYTES);
    }

    private long bytes(IndexSize index, long liveKeys, long liveBytes) {
        long bytes =
                KEY_BYTES * index.keys()
                        + 2 * index.keyBytes()
                        + VERSION_BYTES * index.versions()
                        + DELETION_BYTES * liveKeys;
        return pairsInHeap ? bytes + liveBytes + PAIR_BYTES * index.versions() : bytes;
    }
}
