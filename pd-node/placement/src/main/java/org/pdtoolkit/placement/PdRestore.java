package org.pdtoolkit.placement;

import java.util.concurrent.CompletableFuture;

/**
 * Lifts timestamps and ids above those in restored data, so that none is given out again.
 *
 * <p>Thread: any; never blocks. Futures fail with {@link PlacementException}.
 */
public interface PdRestore {
    /** How many ids are skipped by default when the stored data may be behind the stores. */
    long ID_MARGIN = 1_000_000_000;

    /** What became of a timestamp from outside. */
    enum Lift {
        DONE,
        /** Timestamps have passed it already. */
        BEHIND,
        /** It is too far ahead; nothing has changed. */
        TOO_FAR
    }

    /**
     * Makes all timestamps from now on larger than {@code timestamp}. They go on from there at
     * about the pace of the clock.
     *
     * @param aheadMillis further than this it may not be ahead
     */
    CompletableFuture<Lift> liftTimestamps(long timestamp, long aheadMillis);

    /** Makes all ids from now on larger than {@code id}. */
    CompletableFuture<Void> liftIds(long id);
}
