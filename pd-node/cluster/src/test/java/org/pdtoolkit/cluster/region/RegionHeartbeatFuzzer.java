package org.pdtoolkit.cluster.region;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.code_intelligence.jazzer.junit.FuzzTest;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnknownFieldSet;
import java.io.IOException;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.provider.MethodSource;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.wire.pdpb.RegionHeartbeatRequest;

/** Compares the heartbeat decoder with the generated protobuf classes. */
@Tag("long")
class RegionHeartbeatFuzzer {
    private static final RegionHeartbeatDecoder DECODER = new RegionHeartbeatDecoder();

    static Stream<byte[]> seeds() {
        return Stream.generate(new RegionHeartbeatDecoderTest()::any)
                .limit(20)
                .map(RegionHeartbeatRequest::toByteArray);
    }

    @MethodSource("seeds")
    @FuzzTest
    void fuzz(byte[] input) throws IOException {
        RegionHeartbeatRequest message = parse(input);
        try {
            DECODER.read(input);
        } catch (InvalidProtocolBufferException e) {
            assertTrue(
                    message == null
                            || e.getMessage().contains("peers in a region")
                            || (e.getMessage().contains("malformed varint")
                                    && hasOverlongVarint(input)),
                    e::toString);
            return;
        }
        // The decoder skips the content of some fields, but the message itself must be well-formed.
        UnknownFieldSet.parseFrom(input);
        Region region = DECODER.region(null);
        String text = RegionHeartbeatDecoderTest.text(region);
        assertEquals(text, RegionHeartbeatDecoderTest.text(DECODER.region(region)));
        Region stored = new RegionCodec().decode(Bytes.wrap(RegionCodec.encode(region)));
        assertEquals(RegionMessages.region(region), RegionMessages.region(stored));
        if (message != null) {
            RegionHeartbeatDecoderTest.assertDecoded(message, DECODER);
        }
    }

    /**
     * Returns whether ten bytes in a row have the continuation bit. The wire format forbids such a
     * varint, but the generated classes accept some.
     */
    private static boolean hasOverlongVarint(byte[] input) {
        int run = 0;
        for (int i = 0; i < input.length && run < 10; i++) {
            run = input[i] < 0 ? run + 1 : 0;
        }
        return run == 10;
    }

    private static RegionHeartbeatRequest parse(byte[] input) {
        try {
            return RegionHeartbeatRequest.parseFrom(input);
        } catch (InvalidProtocolBufferException e) {
            return null;
        }
    }
}
