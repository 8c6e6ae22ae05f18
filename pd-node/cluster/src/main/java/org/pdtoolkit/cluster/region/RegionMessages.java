package org.pdtoolkit.cluster.region;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnsafeByteOperations;
import java.util.List;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.schedule.region.Epoch;
import org.pdtoolkit.schedule.region.KeySpan;
import org.pdtoolkit.schedule.region.Peer;
import org.pdtoolkit.schedule.region.PeerRole;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.region.RegionDetails;
import org.pdtoolkit.wire.metapb.Buckets;
import org.pdtoolkit.wire.metapb.RegionEpoch;
import org.pdtoolkit.wire.pdpb.QueryStats;
import org.pdtoolkit.wire.pdpb.TimeInterval;

/**
 * Converts regions between the in-memory model and protobuf messages. High-volume paths use {@link
 * RegionHeartbeatDecoder}, {@link RegionCodec} and {@link RegionResponses} instead, which create no
 * protobuf objects.
 */
public final class RegionMessages {
    private static final PeerRole[] ROLES = PeerRole.values();

    private RegionMessages() {}

    // --- Conversions from the in-memory model to protobuf

    public static org.pdtoolkit.wire.metapb.Region region(Region region) {
        org.pdtoolkit.wire.metapb.Region.Builder message =
                org.pdtoolkit.wire.metapb.Region.newBuilder()
                        .setId(region.id())
                        .setStartKey(bytes(region.startKey()))
                        .setEndKey(bytes(region.endKey()))
                        .setRegionEpoch(epoch(region.epoch()));
        for (Peer peer : region.peers()) {
            message.addPeers(peer(peer));
        }
        if (!region.rest().isEmpty()) {
            try {
                message.mergeFrom(region.rest().toArray());
            } catch (InvalidProtocolBufferException e) {
                throw new IllegalStateException(
                        "cannot parse region fields that were validated earlier", e);
            }
        }
        return message.build();
    }

    /** Returns the encoded fields that {@link Region} does not model. */
    private static Bytes rest(org.pdtoolkit.wire.metapb.Region message) {
        return bytes(
                message.toBuilder()
                        .clearId()
                        .clearStartKey()
                        .clearEndKey()
                        .clearRegionEpoch()
                        .clearPeers()
                        .build()
                        .toByteString());
    }

    public static RegionEpoch epoch(Epoch epoch) {
        return RegionEpoch.newBuilder()
                .setVersion(epoch.version())
                .setConfVer(epoch.confVer())
                .build();
    }

    public static org.pdtoolkit.wire.metapb.Peer peer(Peer peer) {
        return org.pdtoolkit.wire.metapb.Peer.newBuilder()
                .setId(peer.id())
                .setStoreId(peer.storeId())
                .setRoleValue(peer.role().ordinal())
                .setIsWitness(peer.witness())
                .build();
    }

    /** Wraps the bytes without copying, which is safe because both types are immutable. */
    public static ByteString bytes(Bytes key) {
        return key.isEmpty()
                ? ByteString.EMPTY
                : UnsafeByteOperations.unsafeWrap(key.asByteBuffer());
    }

    // --- Conversions from protobuf to the in-memory model

    public static Bytes bytes(ByteString key) {
        return Bytes.wrap(key.toByteArray());
    }

    static RegionDetails details(Buckets buckets) {
        return new RegionDetails(buckets.getVersion(), keys(buckets.getKeysList()), "", 0);
    }

    static List<Bytes> keys(List<ByteString> keys) {
        return keys.stream().map(RegionMessages::bytes).toList();
    }

    /** Converts region metadata. The result has no leader and no statistics. */
    public static Region region(org.pdtoolkit.wire.metapb.Region message) {
        return Region.builder(message.getId())
                .span(new KeySpan(bytes(message.getStartKey()), bytes(message.getEndKey())))
                .epoch(epoch(message.getRegionEpoch()))
                .peers(message.getPeersList().stream().map(RegionMessages::peer).toList())
                .rest(rest(message))
                .build();
    }

    public static Epoch epoch(RegionEpoch message) {
        return new Epoch(message.getVersion(), message.getConfVer());
    }

    public static Peer peer(org.pdtoolkit.wire.metapb.Peer message) {
        return new Peer(
                message.getId(),
                message.getStoreId(),
                role(message.getRoleValue()),
                message.getIsWitness());
    }

    /** Converts a role number. Unknown roles from newer versions are treated as voters. */
    static PeerRole role(int number) {
        return number >= 0 && number < ROLES.length ? ROLES[number] : PeerRole.VOTER;
    }

    public static long seconds(TimeInterval interval) {
        return interval.getEndTimestamp() - interval.getStartTimestamp();
    }

    /** Returns the total number of read and write queries. */
    public static long queries(QueryStats stats) {
        return reads(stats) + writes(stats);
    }

    public static long reads(QueryStats stats) {
        return stats.getCoprocessor() + stats.getGet() + stats.getScan();
    }

    private static long writes(QueryStats stats) {
        return stats.getPut()
                + stats.getDelete()
                + stats.getDeleteRange()
                + stats.getAcquirePessimisticLock()
                + stats.getCommit()
                + stats.getPrewrite()
                + stats.getRollback();
    }
}
