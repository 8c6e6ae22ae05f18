package org.pdtoolkit.storage;

import java.util.List;
import java.util.Optional;
import org.pdtoolkit.bytes.Bytes;

/**
 * Region metadata by region id, kept so that a restarted or newly elected leader can answer before
 * the stores have reported every region anew.
 *
 * <p>It is a cache: stores report each region again and again, so losing a part of it costs time
 * and nothing else. That is why it differs from the other stores. It belongs to no Raft snapshot
 * and no applied index; it is read in one stream at start and never by key; damage is dropped and
 * told, never refused; and a failure here stops this store alone.
 *
 * <p>Shape: an id is any unsigned 64-bit number, a value is opaque. Memory: some 40 bytes a region,
 * never the values. Thread: one owner for {@link #load}, {@link #write} and {@link #sync}, which
 * need not be the owner of another store; {@link #usage} by anyone.
 *
 * <p>Crash rule: after a crash it shows what a prefix of the writes made, at least of those before
 * the last {@link #sync}. Rules: RGN-02.
 *
 * <p>Rules: RGN-05 nothing that is called here changes what another store answers, and the other
 * way round; that holds for FAILED too, after which every later call here fails until the storage
 * is opened anew.
 */
public interface RegionStore {
    /**
     * The store of a backend without {@link Capability#REGIONS}: takes everything, keeps nothing.
     */
    RegionStore NONE = new NoRegions();

    /**
     * One write.
     *
     * @param id region id, unsigned
     * @param value {@code null} deletes the region if it is there
     */
    record Write(long id, Bytes value) {}

    /** Receives regions. */
    @FunctionalInterface
    interface Visitor {
        /**
         * @param id region id, unsigned
         * @param value never {@code null}; may be kept
         */
        void region(long id, Bytes value);
    }

    /**
     * What {@link #load} has found.
     *
     * @param regions how many the visitor received
     * @param damage one line for the log that names file and place, if something was not readable
     */
    record Loaded(long regions, Optional<String> damage) {}

    /**
     * Hands out every region once, in no order, with its last value.
     *
     * <p>What cannot be read is dropped, named in the answer, and not named again by a later load.
     * In its place an older value of the region may come, or one that had been deleted: a caller
     * that loads must expect regions that overlap, and keep the one of the newer epoch. A crash
     * leaves such too, when it falls between the writes of one split.
     *
     * <p>Thread: owner; blocks. Before the first load nothing is read; it may be repeated, and one
     * that comes after a write shows it. Errors: what the visitor throws (the load may be
     * repeated); FAILED. Rules: RGN-01, RGN-03.
     */
    Loaded load(Visitor visitor);

    /**
     * Puts and deletes regions in this order; a later write to an id wins. Visible to the next
     * {@link #load}, durable at the latest with the next {@link #sync}.
     *
     * <p>Shape: any number of writes; many at once cost less than each alone. Thread: owner; need
     * not force the disk. It also gives back space, a little with each call. Errors: FULL, FAILED.
     * Rules: RGN-02. RGN-04 the space on disk stays below three times that of the live regions,
     * plus a constant that the backend's options set. RGN-07 after FULL the first of the writes may
     * have been done; the call can be repeated, or left.
     */
    void write(List<Write> writes);

    /**
     * Blocks until everything written is on stable media. Called about once a second: what a crash
     * takes since then is reported by the stores again.
     *
     * <p>Thread: owner. Errors: FAILED. Rules: RGN-02.
     */
    void sync();

    /**
     * Size of this store, from memory; zeros before the first {@link #load} or {@link #write}.
     *
     * @param regions number of live regions
     * @param liveBytes bytes on disk that hold them, estimated
     * @param totalBytes bytes on disk in all
     */
    record Usage(long regions, long liveBytes, long totalBytes) {}

    /** Thread: any. */
    Usage usage();
}
