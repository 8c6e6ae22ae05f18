package org.pdtoolkit.storage;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * The open storage of one node.
 *
 * <p>STO-01: corrupt bytes never change the result of a read. Either opening or reading fails with
 * {@link StorageException.Corrupt} (or {@link StorageException.Incompatible}) and names the file
 * and offset, or the corruption affected only unused bytes. An incomplete write left by a crash is
 * not corruption.
 *
 * <p>STO-02: after {@link StorageException.Failed}, every call fails until the storage is reopened.
 *
 * <p>STO-03: after {@link StorageException.Full}, reads return the same results as before, and the
 * call can be retried.
 *
 * <p>STO-04: a failed disk read throws {@code Failed} or {@code Corrupt} and never returns a
 * result.
 *
 * <p>STO-05: on a read-only file system, opening throws {@code Failed} with the name of the
 * directory and changes nothing.
 *
 * <p>STO-06: if a backend overrides {@link #verifyFilesInPlace}, that method reports every file of
 * the log and the state that was deleted, replaced or truncated while the storage is open.
 *
 * <p>STO-07: space comes back. Once {@link OrderedStore#reclaim} and {@link LogStore#reclaim} have
 * returned {@code false} with no view open, the files hold at most twice the live data, plus an
 * amount that depends only on the options. A snapshot or a {@link OrderedStore#replace} that is
 * abandoned, or interrupted by a crash, leaves no space behind after the next {@link
 * SnapshotStore#retain} and {@link OrderedStore#sync}.
 *
 * <p>STO-08: the wall clock has no effect. If it steps in either direction, while the storage is
 * open or closed, the contents and the disk usage are the same as with a steady clock.
 *
 * <p>The rules on corruption and failures do not apply to {@link #regions}, which is a cache with
 * its own rules.
 *
 * <p>The log and the region store are each used by a single thread. The ordered store has one
 * writer thread and any number of readers. The thread that opened the storage closes it after those
 * threads have stopped. Do not interrupt a thread during a call: the backend may throw {@code
 * Failed}.
 */
public interface Storage extends AutoCloseable {
    /** Returns the Raft log, always the same instance. Thread-safe. */
    LogStore log();

    /** Returns the snapshot store, always the same instance. Thread-safe. */
    SnapshotStore snapshots();

    /** Returns the store of the applied state, always the same instance. Thread-safe. */
    OrderedStore ordered();

    /**
     * Returns the region metadata store, always the same instance. Thread-safe.
     *
     * <p>RGN-06: a backend without {@link Capability#REGIONS} returns {@link RegionStore#NONE}.
     */
    default RegionStore regions() {
        return RegionStore.NONE;
    }

    /**
     * Completes {@link StorageProvider#openUnchanged}: creates missing files, migrates the format
     * and removes the leftovers of a crash. Call before the first write. Idempotent. The results of
     * reads stay the same.
     *
     * @throws StorageException.Corrupt if the log is corrupt; nothing is changed
     * @throws StorageException.Full if the disk is full; the caller must close the storage
     */
    default void finishOpening() {}

    /**
     * Checks that the files in use are still in the directory, as this storage has written them.
     * The node calls this every second, so it must not read much. Thread-safe. See rule STO-06. If
     * the check passes after it has thrown {@code Fuse.lost}, the node restarts on these files.
     *
     * @throws StorageException.Corrupt with the name of a lost file. Reads continue to work as far
     *     as memory and the open files allow, so that the data can be saved.
     */
    default void verifyFilesInPlace() {}

    /**
     * Returns the files that hold the Raft log, oldest first, or where they belong if there are
     * none. Error messages name them, and force-new-cluster moves a corrupt log aside. The default
     * is an empty list, for a backend whose log has no files of its own.
     */
    default List<Path> filesOfLog() {
        return List.of();
    }

    /**
     * Returns a corrupt log as it was before its first damaged write, or empty if the backend
     * cannot read that. Force-new-cluster keeps its entries after the applied index, up to the
     * first whose read reports corruption.
     *
     * <p>Call only before {@link #finishOpening}. Changes no file. The result is read-only, and
     * valid until this storage is closed.
     */
    default Optional<LogStore> logBeforeDamage() {
        return Optional.empty();
    }

    /** Like {@link #filesOfLog}, for the applied state. */
    default List<Path> filesOfState() {
        return List.of();
    }

    /**
     * Syncs all committed data and releases the directory lock. Idempotent.
     *
     * @throws StorageException.Full if the disk is full; the storage stays open and unchanged, and
     *     the call can be retried
     * @throws StorageException.Failed on an I/O error; the lock is still released
     */
    @Override
    void close();
}
