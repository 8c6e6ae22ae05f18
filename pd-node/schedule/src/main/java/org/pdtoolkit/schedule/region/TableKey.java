package org.pdtoolkit.schedule.region;

import org.pdtoolkit.bytes.Bytes;

/**
 * The TiDB table that a key belongs to. A decoded key has the form {@code t<table>_i<index>…} or
 * {@code t<table>_r<row>}; see {@link EncodedKey}.
 *
 * @param keyspace the keyspace prefix: {@code x} and three bytes, or empty
 * @param index the key's prefix up to and including the index id; null if it is not an index key
 */
public record TableKey(Bytes keyspace, long table, Bytes index) {
    private static final int KEYSPACE = 4;
    private static final int TABLE = 1 + Long.BYTES;
    private static final int INDEX = TABLE + 2 + Long.BYTES;

    /** Parses an encoded key. Returns null if the key does not belong to a table. */
    public static TableKey of(Bytes key) {
        Bytes raw;
        try {
            raw = EncodedKey.decode(key);
        } catch (IllegalArgumentException e) {
            return null;
        }
        boolean inKeyspace = raw.size() > KEYSPACE && raw.at(0) == 'x' && raw.at(KEYSPACE) == 't';
        int from = inKeyspace ? KEYSPACE : 0;
        if (raw.size() < from + TABLE || raw.at(from) != 't') {
            return null;
        }
        byte[] bytes = raw.toArray();
        long table = Bytes.copyOf(bytes, from + 1, from + TABLE).toLong() ^ Long.MIN_VALUE;
        boolean index =
                raw.size() >= from + INDEX
                        && raw.at(from + TABLE) == '_'
                        && raw.at(from + TABLE + 1) == 'i';
        return new TableKey(
                Bytes.copyOf(bytes, 0, from),
                table,
                index ? Bytes.copyOf(bytes, 0, from + INDEX) : null);
    }

    /** Returns the key range of the table. */
    public KeySpan tableSpan() {
        Bytes id = Bytes.ofLong(table ^ Long.MIN_VALUE);
        return span(keyspace.concat(Bytes.utf8("t")).concat(id));
    }

    /** Returns the key range of the index, or null if this is not an index key. */
    public KeySpan indexSpan() {
        return index == null ? null : span(index);
    }

    private static KeySpan span(Bytes prefix) {
        return new KeySpan(EncodedKey.encode(prefix), EncodedKey.encode(prefix.prefixEnd()));
    }
}
