package org.pdtoolkit.net.port;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.WireFormat;
import java.io.IOException;
import java.io.InputStream;

/**
 * Counts the values (objects, list elements and scalars) that parsing a request would create, in
 * linear time and constant memory. Counting stops at malformed input, because the real parser fails
 * there too.
 */
final class ValueCounter {
    /**
     * Uses Jackson's default depth and length limits. They are at least as high as those of the
     * server's real parsers, so counting never stops earlier than parsing would.
     */
    private static final JsonFactory JSON =
            JsonFactory.builder().disable(JsonFactory.Feature.INTERN_FIELD_NAMES).build();

    /**
     * Maximum nesting depth to count. Higher than the limit of every protobuf parser in the server.
     */
    private static final int MESSAGE_DEPTH_MAX = 1_000;

    /**
     * The number of values charged for an unknown field, for which protobuf allocates a map entry
     * and five lists.
     */
    private static final int UNKNOWN_FIELD_VALUES = 5;

    private long values;

    private ValueCounter() {}

    /** Counts the objects, arrays and scalars of one or more JSON documents. */
    static long json(InputStream body) {
        long values = 0;
        try (JsonParser json = JSON.createParser(body)) {
            for (JsonToken token = json.nextToken(); token != null; token = json.nextToken()) {
                values += token.isScalarValue() || token.isStructStart() ? 1 : 0;
            }
            return values;
        } catch (IOException malformed) {
            return values;
        }
    }

    /** Counts the messages, strings, list elements and unknown fields of a protobuf message. */
    static long protobuf(CodedInputStream message, Descriptor type) {
        ValueCounter counter = new ValueCounter();
        try {
            counter.fields(message, type, 0);
            return counter.values;
        } catch (IOException malformed) {
            return counter.values;
        }
    }

    /** Counts the fields of one message. {@code type} is null inside an unknown group. */
    private void fields(CodedInputStream in, Descriptor type, int depth) throws IOException {
        if (depth > MESSAGE_DEPTH_MAX) {
            throw new IOException("the protobuf message is nested too deeply");
        }
        for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
            int wireType = WireFormat.getTagWireType(tag);
            FieldDescriptor field =
                    type == null ? null : type.findFieldByNumber(WireFormat.getTagFieldNumber(tag));
            boolean delimited = wireType == WireFormat.WIRETYPE_LENGTH_DELIMITED;
            if (wireType == WireFormat.WIRETYPE_END_GROUP) {
                return;
            } else if (wireType == WireFormat.WIRETYPE_START_GROUP) {
                values += UNKNOWN_FIELD_VALUES;
                fields(in, null, depth + 1);
            } else if (field != null && delimited && field.isPackable()) {
                packed(in, field);
            } else if (field == null || field.getLiteType().getWireType() != wireType) {
                values += UNKNOWN_FIELD_VALUES;
                in.skipField(tag);
            } else if (field.getJavaType() == FieldDescriptor.JavaType.MESSAGE) {
                values++;
                int outer = in.pushLimit(in.readRawVarint32());
                fields(in, field.getMessageType(), depth + 1);
                in.popLimit(outer);
            } else {
                values += delimited || field.isRepeated() ? 1 : 0;
                in.skipField(tag);
            }
        }
    }

    private void packed(CodedInputStream in, FieldDescriptor field) throws IOException {
        int elementTag = field.getNumber() << 3 | field.getLiteType().getWireType();
        int outer = in.pushLimit(in.readRawVarint32());
        while (in.getBytesUntilLimit() > 0) {
            values++;
            in.skipField(elementTag);
        }
        in.popLimit(outer);
    }
}
