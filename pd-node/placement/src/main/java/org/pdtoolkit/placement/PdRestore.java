package org.pdtoolkit.placement;

import java.util.concurrent.CompletableFuture;

/**
 * Advances timestamps and ids past those in restored data, so that none is allocated twice.
 *
 * <p>Thread-safe and non-blocking. Futures fail with {@link PlacementException}.
 */
public interface PdRestore {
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
