package org.pdtoolkit.ctl.keys;

import java.nio.ByteBuffer;
import java.util.HexFormat;
import org.pdtoolkit.ctl.client.CtlException;

/**
 * Which keys belong to a keyspace.
 *
 * @param start the first, in hex
 * @param end the first behind them
 */
public record KeyspaceKeys(String start, String end) {
    static final int ID_MAX = 0xffffff;

    private static final int PREFIX_SHIFT = 24;
    private static final long SIGN = Long.MIN_VALUE;

    /**
     * @param raw whether its clients are raw ones, which keep their keys apart
     */
    public static KeyspaceKeys of(int id, boolean raw) {
        // The last keyspace ends where the next prefix begins.
        int first = (raw ? 'r' : 'x') << PREFIX_SHIFT | id;
        return new KeyspaceKeys(
                hex(ByteBuffer.allocate(4).putInt(first)),
                hex(ByteBuffer.allocate(4).putInt(first + 1)));
    }

    /** The keys of one table of a transactional keyspace. */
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
        return HexFormat.of().formatHex(OrderedBytes.encode(key.array()));
    }

    /** Reads the id of a keyspace. */
    public static int id(String text, String example) {
        if (text.matches("\\d{1,8}") && Integer.parseInt(text) <= ID_MAX) {
            return Integer.parseInt(text);
        }
        throw CtlException.usage(
                "'" + text + "' is not a keyspace id; expected a number from 0 to " + ID_MAX,
                "for example: " + example);
    }
}
