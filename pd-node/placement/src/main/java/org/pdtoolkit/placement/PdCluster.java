package org.pdtoolkit.placement;

import java.util.concurrent.CompletableFuture;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.schedule.cluster.PeerIds;

/**
 * The cluster id and bootstrap state of the TiKV cluster.
 *
 * <p>Thread: any; never blocks. Futures fail with {@link PlacementException}.
 */
public interface PdCluster {
    /** Returns the unsigned cluster id stored at {@code /pd/cluster_id}, or 0 if not yet known. */
    long clusterId();

    /** Returns the pool that {@link PdIds} allocates from. It is safe for any thread. */
    PeerIds idPool();

    /** Returns whether the cluster is bootstrapped and running on this leader. */
    boolean bootstrapped();

    /** Returns the bootstrap time in Unix nanoseconds, or 0 if not bootstrapped. */
    long bootstrapTimeNanos();

    /**
     * Writes the four bootstrap keys in one transaction, provided that the cluster key does not
     * exist.
     *
     * @param cluster encoded metapb.Cluster
     * @param storeId unsigned store id, used in the key
     * @param store encoded metapb.Store
     * @param regionId unsigned region id, used in the key
     * @param region encoded metapb.Region
     */
    CompletableFuture<Void> bootstrap(
            Bytes cluster, long storeId, Bytes store, long regionId, Bytes region);
}
