package org.pdtoolkit.cluster.maintenance;

import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import org.pdtoolkit.placement.PdRestore;

/**
 * Raises the timestamp and id allocators above the values in a restored backup.
 *
 * <p>Thread-safe; no method blocks. Futures fail with {@code PlacementException}.
 */
public final class AllocatorReset {
    private final PdRestore restore;
    private final RestoreMarkers markers;
    private final LongSupplier aheadMillis;

    /**
     * @param aheadMillis supplies the maximum distance, in milliseconds, by which a request without
     *     the force flag may advance the timestamp
     */
    public AllocatorReset(PdRestore restore, RestoreMarkers markers, LongSupplier aheadMillis) {
        this.restore = restore;
        this.markers = markers;
        this.aheadMillis = aheadMillis;
    }

    /**
     * Makes all future timestamps larger than {@code timestamp}.
     *
     * @param forced whether to accept any timestamp, however far ahead or behind it is
     */
    public CompletableFuture<PdRestore.ResetResult> raiseTimestamps(
            long timestamp, boolean forced) {
        return restore.resetTimestamp(timestamp, forced ? Long.MAX_VALUE : aheadMillis.getAsLong())
                .thenApply(lift ->
                        forced && lift == PdRestore.ResetResult.BEHIND
                                ? PdRestore.ResetResult.DONE
                                : lift);
    }

    /**
     * Makes all future ids larger than {@code id}.
     *
     * @return true on success; false if no snapshot recovery is running, in which case nothing
     *     changes
     */
    public CompletableFuture<Boolean> raiseIds(long id) {
        return markers.marked(RestoreMarkers.Marker.SNAPSHOT_RECOVERING)
                .thenCompose(marked ->
                        marked
                                ? restore.advanceIdsPast(id).thenApply(done -> true)
                                : CompletableFuture.completedFuture(false));
    }
}
