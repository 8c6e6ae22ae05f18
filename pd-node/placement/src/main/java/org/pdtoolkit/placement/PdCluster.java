package org.pdtoolkit.placement;

import java.util.concurrent.CompletableFuture;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.schedule.cluster.PeerIds;

/**
 * The cluster id and bootstrap state of the TiKV cluster.
 *
 * <p>Thread-safe and non-blocking. Futures fail with {@link PlacementException}.
 */
public interface PdCluster {
    /** Returns the unsigned cluster id stored at {@code /pd/cluster_id}, or 0 if not yet known. */
    long clusterId();

    /** Returns the thread-safe pool from which {@link PdIds} allocates ids. */
    PeerIds idPool();

    /** Returns whether the cluster is bootstrapped and running on this leader. */
    boolean bootstrapped();

    /**
     * Like {@link #bootstrapped}, but also true while this leader has only the cluster's records.
     */
    default boolean bootstrappedWithoutRegions() {
        return bootstrapped();
    }

    /** Returns the bootstrap time in Unix nanoseconds, or 0 if not bootstrapped. */
    long bootstrapTimeNanos();

    /**
     * Bootstraps the cluster: writes its metadata, the bootstrap time, the first store and the
     * first region in one transaction, unless the cluster key already exists.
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
