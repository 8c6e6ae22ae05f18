package org.pdtoolkit.placement;

import java.util.concurrent.CompletableFuture;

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

    /**
     * The most keyspace ids to skip after a restore, so that a new keyspace cannot get the id, and
     * with it the data, of one whose record was lost. Keyspace ids have only three bytes.
     */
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
     * Makes all future timestamps larger than {@code timestamp}. Timestamps then advance from that
     * value at about the rate of the wall clock.
     *
     * @param aheadMillis how far {@code timestamp} may be ahead of the current timestamp
     */
    CompletableFuture<ResetResult> resetTimestamp(long timestamp, long aheadMillis);

    /** Makes all future ids larger than {@code id}. */
    CompletableFuture<Void> advanceIdsPast(long id);
}
