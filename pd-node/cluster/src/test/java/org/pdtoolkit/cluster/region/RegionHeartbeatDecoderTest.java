package org.pdtoolkit.cluster.region;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnknownFieldSet;
import java.lang.reflect.Field;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.region.RegionDetails;
import org.pdtoolkit.schedule.region.RegionFlow;
import org.pdtoolkit.wire.metapb.Peer;
import org.pdtoolkit.wire.metapb.PeerRole;
import org.pdtoolkit.wire.metapb.RegionEpoch;
import org.pdtoolkit.wire.pdpb.PeerStats;
import org.pdtoolkit.wire.pdpb.QueryStats;
import org.pdtoolkit.wire.pdpb.RegionHeartbeatRequest;
import org.pdtoolkit.wire.pdpb.RequestHeader;
import org.pdtoolkit.wire.pdpb.TimeInterval;
import org.pdtoolkit.wire.replication_modepb.RegionReplicationStatus;

/** Compares the hand-written heartbeat decoder with the generated protobuf classes. */
class RegionHeartbeatDecoderTest {
    private static final UnknownFieldSet NEWER =
            UnknownFieldSet.newBuilder()
                    .addField(300, UnknownFieldSet.Field.newBuilder().addVarint(7).build())
                    .addField(
                            301,
                            UnknownFieldSet.Field.newBuilder()
                                    .addLengthDelimited(ByteString.copyFromUtf8("new"))
                                    .addFixed64(1)
                                    .build())
                    .build();

    private final SplittableRandom chance = new SplittableRandom(1);
    private final RegionHeartbeatDecoder report = new RegionHeartbeatDecoder();

    /** Returns a random number whose bit length is also random, from 0 to 64 bits. */
    private long number() {
        int bits = chance.nextInt(66);
        return bits == 0 ? 0 : chance.nextLong() >>> Math.min(63, 65 - bits);
    }

    private ByteString key() {
        byte[] key = new byte[chance.nextInt(40)];
        chance.nextBytes(key);
        return ByteString.copyFrom(key);
    }

    private Peer peer(int id) {
        return Peer.newBuilder()
                .setId(id)
                .setStoreId(1 + chance.nextInt(9))
                .setRole(PeerRole.forNumber(chance.nextInt(4)))
                .setIsWitness(chance.nextInt(5) == 0)
                .setUnknownFields(
                        chance.nextInt(5) == 0 ? NEWER : UnknownFieldSet.getDefaultInstance())
                .build();
    }

    RegionHeartbeatRequest any() {
        RegionHeartbeatRequest.Builder any =
                RegionHeartbeatRequest.newBuilder()
                        .setHeader(RequestHeader.newBuilder().setClusterId(number()).setSenderId(9))
                        .setTerm(number())
                        .setBytesWritten(number())
                        .setKeysWritten(number())
                        .setBytesRead(number())
                        .setKeysRead(number())
                        .setApproximateSize(number())
                        .setApproximateKeys(number())
                        .setApproximateKvSize(number())
                        .setApproximateColumnarKvSize(number())
                        .setCpuUsage(number());
        any.getRegionBuilder()
                .setId(number())
                .setStartKey(key())
                .setEndKey(key())
                .setIsInFlashback(true)
                .setRegionEpoch(RegionEpoch.newBuilder().setVersion(number()).setConfVer(number()));
        int peers = chance.nextInt(8);
        for (int i = 0; i < peers; i++) {
            any.getRegionBuilder().addPeers(peer(i + 1));
        }
        if (peers > 0) {
            any.setLeader(any.getRegion().getPeers(chance.nextInt(peers)));
        }
        if (chance.nextBoolean()) {
            any.setInterval(
                    TimeInterval.newBuilder()
                            .setStartTimestamp(number())
                            .setEndTimestamp(number()));
            QueryStats.Builder queries = any.getQueryStatsBuilder();
            QueryStats.getDescriptor()
                    .getFields()
                    .forEach(field -> queries.setField(field, (long) chance.nextInt(1_000)));
        }
        if (chance.nextInt(4) == 0) {
            any.addDownPeers(PeerStats.newBuilder().setPeer(peer(2)).setDownSeconds(number()))
                    .addPendingPeers(peer(3))
                    .setReplicationStatus(RegionReplicationStatus.newBuilder().setStateId(5))
                    .setUnknownFields(NEWER);
        }
        return any.build();
    }

    /** Builds the expected region with the generated classes. */
    private static Region expected(RegionHeartbeatRequest message) {
        QueryStats queries = message.getQueryStats();
        long reads = queries.getGet() + queries.getScan() + queries.getCoprocessor();
        long writes =
                queries.getPut()
                        + queries.getDelete()
                        + queries.getDeleteRange()
                        + queries.getAcquirePessimisticLock()
                        + queries.getCommit()
                        + queries.getPrewrite()
                        + queries.getRollback();
        boolean written = (message.getBytesWritten() | message.getKeysWritten()) >>> 50 == 0;
        boolean read = (message.getBytesRead() | message.getKeysRead()) >>> 50 == 0;
        Region.Builder region =
                RegionMessages.region(message.getRegion()).toBuilder()
                        .leader(RegionMessages.peer(message.getLeader()))
                        .term(message.getTerm())
                        .reported(!message.getHeader().getCallerComponent().equals("pdctl-migrate"))
                        .flow(
                                new RegionFlow(
                                        RegionFlow.mib(message.getApproximateSize()),
                                        message.getApproximateKeys(),
                                        written ? message.getBytesWritten() : 0,
                                        written ? message.getKeysWritten() : 0,
                                        read ? message.getBytesRead() : 0,
                                        read ? message.getKeysRead() : 0,
                                        reads + writes,
                                        message.getCpuUsage(),
                                        message.getInterval().getEndTimestamp()
                                                - message.getInterval().getStartTimestamp(),
                                        writes,
                                        (int) RegionFlow.mib(message.getApproximateKvSize()),
                                        (int)
                                                RegionFlow.mib(
                                                        message.getApproximateColumnarKvSize())));
        message.getDownPeersList()
                .forEach(down ->
                        region.down(RegionMessages.peer(down.getPeer()), down.getDownSeconds()));
        message.getPendingPeersList()
                .forEach(pending -> region.pending(RegionMessages.peer(pending)));
        return region.build();
    }

    static String text(Region region) {
        return Arrays.asList(
                        RegionMessages.region(region),
                        region.leader(),
                        region.downPeers(),
                        region.pendingPeers())
                + " term "
                + region.term()
                + " "
                + region.flow()
                + region.reported();
    }

    /** Checks the last heartbeat that the decoder has read. */
    static void assertDecoded(RegionHeartbeatRequest message, RegionHeartbeatDecoder decoder) {
        assertEquals(message.getHeader().getClusterId(), decoder.clusterId());
        assertEquals(message.getLeader().getStoreId(), decoder.storeId());
        assertEquals(
                message.hasReplicationStatus() ? message.getReplicationStatus() : null,
                decoder.replicationStatus());
        Region region = decoder.region(null);
        assertEquals(text(expected(message)), text(region));
        assertEquals(
                new RegionDetails(
                        message.getBucketMeta().getVersion(),
                        RegionMessages.keys(message.getBucketMeta().getKeysList()),
                        message.hasReplicationStatus()
                                ? message.getReplicationStatus().getState().name()
                                : "",
                        message.getReplicationStatus().getStateId()),
                region.details());
    }

    @Test
    void decodesLikeTheGeneratedClasses() throws Exception {
        RegionCodec stored = new RegionCodec();
        Region known = null;
        for (int i = 0; i < 5_000; i++) {
            RegionHeartbeatRequest message = any();
            report.read(message.toByteArray());
            assertEquals(message.getHeader().getClusterId(), report.clusterId());
            assertEquals(message.getRegion().getId(), report.regionId());
            assertEquals(message.getLeader().getStoreId(), report.storeId());
            assertEquals(message.getRegion().getPeersCount() > 0, report.hasPeers());
            assertEquals(message, report.message());
            if (message.hasReplicationStatus()) {
                assertEquals(message.getReplicationStatus(), report.replicationStatus());
            } else {
                assertNull(report.replicationStatus());
            }
            Region region = report.region(known);
            assertEquals(text(expected(message)), text(region));
            byte[] encoded = RegionCodec.encode(region);
            assertArrayEquals(RegionMessages.region(region).toByteArray(), encoded);
            assertEquals(
                    RegionMessages.region(region),
                    RegionMessages.region(stored.decode(Bytes.wrap(encoded))));
            known = region;
        }
    }

    @Test
    void reusesUnchangedPartsOfTheCachedRegion() throws Exception {
        RegionHeartbeatRequest message = any();
        while (message.getRegion().getPeersCount() < 3) {
            message = any();
        }
        report.read(message.toByteArray());
        Region known = report.region(null);
        report.read(message.toBuilder().setBytesWritten(1).build().toByteArray());
        Region next = report.region(known);
        assertSame(known.startKey(), next.startKey());
        assertSame(known.endKey(), next.endKey());
        // The list is only a view of this field.
        Field peers = Region.class.getDeclaredField("peers");
        peers.setAccessible(true);
        assertSame(peers.get(known), peers.get(next));
        assertEquals(known.leader(), next.leader());
    }

    /**
     * The decoder rejects the bytes that the generated classes reject, and throws no other
     * exception.
     */
    @Test
    void damagedReportsAreRefused() throws Exception {
        int refused = 0;
        for (int i = 0; i < 5_000; i++) {
            byte[] damaged = any().toByteArray();
            damaged[chance.nextInt(damaged.length)] = (byte) chance.nextInt();
            try {
                report.read(damaged);
                report.region(null);
            } catch (InvalidProtocolBufferException e) {
                refused++;
                assertThrows(
                        InvalidProtocolBufferException.class,
                        () -> RegionHeartbeatRequest.parseFrom(damaged));
            }
        }
        assertEquals(true, refused > 100, refused + " were refused");
    }

    @Test
    void onlyARegionFromAMigrationIsNotReported() throws InvalidProtocolBufferException {
        for (String component : List.of("pdctl-migrate", "", "raftstore")) {
            RegionHeartbeatRequest.Builder heartbeat = any().toBuilder();
            heartbeat.getHeaderBuilder().setCallerComponent(component);
            report.read(heartbeat.build().toByteArray());
            assertEquals(!component.equals("pdctl-migrate"), report.region(null).reported());
        }
    }

    /** A repeated field overwrites a number, extends a list, and is merged into a message. */
    @Test
    void concatenatedHeartbeatsAreMerged() throws InvalidProtocolBufferException {
        for (int i = 0; i < 200; i++) {
            RegionHeartbeatRequest.Builder first = any().toBuilder();
            first.getBucketMetaBuilder().setVersion(3).addKeys(key());
            first.getReplicationStatusBuilder().setStateValue(1);
            RegionHeartbeatRequest.Builder second = any().toBuilder();
            second.getBucketMetaBuilder().addKeys(key());
            byte[] both =
                    first.build()
                            .toByteString()
                            .concat(second.build().toByteString())
                            .toByteArray();
            report.read(both);
            assertDecoded(RegionHeartbeatRequest.parseFrom(both), report);
        }
    }

    /** At the top level, and in the header, region, epoch, leader, interval and query counters. */
    @ParameterizedTest
    @ValueSource(strings = {"0c", "0a010c", "12010c", "120322010c", "1a010c", "62010c", "8201010c"})
    void theEndOfAGroupThatNeverBeganIsRefused(String hex) {
        byte[] heartbeat = HexFormat.of().parseHex(hex);
        assertThrows(
                InvalidProtocolBufferException.class,
                () -> RegionHeartbeatRequest.parseFrom(heartbeat));
        assertThrows(InvalidProtocolBufferException.class, () -> report.read(heartbeat));
    }
}
