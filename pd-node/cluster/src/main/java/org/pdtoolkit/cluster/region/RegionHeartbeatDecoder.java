package org.pdtoolkit.cluster.region;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.ExtensionRegistryLite;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.WireFormat;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.region.RegionDetails;
import org.pdtoolkit.schedule.region.RegionFlow;
import org.pdtoolkit.wire.metapb.BucketMeta;
import org.pdtoolkit.wire.metapb.Peer;
import org.pdtoolkit.wire.pdpb.PeerStats;
import org.pdtoolkit.wire.pdpb.QueryStats;
import org.pdtoolkit.wire.pdpb.RegionHeartbeatRequest;
import org.pdtoolkit.wire.pdpb.RequestHeader;
import org.pdtoolkit.wire.pdpb.TimeInterval;
import org.pdtoolkit.wire.replication_modepb.RegionReplicationStatus;

/**
 * A reusable decoder for region heartbeats.
 *
 * <p>A million regions each send a heartbeat per minute, mostly without changes. The generated
 * protobuf classes allocate about fifteen objects per heartbeat, and a freshly started JVM spends
 * more time compiling their code than processing regions. This class decodes into reused fields and
 * shares unchanged keys and peers with the cached region.
 *
 * <p>Not thread-safe.
 */
public final class RegionHeartbeatDecoder {
    /** A byte or key counter above this value is treated as a store bug and ignored. */
    private static final long IMPOSSIBLE_FLOW = 1L << 50;

    private static final int NUMBER = WireFormat.WIRETYPE_VARINT;
    private static final int BYTES = WireFormat.WIRETYPE_LENGTH_DELIMITED;

    /** The {@code caller_component} with which pdctl sends regions on behalf of the stores. */
    private static final ByteString MIGRATION = ByteString.copyFromUtf8("pdctl-migrate");

    private byte[] message = {};
    private long clusterId;
    private boolean carried;
    private final RegionCodec region = new RegionCodec();
    private final PeerCodec leader = new PeerCodec();
    private final List<PeerStats> downPeers = new ArrayList<>(0);
    private final List<Peer> pendingPeers = new ArrayList<>(0);
    private long term;
    private RegionReplicationStatus replicationStatus;
    private BucketMeta buckets;

    private long bytesWritten;
    private long keysWritten;
    private long bytesRead;
    private long keysRead;
    private long size;
    private long keys;
    private long kvSize;
    private long columnarSize;
    private long cpuUsage;

    /** The counters of {@link QueryStats} by field number. */
    private final long[] queries = new long[QueryStats.ROLLBACK_FIELD_NUMBER + 1];

    private long intervalStart;
    private long intervalEnd;

    /**
     * Decodes the next heartbeat.
     *
     * @param report an encoded {@link RegionHeartbeatRequest}, which the caller must not modify
     *     afterwards
     * @throws InvalidProtocolBufferException if the bytes are malformed
     */
    public void read(byte[] report) throws InvalidProtocolBufferException {
        clear();
        message = report;
        region.clear(report);
        CodedInputStream in = CodedInputStream.newInstance(report);
        try {
            for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
                if ((tag & 7) == NUMBER) {
                    readNumber(tag, in);
                } else if ((tag & 7) == BYTES) {
                    readDelimited(tag, in);
                } else {
                    RegionCodec.skipField(tag, in);
                }
            }
            region.finish();
        } catch (InvalidProtocolBufferException e) {
            throw e;
        } catch (IOException e) {
            throw new InvalidProtocolBufferException(e);
        }
    }

    private void clear() {
        clusterId = 0;
        carried = false;
        leader.clear();
        downPeers.clear();
        pendingPeers.clear();
        term = 0;
        replicationStatus = null;
        buckets = null;
        bytesWritten = keysWritten = bytesRead = keysRead = 0;
        size = keys = kvSize = columnarSize = 0;
        cpuUsage = 0;
        Arrays.fill(queries, 0);
        intervalStart = intervalEnd = 0;
    }

    private void readNumber(int tag, CodedInputStream in) throws IOException {
        long value = in.readRawVarint64();
        switch (tag >>> 3) {
            case RegionHeartbeatRequest.BYTES_WRITTEN_FIELD_NUMBER -> bytesWritten = value;
            case RegionHeartbeatRequest.BYTES_READ_FIELD_NUMBER -> bytesRead = value;
            case RegionHeartbeatRequest.KEYS_WRITTEN_FIELD_NUMBER -> keysWritten = value;
            case RegionHeartbeatRequest.KEYS_READ_FIELD_NUMBER -> keysRead = value;
            case RegionHeartbeatRequest.APPROXIMATE_SIZE_FIELD_NUMBER -> size = value;
            case RegionHeartbeatRequest.APPROXIMATE_KEYS_FIELD_NUMBER -> keys = value;
            case RegionHeartbeatRequest.TERM_FIELD_NUMBER -> term = value;
            case RegionHeartbeatRequest.CPU_USAGE_FIELD_NUMBER -> cpuUsage = value;
            case RegionHeartbeatRequest.APPROXIMATE_KV_SIZE_FIELD_NUMBER -> kvSize = value;
            case RegionHeartbeatRequest.APPROXIMATE_COLUMNAR_KV_SIZE_FIELD_NUMBER ->
                    columnarSize = value;
            default -> {
                // Ignore unknown fields, which newer TiKV versions may send.
            }
        }
    }

    private void readDelimited(int tag, CodedInputStream in) throws IOException {
        int outer = in.pushLimit(in.readRawVarint32());
        switch (tag >>> 3) {
            case RegionHeartbeatRequest.HEADER_FIELD_NUMBER -> readHeader(in);
            case RegionHeartbeatRequest.REGION_FIELD_NUMBER -> region.read(in);
            case RegionHeartbeatRequest.LEADER_FIELD_NUMBER -> leader.read(in);
            case RegionHeartbeatRequest.INTERVAL_FIELD_NUMBER -> readInterval(in);
            case RegionHeartbeatRequest.QUERY_STATS_FIELD_NUMBER -> readQueries(in);
            case RegionHeartbeatRequest.DOWN_PEERS_FIELD_NUMBER -> {
                RegionCodec.checkRoomForPeer(downPeers.size());
                downPeers.add(PeerStats.parseFrom(in));
            }
            case RegionHeartbeatRequest.PENDING_PEERS_FIELD_NUMBER -> {
                RegionCodec.checkRoomForPeer(pendingPeers.size());
                pendingPeers.add(Peer.parseFrom(in));
            }
            case RegionHeartbeatRequest.REPLICATION_STATUS_FIELD_NUMBER ->
                    replicationStatus =
                            replicationStatus == null
                                    ? RegionReplicationStatus.parseFrom(in)
                                    : merge(replicationStatus.toBuilder(), in).build();
            case RegionHeartbeatRequest.BUCKET_META_FIELD_NUMBER ->
                    buckets =
                            buckets == null
                                    ? BucketMeta.parseFrom(in)
                                    : merge(buckets.toBuilder(), in).build();
            default -> in.skipRawBytes(in.getBytesUntilLimit());
        }
        in.popLimit(outer);
    }

    /** Adds a further occurrence of a nested message, as protobuf requires. */
    private static <B extends Message.Builder> B merge(B earlier, CodedInputStream in)
            throws IOException {
        earlier.mergeFrom(in);
        in.checkLastTagWas(0);
        return earlier;
    }

    private void readHeader(CodedInputStream in) throws IOException {
        for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
            if (tag == (RequestHeader.CLUSTER_ID_FIELD_NUMBER << 3 | NUMBER)) {
                clusterId = in.readUInt64();
            } else if (tag == (RequestHeader.CALLER_COMPONENT_FIELD_NUMBER << 3 | BYTES)) {
                carried = MIGRATION.equals(in.readBytes());
            } else {
                RegionCodec.skipField(tag, in);
            }
        }
    }

    private void readInterval(CodedInputStream in) throws IOException {
        for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
            switch (tag) {
                case TimeInterval.START_TIMESTAMP_FIELD_NUMBER << 3 | NUMBER ->
                        intervalStart = in.readUInt64();
                case TimeInterval.END_TIMESTAMP_FIELD_NUMBER << 3 | NUMBER ->
                        intervalEnd = in.readUInt64();
                default -> RegionCodec.skipField(tag, in);
            }
        }
    }

    private void readQueries(CodedInputStream in) throws IOException {
        for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
            if ((tag & 7) != NUMBER) {
                RegionCodec.skipField(tag, in);
                continue;
            }
            long count = in.readUInt64();
            if (tag >>> 3 < queries.length) {
                queries[tag >>> 3] = count;
            }
        }
    }

    public long clusterId() {
        return clusterId;
    }

    /**
     * Returns whether a migration carried this region over from the previous cluster. No store sent
     * it, so the region does not count as {@linkplain Region#reported() reported}.
     */
    public boolean carried() {
        return carried;
    }

    public long regionId() {
        return region.id();
    }

    /** Returns the Unix second at which the reported interval ended, or 0 if there is none. */
    public long intervalEnd() {
        return intervalEnd;
    }

    public boolean hasPeers() {
        return region.peerCount() > 0;
    }

    /** Returns the store that sent the heartbeat, which is the store of the region's leader. */
    public long storeId() {
        return leader.storeId();
    }

    /** Returns the replication status, or null unless the store uses DR replication. */
    public RegionReplicationStatus replicationStatus() {
        return replicationStatus;
    }

    /**
     * Parses the whole heartbeat with the generated classes, for error messages.
     *
     * @throws InvalidProtocolBufferException if a field that {@link #read} skips is invalid
     */
    public RegionHeartbeatRequest message() throws InvalidProtocolBufferException {
        return RegionHeartbeatRequest.parseFrom(message, ExtensionRegistryLite.getEmptyRegistry());
    }

    /**
     * Returns the region that the heartbeat describes.
     *
     * @param known the cached region, or null
     */
    public Region region(Region known) {
        Region.Builder reported =
                region.region(known)
                        .leader(leader.peer())
                        .term(term)
                        .flow(flow())
                        .details(details(known))
                        .reported(!carried);
        for (PeerStats down : downPeers) {
            reported.down(RegionMessages.peer(down.getPeer()), down.getDownSeconds());
        }
        for (Peer pending : pendingPeers) {
            reported.pending(RegionMessages.peer(pending));
        }
        return reported.build();
    }

    private RegionDetails details(Region known) {
        if (buckets == null && replicationStatus == null) {
            return RegionDetails.NONE;
        }
        RegionDetails details =
                new RegionDetails(
                        buckets == null ? 0 : buckets.getVersion(),
                        buckets == null ? List.of() : RegionMessages.keys(buckets.getKeysList()),
                        replicationStatus == null ? "" : replicationStatus.getState().name(),
                        replicationStatus == null ? 0 : replicationStatus.getStateId());
        return known != null && details.equals(known.details()) ? known.details() : details;
    }

    private RegionFlow flow() {
        // GC queries do not count as client load.
        long reads =
                queries[QueryStats.GET_FIELD_NUMBER]
                        + queries[QueryStats.SCAN_FIELD_NUMBER]
                        + queries[QueryStats.COPROCESSOR_FIELD_NUMBER];
        long writes =
                queries[QueryStats.PUT_FIELD_NUMBER]
                        + queries[QueryStats.DELETE_FIELD_NUMBER]
                        + queries[QueryStats.DELETERANGE_FIELD_NUMBER]
                        + queries[QueryStats.ACQUIREPESSIMISTICLOCK_FIELD_NUMBER]
                        + queries[QueryStats.COMMIT_FIELD_NUMBER]
                        + queries[QueryStats.PREWRITE_FIELD_NUMBER]
                        + queries[QueryStats.ROLLBACK_FIELD_NUMBER];
        boolean written = possible(bytesWritten, keysWritten);
        boolean read = possible(bytesRead, keysRead);
        return new RegionFlow(
                RegionFlow.mib(size),
                keys,
                written ? bytesWritten : 0,
                written ? keysWritten : 0,
                read ? bytesRead : 0,
                read ? keysRead : 0,
                reads + writes,
                cpuUsage,
                intervalEnd - intervalStart,
                writes,
                (int) RegionFlow.mib(kvSize),
                (int) RegionFlow.mib(columnarSize));
    }

    private static boolean possible(long bytes, long keys) {
        return Long.compareUnsigned(bytes, IMPOSSIBLE_FLOW) < 0
                && Long.compareUnsigned(keys, IMPOSSIBLE_FLOW) < 0;
    }
}
