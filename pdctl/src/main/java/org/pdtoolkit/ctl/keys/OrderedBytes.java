package org.pdtoolkit.ctl.keys;

import java.io.ByteArrayOutputStream;

/**
 * How stores write keys so that they sort as their parts do: groups of eight bytes, each with one
 * behind it that says how many of them count.
 */
public final class OrderedBytes {
    private static final int GROUP = 8;
    private static final int FULL = 0xff;

    private OrderedBytes() {}

    static byte[] encode(byte[] key) {
        ByteArrayOutputStream text = new ByteArrayOutputStream();
        for (int from = 0; from <= key.length; from += GROUP) {
            int count = Math.min(GROUP, key.length - from);
            text.write(key, from, count);
            text.write(new byte[GROUP - count], 0, GROUP - count);
            text.write(FULL - (GROUP - count));
        }
        return text.toByteArray();
    }

    /** The key behind an encoded one, without what follows it; {@code null} when it is none. */
    public static byte[] decode(byte[] encoded) {
        ByteArrayOutputStream key = new ByteArrayOutputStream();
        for (int from = 0; from + GROUP < encoded.length; from += GROUP + 1) {
            int count = GROUP - (FULL - Byte.toUnsignedInt(encoded[from + GROUP]));
            if (count < 0) {
                return null;
            }
            key.write(encoded, from, count);
            if (count < GROUP) {
                return key.toByteArray();
            }
        }
        return null;
    }
}
