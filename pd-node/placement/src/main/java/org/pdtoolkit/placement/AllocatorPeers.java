package org.pdtoolkit.placement;

import java.util.concurrent.CompletableFuture;
import org.pdtoolkit.kv.group.Member;

/**
 * Asks other members what {@link PdDatacentres} answers there.
 *
 * <p>Thread: called on the owner thread, must not block; answers on any, and always within a few
 * seconds.
 */
public interface AllocatorPeers {
    /** Of a cluster without datacentres. */
    AllocatorPeers NONE =
            new AllocatorPeers() {
                @Override
                public CompletableFuture<PdDatacentres.Passed> passTimestamp(
                        Member target, long timestamp) {
                    return refused();
                }

                @Override
                public CompletableFuture<PdDatacentres.Introduction> introduceAllocator(
                        Member leader, String datacentre) {
                    return refused();
                }

                private <T> CompletableFuture<T> refused() {
                    return CompletableFuture.failedFuture(
                            new PlacementException(
                                    PlacementError.STORE, "this member asks no other"));
                }
            };

    /** See {@link PdDatacentres#passTimestamp}. */
    CompletableFuture<PdDatacentres.Passed> passTimestamp(Member target, long timestamp);

    /** See {@link PdDatacentres#introduceAllocator}. */
    CompletableFuture<PdDatacentres.Introduction> introduceAllocator(
            Member leader, String datacentre);
}
