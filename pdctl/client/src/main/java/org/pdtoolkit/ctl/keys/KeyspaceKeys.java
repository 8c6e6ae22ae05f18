package org.pdtoolkit.ctl.keys;

import java.nio.ByteBuffer;
import java.util.HexFormat;
import org.pdtoolkit.ctl.client.CtlException;

/**
 * The key range of a keyspace.
 *
 * @param start the start key in hex, inclusive
 * @param end the end key in hex, exclusive
 */
public record KeyspaceKeys(String start, String end) {
    static final int ID_MAX = 0xffffff;

    private static final int PREFIX_SHIFT = 24;
    private static final long SIGN = Long.MIN_VALUE;

    /**
     * Returns the key range of a keyspace.
     *
     * @param raw true for the raw KV range, false for the transactional range
     */
    public static KeyspaceKeys of(int id, boolean raw) {
        // Pack the prefix byte and the keyspace id into one int, so that adding 1 gives the end key
        // even for the highest id, where the addition carries into the prefix byte.
        int first = (raw ? 'r' : 'x') << PREFIX_SHIFT | id;
        return new KeyspaceKeys(
                hex(ByteBuffer.allocate(4).putInt(first)),
                hex(ByteBuffer.allocate(4).putInt(first + 1)));
    }

    /** Returns the key range of one table in a transactional keyspace. */
    public static KeyspaceKeys ofTable(int id, long table) {
        return new KeyspaceKeys(table(id, table), table(id, table + 1));
    }

    private static String table(int id, long table) {
        return hex(
                ByteBuffer.allocate(13)
                        .putInt('x' << PREFIX_SHIFT | id)
                        .put((byte) 't')
                        .putLong(table ^ SIGN));
    }

    private static String hex(ByteBuffer key) {
        return HexFormat.of().formatHex(Memcomparable.encode(key.array()));
    }

    /** Parses a keyspace id or throws a usage error. */
    public static int id(String text, String example) {
        if (text.matches("\\d{1,8}") && Integer.parseInt(text) <= ID_MAX) {
            return Integer.parseInt(text);
        }
        throw CtlException.invalid(text, "keyspace id", "a number from 0 to " + ID_MAX, example);
    }
}
