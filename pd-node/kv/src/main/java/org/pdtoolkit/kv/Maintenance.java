package org.pdtoolkit.kv;

import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Maintenance operations on this member's locally applied state. They do not need a leader.
 *
 * <p>Thread-safe. {@link #progress} reads only memory. Methods that scan the whole store block the
 * calling thread (but no other thread), so do not call them on a network event loop.
 */
public interface Maintenance {
    /**
     * This member's storage size, log position and alarms.
     *
     * @param totalBytes size of the store on disk
     * @param liveBytes estimated size of the live data
     * @param committedIndex last log index known to be committed
     * @param appliedIndex last applied log index, at most {@code committedIndex}
     */
    record Progress(
            long totalBytes,
            long liveBytes,
            long committedIndex,
            long appliedIndex,
            List<Alarm> alarms) {
        public Progress {
            alarms = List.copyOf(alarms);
        }
    }

    Progress progress();

    /**
     * Store statistics. Cumulative counters start when the member starts.
     *
     * @param keys number of live keys
     * @param puts number of put operations
     * @param deletes number of delete operations, however many keys they deleted
     * @param leases number of active leases
     * @param leasesGranted number of leases granted
     * @param leasesRevoked number of leases revoked or expired
     * @param watches number of open watches
     * @param slowWatches number of open watches that are not synced
     * @param pendingProposals this member's proposals that are not yet applied
     * @param failedProposals this member's failed proposals, which may still have been applied
     * @param slowApplies number of log entries that were slow to apply
     * @param revision the current revision
     * @param compactRevision the compact revision, or -1 before the first compaction
     */
    record Counts(
            long keys,
            long puts,
            long deletes,
            long leases,
            long leasesGranted,
            long leasesRevoked,
            long watches,
            long slowWatches,
            long pendingProposals,
            long failedProposals,
            long slowApplies,
            long revision,
            long compactRevision) {}

    /** Returns the statistics from memory, without blocking. */
    Counts counts();

    /**
     * Returns the checksum of the key space up to a revision. Blocks while scanning the store.
     *
     * @param revision the last revision to include, or 0 for the current revision
     * @throws KvException COMPACTED, FUTURE_REVISION
     */
    StoreHash hash(long revision);

    /** Returns the CRC-32C of all replicated state, including metadata. Blocks. */
    int hashAll();

    /** Defragments the store incrementally, without blocking writes. Fails with STOPPED. */
    CompletableFuture<Void> defragment();

    /**
     * Consumes chunks of a stream. The bytes are valid only during the call. May block or throw.
     */
    @FunctionalInterface
    interface ChunkConsumer {
        void accept(byte[] bytes, int from, int length);
    }

    /** A streamable snapshot of the replicated state. Pins disk space until it is closed. */
    interface Image extends AutoCloseable {
        /** Returns the size of the stream, a multiple of 512. */
        long bytes();

        /** Writes the whole snapshot to {@code target}. Blocks, and uses bounded memory. */
        void writeTo(ChunkConsumer target);

        @Override
        void close();
    }

    /**
     * Returns a snapshot of the current state. Blocks while reading it once to compute its size.
     */
    Image image();
}
