package org.pdtoolkit.cluster.region;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.InvalidProtocolBufferException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.schedule.region.Epoch;
import org.pdtoolkit.schedule.region.KeySpan;
import org.pdtoolkit.schedule.region.Peer;
import org.pdtoolkit.schedule.region.PeerRole;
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

/** Compares the hand-written responses with those of the generated protobuf classes. */
class RegionResponsesTest {
    private static final int CASES = 300;
    private static final ResponseHeader HEADER =
            ResponseHeader.newBuilder().setClusterId(-7).build();

    private final SplittableRandom random = new SplittableRandom(1);

    /** Returns a number with a random length from 0 to 64 bits. */
    private long number() {
        int bits = random.nextInt(65);
        return bits == 0 ? 0 : random.nextLong() >>> (64 - bits);
    }

    /** Returns a key whose length takes one, two or three bytes to encode. */
    private Bytes key() {
        byte[] key =
                new byte[random.nextInt(random.nextInt(30) == 0 ? 20_000 : 1 << random.nextInt(9))];
        random.nextBytes(key);
        return Bytes.wrap(key);
    }

    private Region region() {
        List<Peer> peers = new ArrayList<>();
        for (int i = random.nextInt(6); i > 0; i--) {
            PeerRole role = PeerRole.values()[random.nextInt(PeerRole.values().length)];
            peers.add(new Peer(number(), number(), role, random.nextInt(5) == 0));
        }
        Region.Builder region =
                Region.builder(number())
                        .span(new KeySpan(key(), key()))
                        .epoch(new Epoch(number(), number()))
                        .peers(peers);
        for (Peer peer : peers) {
            switch (random.nextInt(6)) {
                case 0 -> region.down(peer, number());
                case 1 -> region.pending(peer);
                case 2, 3 -> region.leader(peer);
                default -> {}
            }
        }
        if (random.nextBoolean()) {
            region.details(new RegionDetails(number(), List.of(Bytes.EMPTY, key(), key()), "", 0));
        }
        if (random.nextInt(4) == 0) {
            org.pdtoolkit.wire.metapb.Region flashback =
                    org.pdtoolkit.wire.metapb.Region.newBuilder().setIsInFlashback(true).build();
            region.rest(Bytes.wrap(flashback.toByteArray()));
        }
        return region.build();
    }

    private List<Region> regions() {
        List<Region> regions = new ArrayList<>();
        for (int i = random.nextInt(6); i > 0; i--) {
            regions.add(region());
        }
        return regions;
    }

    private static RegionResponse expected(Region region, boolean buckets) {
        RegionResponse.Builder message =
                RegionResponse.newBuilder().setRegion(RegionMessages.region(region));
        if (region.leader() != null) {
            message.setLeader(RegionMessages.peer(region.leader()));
        }
        for (Region.DownPeer down : region.downPeers()) {
            message.addDownPeers(
                    PeerStats.newBuilder()
                            .setPeer(RegionMessages.peer(down.peer()))
                            .setDownSeconds(down.seconds()));
        }
        region.pendingPeers().forEach(peer -> message.addPendingPeers(RegionMessages.peer(peer)));
        RegionDetails details = region.details();
        if (buckets && !details.buckets().isEmpty()) {
            message.setBuckets(
                    Buckets.newBuilder()
                            .setRegionId(region.id())
                            .setVersion(details.bucketVersion())
                            .addAllKeys(
                                    details.buckets().stream()
                                            .map(RegionMessages::bytes)
                                            .toList()));
        }
        return message.build();
    }

    /** In a scan, the leader is always present. */
    private static org.pdtoolkit.wire.pdpb.Region scanned(Region region, boolean buckets) {
        RegionResponse parts = expected(region, buckets);
        org.pdtoolkit.wire.pdpb.Region.Builder message =
                org.pdtoolkit.wire.pdpb.Region.newBuilder()
                        .setRegion(parts.getRegion())
                        .setLeader(parts.getLeader())
                        .addAllDownPeers(parts.getDownPeersList())
                        .addAllPendingPeers(parts.getPendingPeersList());
        return (parts.hasBuckets() ? message.setBuckets(parts.getBuckets()) : message).build();
    }

    @Test
    void oneRegion() throws InvalidProtocolBufferException {
        GetRegionResponse empty = GetRegionResponse.newBuilder().setHeader(HEADER).build();
        assertEquals(
                empty, GetRegionResponse.parseFrom(RegionResponses.single(HEADER, null, true)));
        assertEquals(empty, GetRegionResponse.parseFrom(RegionResponses.headerOnly(HEADER)));
        for (int i = 0; i < CASES; i++) {
            Region region = region();
            boolean buckets = random.nextBoolean();
            RegionResponse parts = expected(region, buckets);
            GetRegionResponse.Builder expected =
                    empty.toBuilder()
                            .setRegion(parts.getRegion())
                            .addAllDownPeers(parts.getDownPeersList())
                            .addAllPendingPeers(parts.getPendingPeersList());
            if (parts.hasLeader()) {
                expected.setLeader(parts.getLeader());
            }
            if (parts.hasBuckets()) {
                expected.setBuckets(parts.getBuckets());
            }
            assertEquals(
                    expected.build(),
                    GetRegionResponse.parseFrom(RegionResponses.single(HEADER, region, buckets)));
        }
    }

    @Test
    void scans() throws InvalidProtocolBufferException {
        for (int i = 0; i < CASES; i++) {
            List<Region> regions = regions();
            boolean buckets = random.nextBoolean();
            ScanRegionsResponse.Builder scan = ScanRegionsResponse.newBuilder().setHeader(HEADER);
            BatchScanRegionsResponse.Builder batch =
                    BatchScanRegionsResponse.newBuilder().setHeader(HEADER);
            for (Region region : regions) {
                org.pdtoolkit.wire.pdpb.Region plain = scanned(region, false);
                scan.addRegions(plain)
                        .addRegionMetas(plain.getRegion())
                        .addLeaders(plain.getLeader());
                batch.addRegions(scanned(region, buckets));
            }
            assertEquals(
                    scan.build(),
                    ScanRegionsResponse.parseFrom(RegionResponses.scan(HEADER, regions)));
            assertEquals(
                    batch.build(),
                    BatchScanRegionsResponse.parseFrom(
                            RegionResponses.batchScan(HEADER, regions, buckets)));
        }
    }

    @Test
    void queries() throws InvalidProtocolBufferException {
        for (int i = 0; i < CASES; i++) {
            boolean buckets = random.nextBoolean();
            long[] byKey = random.longs(random.nextInt(40)).map(unused -> number()).toArray();
            long[] byPreviousKey =
                    random.longs(random.nextInt(3)).map(unused -> number()).toArray();
            Map<Long, Region> found = new LinkedHashMap<>();
            found.put(number(), null);
            regions().forEach(region -> found.put(region.id(), region));
            QueryRegionResponse.Builder expected =
                    QueryRegionResponse.newBuilder().setHeader(HEADER);
            for (long id : byKey) {
                expected.addKeyIdMap(id);
            }
            for (long id : byPreviousKey) {
                expected.addPrevKeyIdMap(id);
            }
            found.forEach((id, region) ->
                    expected.putRegionsById(
                            id,
                            region == null
                                    ? RegionResponse.getDefaultInstance()
                                    : expected(region, buckets)));
            byte[] encoded = RegionResponses.query(HEADER, byKey, byPreviousKey, found, buckets);
            assertEquals(expected.build(), QueryRegionResponse.parseFrom(encoded));
        }
    }
}
