package org.pdtoolkit.ctl.keys;

import java.io.ByteArrayOutputStream;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.schedule.region.EncodedKey;

/**
 * TiKV's memcomparable byte encoding: groups of eight bytes, each followed by a marker byte that
 * gives the amount of padding.
 */
public final class Memcomparable {
    private static final int GROUP = 8;
    private static final int FULL = 0xff;

    private Memcomparable() {}

    public static byte[] encode(byte[] key) {
        return EncodedKey.encode(Bytes.wrap(key)).toArray();
    }

    /**
     * Decodes a key and ignores any suffix. Returns {@code null} if the input is not validly
     * encoded.
     */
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
