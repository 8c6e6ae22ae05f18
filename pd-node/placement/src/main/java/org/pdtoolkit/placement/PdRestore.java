package org.pdtoolkit.placement;

import java.util.concurrent.CompletableFuture;
import org.pdtoolkit.placement.keys.KeyPath;

/**
 * Advances timestamps and ids past those in restored data, so that none is allocated twice.
 *
 * <p>Thread-safe and non-blocking. Futures fail with {@link PlacementException}.
 */
public interface PdRestore {
    /**
     * Default number of ids to skip after a restore, when the TiKV stores may use ids that PD's
     * restored data does not record.
     */
    long ID_MARGIN = 1_000_000_000;

    /** The most keyspace ids to skip after a restore. Keyspace ids have only three bytes. */
    long KEYSPACE_ID_MARGIN = 100_000;

    /** Default time to add to the stored timestamp limit when that limit may be out of date. */
    long TIMESTAMP_MARGIN_SECONDS = 600;

    /** Result of {@link #resetTimestamp}. */
    enum ResetResult {
        DONE,
        /** The current timestamp is already past the requested one. */
        BEHIND,
        /** The requested timestamp is too far ahead; nothing was changed. */
        TOO_FAR
    }

    /**
     * Returns the last allocated keyspace id with its safety margin, so that a new keyspace cannot
     * get the id, and with it the data, of one whose record was lost. At most half of the remaining
     * ids are skipped, and an invalid value is returned unchanged.
     *
     * @param idMargin the number of store, region and peer ids that are skipped
     */
    static long skipKeyspaceIds(long last, long idMargin) {
        if (Long.compareUnsigned(last, KeyPath.KEYSPACE_ID_MAX) > 0) {
            return last;
        }
        long margin = Math.min(idMargin, KEYSPACE_ID_MARGIN);
        return last + Math.min(margin, (KeyPath.KEYSPACE_ID_MAX - last) / 2);
    }

    /**
     * Makes all future timestamps larger than {@code timestamp}. Timestamps then advance from that
     * value at about the rate of the wall clock.
     *
     * @param aheadMillis how far {@code timestamp} may be ahead of the current timestamp
     */
    CompletableFuture<ResetResult> resetTimestamp(long timestamp, long aheadMillis);

    /** Makes all future ids larger than {@code id}. */
    CompletableFuture<Void> advanceIdsPast(long id);
}
