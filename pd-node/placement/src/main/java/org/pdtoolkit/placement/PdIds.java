package org.pdtoolkit.placement;

import java.util.concurrent.CompletableFuture;

/** Allocates unique ids for stores, regions and peers. */
public interface PdIds {
    /**
     * Allocates {@code count} consecutive ids. The future returns the last id, or fails with {@link
     * PlacementException}.
     *
     * <p>Thread-safe and non-blocking.
     */
    CompletableFuture<Long> allocateIds(int count);
}
