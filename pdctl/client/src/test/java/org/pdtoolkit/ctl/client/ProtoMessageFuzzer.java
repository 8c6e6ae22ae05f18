package org.pdtoolkit.ctl.client;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.code_intelligence.jazzer.junit.FuzzTest;
import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnknownFieldSet;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.provider.MethodSource;

/** Compares pdctl's protobuf parser with protobuf-java. */
@Tag("long")
class ProtoMessageFuzzer {
    static Stream<byte[]> seeds() {
        return Stream.of(
                new ProtoMessage()
                        .with(1, -1)
                        .with(2, "text")
                        .with(300, new ProtoMessage().with(1, 7))
                        .bytes());
    }

    @MethodSource("seeds")
    @FuzzTest
    void fuzz(byte[] input) {
        UnknownFieldSet expected = parse(input);
        ProtoMessage message;
        try {
            message = new ProtoMessage(input);
        } catch (CtlException refused) {
            if ("varint is too long".equals(refused.getCause().getMessage())) {
                return; // Go refuses these too, but protobuf-java may stop after ten bytes.
            }
            // PD's and etcd's messages have no groups.
            assertTrue(
                    expected == null
                            || expected.asMap().values().stream()
                                    .anyMatch(field -> !field.getGroupList().isEmpty()));
            return;
        }
        assertNotNull(expected, "accepted a message that protobuf refuses");
        assertEquals(expected.asMap().keySet(), message.fields().keySet());
        expected.asMap()
                .forEach((number, field) -> assertField(field, message.fields().get(number)));
        assertArrayEquals(message.bytes(), new ProtoMessage(message.bytes()).bytes());
    }

    private static void assertField(UnknownFieldSet.Field expected, List<Object> values) {
        assertEquals(
                expected.getVarintList(), values.stream().filter(Long.class::isInstance).toList());
        List<ByteString> strings =
                values.stream()
                        .filter(byte[].class::isInstance)
                        .map(value -> ByteString.copyFrom((byte[]) value))
                        .toList();
        int fixed = expected.getFixed32List().size() + expected.getFixed64List().size();
        if (fixed == 0) {
            assertEquals(expected.getLengthDelimitedList(), strings);
        }
        assertEquals(expected.getLengthDelimitedList().size() + fixed, strings.size());
    }

    private static UnknownFieldSet parse(byte[] input) {
        try {
            return UnknownFieldSet.parseFrom(input);
        } catch (InvalidProtocolBufferException e) {
            return null;
        }
    }
}
