package org.pdtoolkit.cluster.region;

import com.google.protobuf.CodedOutputStream;
import java.util.List;
import java.util.Map;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.schedule.region.Peer;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.region.RegionDetails;
import org.pdtoolkit.wire.metapb.Buckets;
import org.pdtoolkit.wire.pdpb.BatchScanRegionsResponse;
import org.pdtoolkit.wire.pdpb.GetRegionResponse;
import org.pdtoolkit.wire.pdpb.PeerStats;
import org.pdtoolkit.wire.pdpb.QueryRegionResponse;
import org.pdtoolkit.wire.pdpb.RegionResponse;
import org.pdtoolkit.wire.pdpb.ResponseHeader;
import org.pdtoolkit.wire.pdpb.ScanRegionsResponse;

/**
 * Encodes the responses of region lookups without generated protobuf objects, which would cost
 * several times as much as the lookups.
 */
public final class RegionResponses {
    /** The encoded size of a region with three peers and TiDB's keys, rounded up. */
    private static final int REGION_BYTES = 160;

    /** The usual encoded size of a region's id, epoch, leader, tags and lengths. */
    private static final int FIXED_BYTES = 36;

    /** The usual encoded size of a peer without its id. */
    private static final int PEER_BYTES = 6;

    private static final int HEADER_BYTES = 32;

    private static final int HEADER_FIELD = GetRegionResponse.HEADER_FIELD_NUMBER;
    private static final int MAP_KEY_FIELD = 1;
    private static final int MAP_VALUE_FIELD = 2;

    /** The numbers of the fields that describe a region, which differ between messages. */
    private record Fields(int region, int leader, int down, int pending, int buckets) {}

    private static final Fields SINGLE =
            new Fields(
                    GetRegionResponse.REGION_FIELD_NUMBER,
                    GetRegionResponse.LEADER_FIELD_NUMBER,
                    GetRegionResponse.DOWN_PEERS_FIELD_NUMBER,
                    GetRegionResponse.PENDING_PEERS_FIELD_NUMBER,
                    GetRegionResponse.BUCKETS_FIELD_NUMBER);

    /** The fields of {@code pdpb.RegionResponse}, and also of {@code pdpb.Region}. */
    private static final Fields NESTED =
            new Fields(
                    RegionResponse.REGION_FIELD_NUMBER,
                    RegionResponse.LEADER_FIELD_NUMBER,
                    RegionResponse.DOWN_PEERS_FIELD_NUMBER,
                    RegionResponse.PENDING_PEERS_FIELD_NUMBER,
                    RegionResponse.BUCKETS_FIELD_NUMBER);

    private RegionResponses() {}

    /** Returns a response of any of these types that has only a header. */
    public static byte[] headerOnly(ResponseHeader header) {
        return begin(header, 0).toArray();
    }

    /** Returns a {@code GetRegionResponse}; it has only a header if the region is null. */
    public static byte[] single(ResponseHeader header, Region region, boolean buckets) {
        ProtoWriter out = begin(header, REGION_BYTES);
        if (region != null) {
            describe(out, SINGLE, region, buckets);
        }
        return out.toArray();
    }

    /** Returns a {@code ScanRegionsResponse}. An unknown leader is an empty peer. */
    public static byte[] scan(ResponseHeader header, List<Region> regions) {
        ProtoWriter out = begin(header, 2 * expectedSize(regions));
        for (Region region : regions) {
            // Old clients read only region_metas and leaders.
            int meta = out.size();
            metadata(out, ScanRegionsResponse.REGION_METAS_FIELD_NUMBER, region);
            int leader = out.size();
            PeerCodec.write(out, ScanRegionsResponse.LEADERS_FIELD_NUMBER, region.leader());
            int end = out.size();
            int start = out.begin(ScanRegionsResponse.REGIONS_FIELD_NUMBER);
            out.repeat(NESTED.region(), meta, leader);
            out.repeat(NESTED.leader(), leader, end);
            unhealthyPeers(out, NESTED, region);
            out.end(start);
        }
        return out.toArray();
    }

    /** Returns a {@code BatchScanRegionsResponse}. An unknown leader is an empty peer. */
    public static byte[] batchScan(ResponseHeader header, List<Region> regions, boolean buckets) {
        ProtoWriter out = begin(header, expectedSize(regions));
        for (Region region : regions) {
            int start = out.begin(BatchScanRegionsResponse.REGIONS_FIELD_NUMBER);
            describe(out, NESTED, region, buckets);
            if (!region.hasLeader()) {
                PeerCodec.write(out, NESTED.leader(), null);
            }
            out.end(start);
        }
        return out.toArray();
    }

    /**
     * Returns a {@code QueryRegionResponse}.
     *
     * @param byKey the region id for each requested key, or 0
     * @param byPreviousKey the same for the requests of previous regions
     * @param regions the regions by id; null stands for a requested id that has no region
     */
    public static byte[] query(
            ResponseHeader header,
            long[] byKey,
            long[] byPreviousKey,
            Map<Long, Region> regions,
            boolean buckets) {
        ProtoWriter out = begin(header, (long) REGION_BYTES * regions.size());
        packed(out, QueryRegionResponse.KEY_ID_MAP_FIELD_NUMBER, byKey);
        packed(out, QueryRegionResponse.PREV_KEY_ID_MAP_FIELD_NUMBER, byPreviousKey);
        regions.forEach((id, region) -> {
            int entry = out.begin(QueryRegionResponse.REGIONS_BY_ID_FIELD_NUMBER);
            out.number(MAP_KEY_FIELD, id);
            int value = out.begin(MAP_VALUE_FIELD);
            if (region != null) {
                describe(out, NESTED, region, buckets);
            }
            out.end(value);
            out.end(entry);
        });
        return out.toArray();
    }

    /**
     * Estimates the encoded size of regions. These short loops also load them into the CPU cache
     * with overlapping misses, for which the encoder would wait one by one.
     */
    public static long expectedSize(List<Region> regions) {
        long size = 0;
        for (Region region : regions) {
            size += FIXED_BYTES + region.startKey().size() + region.endKey().size();
        }
        for (Region region : regions) {
            for (int i = 0; i < region.peerCount(); i++) {
                size += PEER_BYTES + CodedOutputStream.computeUInt64SizeNoTag(region.peerId(i));
            }
        }
        return size;
    }

    private static ProtoWriter begin(ResponseHeader header, long expectedSize) {
        ProtoWriter out = new ProtoWriter(Math.toIntExact(HEADER_BYTES + expectedSize));
        out.bytes(HEADER_FIELD, Bytes.wrap(header.toByteArray()));
        return out;
    }

    private static void packed(ProtoWriter out, int field, long[] values) {
        if (values.length > 0) {
            int start = out.begin(field);
            for (long value : values) {
                out.element(value);
            }
            out.end(start);
        }
    }

    private static void describe(ProtoWriter out, Fields fields, Region region, boolean buckets) {
        metadata(out, fields.region(), region);
        if (region.hasLeader()) {
            PeerCodec.write(out, fields.leader(), region.leader());
        }
        unhealthyPeers(out, fields, region);
        RegionDetails details = region.details();
        if (buckets && !details.buckets().isEmpty()) {
            int start = out.begin(fields.buckets());
            out.number(Buckets.REGION_ID_FIELD_NUMBER, region.id());
            out.number(Buckets.VERSION_FIELD_NUMBER, details.bucketVersion());
            details.buckets().forEach(key -> out.bytes(Buckets.KEYS_FIELD_NUMBER, key));
            out.end(start);
        }
    }

    private static void metadata(ProtoWriter out, int field, Region region) {
        int start = out.begin(field);
        RegionCodec.write(out, region);
        out.end(start);
    }

    private static void unhealthyPeers(ProtoWriter out, Fields fields, Region region) {
        if (region.healthy()) {
            return;
        }
        for (Region.DownPeer down : region.downPeers()) {
            int start = out.begin(fields.down());
            PeerCodec.write(out, PeerStats.PEER_FIELD_NUMBER, down.peer());
            out.number(PeerStats.DOWN_SECONDS_FIELD_NUMBER, down.seconds());
            out.end(start);
        }
        for (Peer peer : region.pendingPeers()) {
            PeerCodec.write(out, fields.pending(), peer);
        }
    }
}
