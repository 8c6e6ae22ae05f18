package org.pdtoolkit.placement;

import java.util.concurrent.CompletableFuture;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.schedule.cluster.PeerIds;

/**
 * The cluster of stores: its id, and whether its first store has founded it.
 *
 * <p>Thread: any; never blocks. Futures fail with {@link PlacementException}.
 */
public interface PdCluster {
    /** The PD cluster id of key {@code /pd/cluster_id}; 0 until known. Unsigned. */
    long clusterId();

    /** Returns the pool that {@link PdIds} allocates from. It is safe for any thread. */
    PeerIds idPool();

    /** Whether the cluster object runs on this leader. */
    boolean bootstrapped();

    /** Unix nanoseconds of the bootstrap, 0 when not bootstrapped. */
    long bootstrapTimeNanos();

    /**
     * Writes the four bootstrap keys in one transaction guarded by the absence of the first.
     *
     * @param cluster encoded metapb.Cluster
     * @param storeId unsigned, for the key
     * @param store encoded metapb.Store
     * @param regionId unsigned, for the key
     * @param region encoded metapb.Region
     */
    CompletableFuture<Void> bootstrap(
            Bytes cluster, long storeId, Bytes store, long regionId, Bytes region);
}
