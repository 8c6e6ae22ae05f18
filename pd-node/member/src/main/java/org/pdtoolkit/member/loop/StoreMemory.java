package org.pdtoolkit.member.loop;

import org.pdtoolkit.kv.machine.KvMachine;
import org.pdtoolkit.kv.mvcc.IndexSize;
import org.pdtoolkit.storage.OrderedStore;

/**
 * What the replicated store takes of the heap, estimated from what it holds: the index of its keys,
 * and with some backends the pairs themselves. A heap says how full it is only after it has been
 * cleaned up, which may be too late.
 *
 * <p>Each key counts with the deletion that it may still get, so that a full store can be emptied.
 *
 * <p>Thread: any.
 */
final class StoreMemory {
    /** Objects of a 64-bit JVM with compressed references: a key in the index, */
    private static final int KEY_BYTES = 96;

    /** a version of a key, */
    private static final int VERSION_BYTES = 72;

    /** what a pair takes in the heap beside its bytes on disk, */
    private static final int PAIR_BYTES = 96;

    /** a deletion, together with what it takes while one request deletes everything, */
    private static final int DELETION_BYTES = 512;

    /** a lease. */
    private static final int LEASE_BYTES = 400;

    /** Of the pairs by which a size on disk is compared with the heap. */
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

    /** Size on disk at which a store of pairs of {@link #TYPICAL_PAIR_BYTES} fills the heap. */
    long diskBytes(long heapBytes) {
        return heapBytes / typicalPairBytes() * TYPICAL_PAIR_BYTES;
    }

    /** What such a store of that size on disk takes of the heap. */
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
