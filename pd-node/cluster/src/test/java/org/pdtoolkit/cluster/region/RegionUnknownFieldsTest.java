package org.pdtoolkit.cluster.region;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;
import java.io.IOException;
import org.junit.jupiter.api.Test;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.schedule.region.RegionIndex;
import org.pdtoolkit.wire.metapb.Peer;
import org.pdtoolkit.wire.metapb.Region;
import org.pdtoolkit.wire.metapb.RegionEpoch;
import org.pdtoolkit.wire.pdpb.RegionHeartbeatRequest;

/**
 * Checks that region fields which this project does not model are preserved on disk and for
 * followers and clients.
 */
class RegionUnknownFieldsTest {
    private static final Region REGION =
            Region.newBuilder()
                    .setId(7)
                    .setStartKey(ByteString.copyFromUtf8("a"))
                    .setRegionEpoch(RegionEpoch.newBuilder().setVersion(3).setConfVer(2))
                    .addPeers(Peer.newBuilder().setId(11).setStoreId(1))
                    .setIsInFlashback(true)
                    .setUnknownFields(
                            UnknownFieldSet.newBuilder()
                                    .addField(900, number(5))
                                    .addField(901, text("newer"))
                                    .build())
                    .build();

    private static UnknownFieldSet.Field number(long value) {
        return UnknownFieldSet.Field.newBuilder().addVarint(value).build();
    }

    private static UnknownFieldSet.Field text(String value) {
        return UnknownFieldSet.Field.newBuilder()
                .addLengthDelimited(ByteString.copyFromUtf8(value))
                .build();
    }

    private static org.pdtoolkit.schedule.region.Region reported(
            Region region, org.pdtoolkit.schedule.region.Region known) throws IOException {
        RegionHeartbeatDecoder report = new RegionHeartbeatDecoder();
        report.read(
                RegionHeartbeatRequest.newBuilder()
                        .setRegion(region)
                        .setLeader(region.getPeers(0))
                        .build()
                        .toByteArray());
        return report.region(known);
    }

    @Test
    void fieldsOfNewerStoresSurvive() throws IOException {
        var region = reported(REGION, null);
        assertEquals(REGION, RegionMessages.region(region), "to clients");
        assertEquals(REGION, Region.parseFrom(RegionCodec.encode(region)), "to disk");
        var loaded = new RegionCodec().decode(Bytes.wrap(REGION.toByteArray()));
        assertEquals(REGION, RegionMessages.region(loaded), "from disk");
        var followed = RegionMessages.region(RegionMessages.region(region));
        assertEquals(REGION, RegionMessages.region(followed), "to followers");
        assertSame(region.rest(), reported(REGION, region).rest(), "kept once");
    }

    @Test
    void aChangeInUnknownFieldsUpdatesTheCache() throws IOException {
        RegionIndex index = new RegionIndex();
        var before = reported(REGION, null);
        index.put(before);
        assertFalse(index.needsUpdate(reported(REGION, before), 1));
        assertTrue(
                index.needsUpdate(
                        reported(REGION.toBuilder().clearIsInFlashback().build(), before), 1));
    }
}
