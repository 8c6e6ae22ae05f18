package org.pdtoolkit.tools.sql;

import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.schedule.region.EncodedKey;
import org.pdtoolkit.schedule.region.TableKey;

/** Converts stored numbers, keys and values into column values that people can read. */
final class Columns {
    /** The length of {@code _r} or {@code _i} and the id that follows in a table key. */
    private static final int TAGGED_ID = 2 + Long.BYTES;

    private Columns() {}

    static BigDecimal unsigned(long value) {
        return value >= 0
                ? BigDecimal.valueOf(value)
                : new BigDecimal(Long.toUnsignedString(value));
    }

    /** Returns UTF-8 text as a string, or null if the bytes are not text. */
    static String text(Bytes bytes) {
        try {
            String text =
                    StandardCharsets.UTF_8
                            .newDecoder()
                            .decode(ByteBuffer.wrap(bytes.toArray()))
                            .toString();
            for (int i = 0; i < text.length(); i++) {
                char c = text.charAt(i);
                if (Character.isISOControl(c) && c != '\n' && c != '\r' && c != '\t') {
                    return null;
                }
            }
            return text;
        } catch (CharacterCodingException e) {
            return null;
        }
    }

    /**
     * Returns a key as it is if that is printable, and otherwise with {@code \xNN} escapes.
     * Different keys give different strings, because only the escaped form has a backslash.
     */
    static String key(Bytes key) {
        String text = text(key);
        return text == null || text.chars().anyMatch(c -> c == '\\' || c < ' ')
                ? key.toString()
                : text;
    }

    /**
     * Returns a region boundary without its memcomparable encoding. A key of TiDB reads as in
     * {@code t45_r100} or {@code t45_i2}, after {@code x7_} in keyspace 7.
     */
    static String boundary(Bytes encoded) {
        Bytes raw;
        try {
            raw = EncodedKey.decode(encoded);
        } catch (IllegalArgumentException rawKv) {
            return key(encoded);
        }
        TableKey table = TableKey.of(encoded);
        if (table == null) {
            return key(raw);
        }
        Long keyspace = keyspace(table);
        StringBuilder text = new StringBuilder(keyspace == null ? "" : "x" + keyspace + "_");
        text.append('t').append(table.table());
        byte[] bytes = raw.toArray();
        int at = table.keyspace().size() + 1 + Long.BYTES;
        boolean integerRow =
                bytes.length == at + TAGGED_ID && bytes[at] == '_' && bytes[at + 1] == 'r';
        if (integerRow || table.index() != null) {
            text.append('_').append((char) bytes[at + 1]);
            text.append(Bytes.copyOf(bytes, at + 2, at + TAGGED_ID).toLong() ^ Long.MIN_VALUE);
            at += TAGGED_ID;
            text.append(at < bytes.length ? "_" : "");
        }
        return text.append(Bytes.copyOf(bytes, at, bytes.length)).toString();
    }

    /** Returns the id of the table's keyspace, or null if it has none. */
    static Long keyspace(TableKey table) {
        Bytes prefix = table.keyspace();
        if (prefix.isEmpty()) {
            return null;
        }
        long id = 0;
        for (int i = 1; i < prefix.size(); i++) {
            id = (id << Byte.SIZE) | Byte.toUnsignedInt(prefix.at(i));
        }
        return id;
    }
}
