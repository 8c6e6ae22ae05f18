package org.pdtoolkit.tools.simulator;

import com.google.protobuf.ByteString;
import java.nio.ByteBuffer;
import java.util.Locale;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.schedule.region.EncodedKey;

/**
 * Generates region keys by numbering the key space. A key in another format is treated as the start
 * or end of the key space, so that regions created by other tools can still be split.
 */
enum KeyFormat {
    /** Readable keys: {@code k} followed by twelve digits. */
    DECIMAL(1_000_000_000_000L) {
        @Override
        ByteString key(long number) {
            return ByteString.copyFromUtf8(String.format(Locale.ROOT, "k%012d", number));
        }

        @Override
        long number(ByteString key, long otherwise) {
            String text = key.toStringUtf8();
            return text.matches("k\\d{12}") ? Long.parseLong(text.substring(1)) : otherwise;
        }
    },

    /** TiDB's keys for the tables 101 to 105. The first quarter of each table is its index 1. */
    TIDB(20_000_000L) {
        private static final long FIRST_TABLE = 101;
        private static final long INDEX_KEYS = 1_000_000;
        private static final long TABLE_KEYS = 4 * INDEX_KEYS;
        private static final int TABLE_BYTES = 9;
        private static final int ROW_BYTES = 19;
        private static final int INDEX_BYTES = 28;
        private static final byte INTEGER_FLAG = 3;

        @Override
        ByteString key(long number) {
            long offset = number % TABLE_KEYS;
            ByteBuffer key = ByteBuffer.allocate(INDEX_BYTES).put((byte) 't');
            key.putLong((FIRST_TABLE + number / TABLE_KEYS) ^ Long.MIN_VALUE).put((byte) '_');
            if (offset < INDEX_KEYS) {
                key.put((byte) 'i').putLong(1 ^ Long.MIN_VALUE).put(INTEGER_FLAG);
                key.putLong(offset ^ Long.MIN_VALUE);
            } else {
                key.put((byte) 'r').putLong((offset - INDEX_KEYS) ^ Long.MIN_VALUE);
            }
            Bytes raw = Bytes.copyOf(key.array(), 0, offset == 0 ? TABLE_BYTES : key.position());
            return ByteString.copyFrom(EncodedKey.encode(raw).toArray());
        }

        @Override
        long number(ByteString key, long otherwise) {
            ByteBuffer raw;
            try {
                raw = ByteBuffer.wrap(EncodedKey.decode(Bytes.wrap(key.toByteArray())).toArray());
            } catch (IllegalArgumentException otherFormat) {
                return otherwise;
            }
            int size = raw.limit();
            if (size < TABLE_BYTES) {
                return otherwise;
            }
            long number = ((raw.getLong(1) ^ Long.MIN_VALUE) - FIRST_TABLE) * TABLE_KEYS;
            if (size > TABLE_BYTES) {
                number += raw.getLong(size - Long.BYTES) ^ Long.MIN_VALUE;
                number += size == ROW_BYTES ? INDEX_KEYS : 0;
            }
            return number >= 0 && key(number).equals(key) ? number : otherwise;
        }
    };

    private final long count;

    KeyFormat(long count) {
        this.count = count;
    }

    abstract ByteString key(long number);

    abstract long number(ByteString key, long otherwise);

    /** Returns the format of a key, or {@link #DECIMAL} if it has none. */
    static KeyFormat of(ByteString key) {
        return !key.isEmpty() && key.byteAt(0) == 't' && TIDB.number(key, -1) >= 0 ? TIDB : DECIMAL;
    }

    /**
     * Divides the key space into {@code parts} equal ranges and returns the start key of the range
     * with index {@code part}. Returns an empty key for the start and the end of the key space.
     */
    ByteString boundary(long part, long parts) {
        return part == 0 || part == parts ? ByteString.EMPTY : key(count / parts * part);
    }

    /** Returns the key at a position from 0, the start of the key space, to 1, its end. */
    ByteString at(double position) {
        return key(Math.min(count - 1, Math.round(position * count)));
    }

    /** Returns a key strictly between two keys, or an empty key if there is none. */
    static ByteString between(ByteString start, ByteString end) {
        KeyFormat format = of(start) == TIDB ? TIDB : of(end);
        long from = format.number(start, 0);
        long until = format.number(end, format.count);
        return until - from < 2 ? ByteString.EMPTY : format.key(from + (until - from) / 2);
    }
}
