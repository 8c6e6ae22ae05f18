package org.pdtoolkit.ctl.keys;

import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.schedule.region.EncodedKey;

/** {@link EncodedKey} for byte arrays, which may be any key. */
public final class Memcomparable {
    private Memcomparable() {}

    public static byte[] encode(byte[] key) {
        return EncodedKey.encode(Bytes.wrap(key)).toArray();
    }

    /**
     * Decodes a key and ignores any suffix. Returns {@code null} if the input is not validly
     * encoded.
     */
    public static byte[] decode(byte[] encoded) {
        Bytes key = EncodedKey.decodeOrNull(Bytes.wrap(encoded));
        return key == null ? null : key.toArray();
    }
}
