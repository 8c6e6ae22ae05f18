package org.pdtoolkit.ctl.client;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** A schemaless protobuf message whose fields are accessed by number. */
public final class ProtoMessage {
    private static final int VARINT = 0;
    private static final int FIXED64 = 1;
    private static final int BYTES = 2;
    private static final int FIXED32 = 5;
    private static final int TYPE_BITS = 3;
    private static final int SEVEN_BITS = 0x7f;
    private static final int MORE = 0x80;

    /**
     * The values by field number: varints as {@code Long}, all other wire types as {@code byte[]}.
     */
    private final Map<Integer, List<Object>> fields = new TreeMap<>();

    /** Creates an empty message. */
    public ProtoMessage() {}

    /**
     * Parses a message.
     *
     * @throws CtlException if the bytes are malformed
     */
    public ProtoMessage(byte[] bytes) {
        int[] at = {0};
        try {
            while (at[0] < bytes.length) {
                int tag = (int) varint(bytes, at);
                if (tag >>> TYPE_BITS == 0) {
                    throw new IndexOutOfBoundsException("field number 0");
                }
                Object value =
                        switch (tag & (1 << TYPE_BITS) - 1) {
                            case VARINT -> varint(bytes, at);
                            case FIXED64 -> part(bytes, at, Long.BYTES);
                            case BYTES -> part(bytes, at, (int) varint(bytes, at));
                            case FIXED32 -> part(bytes, at, Integer.BYTES);
                            default -> throw new IndexOutOfBoundsException("unknown wire type");
                        };
                add(tag >>> TYPE_BITS, value);
            }
        } catch (IndexOutOfBoundsException e) {
            throw CtlException.failed("the response is not a valid protobuf message", "", e);
        }
    }

    private static long varint(byte[] bytes, int[] at) {
        long value = 0;
        for (int shift = 0; shift < Long.SIZE; shift += 7) {
            byte b = bytes[at[0]++];
            value |= (long) (b & SEVEN_BITS) << shift;
            if (b >= 0) {
                return value;
            }
        }
        throw new IndexOutOfBoundsException("varint is too long");
    }

    private static byte[] part(byte[] bytes, int[] at, int length) {
        java.util.Objects.checkFromIndexSize(at[0], length, bytes.length);
        byte[] part = java.util.Arrays.copyOfRange(bytes, at[0], at[0] + length);
        at[0] += length;
        return part;
    }

    private ProtoMessage add(int field, Object value) {
        fields.computeIfAbsent(field, k -> new ArrayList<>()).add(value);
        return this;
    }

    /** Adds an integer or boolean field. */
    public ProtoMessage with(int field, long value) {
        return add(field, value);
    }

    /** Adds a string field. */
    public ProtoMessage with(int field, String value) {
        return add(field, value.getBytes(StandardCharsets.UTF_8));
    }

    /** Adds a bytes field. */
    public ProtoMessage with(int field, byte[] value) {
        return add(field, value);
    }

    /** Adds a nested message field. */
    public ProtoMessage with(int field, ProtoMessage value) {
        return add(field, value.bytes());
    }

    /** Returns an integer field, or 0 if it is absent. */
    public long number(int field) {
        Object value = last(field);
        return value instanceof Long number ? number : 0;
    }

    /** Returns a string field, or an empty string if it is absent. */
    public String text(int field) {
        Object value = last(field);
        return value instanceof byte[] bytes ? new String(bytes, StandardCharsets.UTF_8) : "";
    }

    /** Returns the strings of a repeated field. */
    public List<String> texts(int field) {
        List<String> texts = new ArrayList<>();
        for (Object value : fields.getOrDefault(field, List.of())) {
            if (value instanceof byte[] bytes) {
                texts.add(new String(bytes, StandardCharsets.UTF_8));
            }
        }
        return texts;
    }

    /** Returns a nested message, or an empty message if the field is absent. */
    public ProtoMessage message(int field) {
        Object value = last(field);
        return value instanceof byte[] bytes ? new ProtoMessage(bytes) : new ProtoMessage();
    }

    private Object last(int field) {
        List<Object> values = fields.get(field);
        return values == null ? null : values.getLast();
    }

    /** Returns a bytes field, or an empty array if it is absent. */
    public byte[] blob(int field) {
        return last(field) instanceof byte[] bytes ? bytes : new byte[0];
    }

    /** Returns the messages of a repeated field. */
    public List<ProtoMessage> messages(int field) {
        List<ProtoMessage> messages = new ArrayList<>();
        for (Object value : fields.getOrDefault(field, List.of())) {
            if (value instanceof byte[] bytes) {
                messages.add(new ProtoMessage(bytes));
            }
        }
        return messages;
    }

    /** Returns the values by field number: a varint as {@code Long}, others as {@code byte[]}. */
    public Map<Integer, List<Object>> fields() {
        return Collections.unmodifiableMap(fields);
    }

    /** Encodes the message. */
    public byte[] bytes() {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        fields.forEach((field, values) -> values.forEach(value -> write(out, field, value)));
        return out.toByteArray();
    }

    private static void write(ByteArrayOutputStream out, int field, Object value) {
        if (value instanceof Long number) {
            writeVarint(out, (long) field << TYPE_BITS | VARINT);
            writeVarint(out, number);
        } else if (value instanceof byte[] bytes) {
            writeVarint(out, (long) field << TYPE_BITS | BYTES);
            writeVarint(out, bytes.length);
            out.writeBytes(bytes);
        }
    }

    private static void writeVarint(ByteArrayOutputStream out, long value) {
        long left = value;
        while ((left & ~SEVEN_BITS) != 0) {
            out.write((int) (left & SEVEN_BITS) | MORE);
            left >>>= 7;
        }
        out.write((int) left);
    }
}
