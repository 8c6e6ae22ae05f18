package org.pdtoolkit.storage;

import java.util.Iterator;
import org.pdtoolkit.bytes.Bytes;

/**
 * The ordered key-value store that holds the applied state.
 *
 * <p>After a crash, the store contains a prefix of the committed batches. The prefix consists of
 * whole batches and includes at least those committed before the last {@link #sync}. The data
 * always matches the applied state, so the log can be replayed from {@code applied().index() + 1}.
 *
 * <p>A single writer thread calls {@link #commit}, {@link #sync} and {@link #replace}. Any thread
 * may open views.
 */
public interface OrderedStore {
    /**
     * A key-value pair returned by a scan.
     *
     * @param key the key, never empty
     * @param value the value, possibly empty but never {@code null}
     */
    record Pair(Bytes key, Bytes value) {}

    /**
     * An immutable point-in-time view of the store.
     *
     * <p>ORD-01: later commits do not change a view.
     *
     * <p>Close a view promptly, because it may hold memory or disk space. Any thread may use a
     * view, but each iterator must be used by one thread at a time. Reads can throw {@link
     * StorageException.Corrupt} and {@link StorageException.Failed}, or {@link
     * IllegalStateException} if the store has been closed.
     */
    interface View extends AutoCloseable {
        /** Returns the applied state that matches the data in this view. */
        AppliedState applied();

        /** Returns the value of {@code key}, or {@code null} if the key does not exist. */
        Bytes get(Space space, Bytes key);

        /**
         * Returns the pairs with {@code from <= key < until} in key order, comparing keys as
         * unsigned bytes. A {@code null} bound is unbounded, and {@code from >= until} is an empty
         * range. Memory use is bounded regardless of the size of the range. See rule ORD-02.
         */
        Iterator<Pair> scan(Space space, Bytes from, Bytes until);

        /**
         * Returns the same pairs as {@link #scan} with the same bounds, in reverse key order. See
         * rule ORD-03.
         */
        Iterator<Pair> scanBackward(Space space, Bytes from, Bytes until);

        /** Releases the resources of this view. Idempotent. */
        @Override
        void close();
    }

    /**
     * Returns a view of the current contents. Any thread may call this; the call never waits for a
     * commit that is blocked on the disk. See rule ORD-01.
     */
    View view();

    /**
     * Returns the applied state of the last commit, or {@link AppliedState#NONE} in a new store.
     * Thread-safe.
     */
    AppliedState applied();

    /**
     * Atomically applies a batch and updates the applied state. New views see the change
     * immediately. The change need not be durable until the next {@link #sync}. Call only from the
     * store's single writer thread.
     *
     * <p>An empty batch updates only the applied state. The same index may be committed again.
     *
     * <p>ORD-04: a crash keeps both the batch and the applied state, or neither. (etcd once saved
     * its consistent index separately from its data, which made members diverge.)
     *
     * <p>ORD-05: the applied index never decreases.
     *
     * @throws IllegalArgumentException if the index is lower than the current applied index
     * @throws StorageException.Full if the disk is full; nothing changed and the call can be
     *     retried
     * @throws StorageException.Failed on an I/O error
     */
    void commit(Batch batch, AppliedState applied);

    /**
     * Blocks until all committed batches are on stable storage. Call only from the store's single
     * writer thread. See rule ORD-06.
     *
     * @throws StorageException.Full if the disk is full; reads are unaffected and the call can be
     *     retried
     * @throws StorageException.Failed on an I/O error
     */
    void sync();

    /**
     * Returns the highest applied index known to be on stable storage. The log must not be
     * compacted beyond this index. Thread-safe. See rule ORD-06.
     */
    long durableIndex();

    /**
     * Installs a snapshot (Raft §7): atomically and durably replaces the applied state and the key
     * spaces {@link Space#HISTORY} and {@link Space#META}. {@link Space#REGIONS} and open views are
     * unaffected. Call only from the store's single writer thread.
     *
     * <p>The writes may come in any order, and the last write to a key wins. The applied index must
     * not decrease. The duration depends on the size of the contents, and the backend determines
     * how much memory is needed. If the iterator throws, the exception propagates and nothing
     * changes.
     *
     * <p>ORD-07: a crash keeps the whole replacement or none of it.
     *
     * @throws IllegalArgumentException if a write is not a put into {@code HISTORY} or {@code META}
     * @throws StorageException.Full if the disk is full; nothing changed
     * @throws StorageException.Failed on an I/O error
     */
    void replace(Iterator<Batch.Write> writes, AppliedState applied);

    /**
     * The disk usage of this store.
     *
     * @param liveBytes estimated bytes on disk that hold live data
     * @param totalBytes total bytes on disk
     */
    record Usage(long liveBytes, long totalBytes) {}

    /** Returns the disk usage from in-memory counters. Thread-safe. */
    Usage usage();

    /**
     * Returns whether all pairs are kept in the Java heap, so that the heap size limits the store's
     * capacity. If so, the node rejects writes before the heap is full. The result must be
     * constant. Thread-safe.
     */
    default boolean keepsPairsInHeap() {
        return false;
    }

    /**
     * Performs one step of reclaiming disk space, writing about {@code bytes} bytes. Blocks until
     * the step is done. Call only from the store's single writer thread.
     *
     * <p>ORD-08: reclaiming changes neither the contents of the store nor what survives a crash.
     * Rule STO-07 says how much space must come back.
     *
     * @return whether more work remains; repeated calls eventually return {@code false}
     * @throws StorageException.Full if the disk is full; reads are unaffected
     * @throws StorageException.Failed on an I/O error
     */
    default boolean reclaim(long bytes) {
        return false;
    }
}
