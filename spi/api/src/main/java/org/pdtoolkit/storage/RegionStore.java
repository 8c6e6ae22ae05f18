package org.pdtoolkit.storage;

import java.util.List;
import java.util.Optional;
import org.pdtoolkit.bytes.Bytes;

/**
 * Persists region metadata by region ID, so that a restarted or newly elected leader can serve
 * regions before it has received a heartbeat for each of them.
 *
 * <p>This store is a cache. Region heartbeats repeat, so losing data only costs time. It therefore
 * differs from the other stores: it is not part of Raft snapshots and has no applied index; it is
 * read in full at startup, never by key; corrupt data is dropped and reported instead of causing an
 * error; and a failure stops only this store.
 *
 * <p>An ID is any unsigned 64-bit number, and values are opaque. An implementation keeps about 40
 * bytes per region in memory, and never the values.
 *
 * <p>A single writer thread calls {@link #load}, {@link #write} and {@link #sync}; the other stores
 * may use different threads. Any thread may call {@link #usage}.
 *
 * <p>RGN-02: after a crash, the store reflects a prefix of the writes that includes at least those
 * before the last {@link #sync}.
 *
 * <p>RGN-05: calls to this store do not affect the other stores, and vice versa. This also holds
 * for {@link StorageException.Failed}, after which every call to this store fails until the storage
 * is reopened.
 */
public interface RegionStore {
    /**
     * The store for a backend without {@link Capability#REGIONS}. Accepts and discards all writes.
     */
    RegionStore NONE = new NoRegions();

    /**
     * A put or a delete.
     *
     * @param id the region ID, unsigned
     * @param value the encoded region, or {@code null} to delete the region if it exists
     */
    record Write(long id, Bytes value) {}

    /** The callback for {@link #load}. */
    @FunctionalInterface
    interface Visitor {
        /**
         * Receives one region.
         *
         * @param id the region ID, unsigned
         * @param value the encoded region, never {@code null}; the visitor may retain it
         */
        void region(long id, Bytes value);
    }

    /**
     * The result of {@link #load}.
     *
     * @param regions number of regions passed to the visitor
     * @param damage a one-line log message with the file and offset of unreadable data; empty if
     *     all data was readable
     */
    record Loaded(long regions, Optional<String> damage) {}

    /**
     * Passes each region to the visitor once, with its latest value, in no particular order.
     *
     * <p>Unreadable records are dropped and reported in the result; a later load does not report
     * them again. Dropping a record can bring back an older value or a deleted region. The caller
     * must therefore expect overlapping regions and keep the one with the newer epoch. A crash
     * between the writes of one split also leaves overlapping regions.
     *
     * <p>Blocks; call only from the store's single writer thread. Nothing is read from disk before
     * the first load. A load reflects all earlier writes. An exception from the visitor propagates,
     * and the load can then be repeated. See rules RGN-01 and RGN-03.
     *
     * @throws StorageException.Failed on an I/O error
     */
    Loaded load(Visitor visitor);

    /**
     * Applies the puts and deletes in order; a later write to an ID wins. The next {@link #load}
     * sees them, but they need not be durable until the next {@link #sync} (rule RGN-02).
     *
     * <p>Batching writes is cheaper than making one call for each. Every call also reclaims some
     * disk space. Call only from the store's single writer thread.
     *
     * <p>RGN-04: disk usage stays below three times the size of the live regions, plus a constant
     * set by the backend's options.
     *
     * <p>RGN-07: after {@link StorageException.Full}, a prefix of the writes may have been applied.
     * The caller may retry the call or drop it.
     *
     * @throws StorageException.Full if the disk is full
     * @throws StorageException.Failed on an I/O error
     */
    void write(List<Write> writes);

    /**
     * Blocks until all writes are on stable storage. The node calls this about once per second. If
     * a crash loses the writes since the last call, region heartbeats restore them. Call only from
     * the store's single writer thread. See rule RGN-02.
     *
     * @throws StorageException.Failed on an I/O error
     */
    void sync();

    /**
     * The size of this store. All values are zero before the first {@link #load} or {@link #write}.
     *
     * @param regions number of live regions
     * @param liveBytes estimated bytes on disk that hold live regions
     * @param totalBytes total bytes on disk
     */
    record Usage(long regions, long liveBytes, long totalBytes) {}

    /** Returns the size of this store from in-memory counters. Thread-safe. */
    Usage usage();
}
