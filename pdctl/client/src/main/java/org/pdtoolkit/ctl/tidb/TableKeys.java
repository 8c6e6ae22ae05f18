package org.pdtoolkit.ctl.tidb;

import java.nio.ByteBuffer;
import java.util.stream.Stream;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.schedule.region.EncodedKey;
import org.pdtoolkit.schedule.region.KeySpan;

/** The encoded keys of tables and partitions outside any keyspace. */
public final class TableKeys {
    /** The number of bytes of an encoded key that determine its table. */
    public static final int TABLE_PREFIX_BYTES = 10;

    /** The number of bytes of an encoded key that determine its index. */
    public static final int INDEX_PREFIX_BYTES = 21;

    /** The result of {@link #idOf} for a key of no table. */
    public static final long NO_TABLE = -1;

    /** The highest id that TiDB allocates. Its own tables for DDL jobs have higher ones. */
    public static final long ALLOCATED_ID_MAX = (1L << 48) - 1_001;

    /** The keys before all tables, which hold TiDB's metadata. */
    static final KeySpan META = new KeySpan(Bytes.EMPTY, table(0).start());

    private static final int GROUP = 8;

    private TableKeys() {}

    /** Returns the id of the table or partition that a key belongs to, or {@link #NO_TABLE}. */
    public static long idOf(Bytes key) {
        if (key.size() < TABLE_PREFIX_BYTES || key.at(0) != 't' || key.at(GROUP) != (byte) 0xff) {
            return NO_TABLE;
        }
        long id = 0;
        for (int i = 1; i < TABLE_PREFIX_BYTES; i++) {
            id = i == GROUP ? id : id << Byte.SIZE | Byte.toUnsignedInt(key.at(i));
        }
        return Math.max(NO_TABLE, id ^ Long.MIN_VALUE);
    }

    /** Returns whether a span starts or ends at a key of a table or of TiDB's metadata. */
    public static boolean hasTidbBoundary(KeySpan span) {
        return Stream.of(span.start(), span.end())
                .anyMatch(key ->
                        (idOf(key) != NO_TABLE && key.at(1) == (byte) 0x80)
                                || MetaKeys.label(key) != null);
    }

    /** Returns all keys of a table or partition. */
    public static KeySpan table(long id) {
        return withPrefix(prefix(id));
    }

    public static KeySpan rows(long id) {
        return withPrefix(prefix(id).concat(Bytes.utf8("_r")));
    }

    public static KeySpan index(long id, long index) {
        return withPrefix(
                prefix(id).concat(Bytes.utf8("_i")).concat(Bytes.ofLong(index ^ Long.MIN_VALUE)));
    }

    /** Returns the start of a table's keys, not yet encoded. */
    static Bytes prefix(long id) {
        return Bytes.wrap(
                ByteBuffer.allocate(1 + Long.BYTES)
                        .put((byte) 't')
                        .putLong(id ^ Long.MIN_VALUE)
                        .array());
    }

    static KeySpan withPrefix(Bytes raw) {
        return new KeySpan(EncodedKey.encode(raw), EncodedKey.encode(raw.prefixEnd()));
    }
}
