package org.pdtoolkit.placement;

import java.util.concurrent.CompletableFuture;
import org.pdtoolkit.kv.group.Member;

/**
 * Client for calling {@link PdDatacentres} methods on other members.
 *
 * <p>Methods are called on the "cluster" thread and must not block. Futures complete on any thread,
 * always within a few seconds.
 */
public interface AllocatorPeers {
    /** An implementation that fails every call, for clusters without Local TSO. */
    AllocatorPeers NONE =
            new AllocatorPeers() {
                @Override
                public CompletableFuture<PdDatacentres.SyncResult> syncMaxTimestamp(
                        Member target, long timestamp) {
                    return refused();
                }

                @Override
                public CompletableFuture<PdDatacentres.Registration> registerAllocator(
                        Member leader, String datacentre) {
                    return refused();
                }

                private <T> CompletableFuture<T> refused() {
                    return CompletableFuture.failedFuture(
                            new PlacementException(
                                    PlacementError.STORE,
                                    "cannot call other members: Local TSO is disabled"
                                            + " on this member"));
                }
            };

    /**
     * Asks {@code target} to advance its Local TSO allocators past {@code timestamp}; see {@link
     * PdDatacentres#syncMaxTimestamp}.
     */
    CompletableFuture<PdDatacentres.SyncResult> syncMaxTimestamp(Member target, long timestamp);

    /**
     * Registers a datacentre's allocator with the PD leader; see {@link
     * PdDatacentres#registerAllocator}.
     */
    CompletableFuture<PdDatacentres.Registration> registerAllocator(
            Member leader, String datacentre);
}
