package org.pdtoolkit.cluster.store;

import com.google.protobuf.InvalidProtocolBufferException;
import java.util.concurrent.CompletableFuture;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.cluster.record.ValueRange;
import org.pdtoolkit.placement.Change;
import org.pdtoolkit.placement.PdScheduling;
import org.pdtoolkit.placement.keys.KeyPath;
import org.pdtoolkit.wire.ApiException;
import org.pdtoolkit.wire.metapb.Cluster;

/**
 * Reads and writes the {@code metapb.Cluster} record.
 *
 * <p>Thread-safe; no method blocks.
 */
public final class ClusterMeta {
    private static final ValueRange PEER_COUNT = ValueRange.whole(0, 1024);

    private final PdScheduling cluster;

    public ClusterMeta(PdScheduling cluster) {
        this.cluster = cluster;
    }

    /** Returns the serialized {@code metapb.Cluster} message to store. */
    public static Bytes encode(long clusterId, int maxPeerCount) {
        return Bytes.wrap(
                Cluster.newBuilder()
                        .setId(clusterId)
                        .setMaxPeerCount(maxPeerCount)
                        .build()
                        .toByteArray());
    }

    /** Returns the stored message, or an empty one before the cluster is bootstrapped. */
    public Cluster get() {
        Bytes record = cluster.records().get(KeyPath.CLUSTER);
        try {
            return record == null
                    ? Cluster.getDefaultInstance()
                    : Cluster.parseFrom(record.asByteBuffer());
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException(
                    "the stored cluster metadata is corrupt; call PutClusterConfig to replace it",
                    e);
        }
    }

    /**
     * Replaces the record.
     *
     * @throws ApiException if {@code maxPeerCount}, which is unsigned, is out of range
     */
    public CompletableFuture<Void> put(long clusterId, int maxPeerCount) {
        PEER_COUNT.check("max_peer_count", Integer.toUnsignedLong(maxPeerCount));
        Bytes record = encode(clusterId, maxPeerCount);
        return cluster.change(
                state -> new Change.Writes().put(KeyPath.CLUSTER, record).returning(null));
    }
}
