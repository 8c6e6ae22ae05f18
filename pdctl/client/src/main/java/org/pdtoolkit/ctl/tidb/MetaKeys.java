package org.pdtoolkit.ctl.tidb;

import java.util.Arrays;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.ctl.keys.Keys;
import org.pdtoolkit.ctl.keys.Memcomparable;

/**
 * Formats the keys of TiDB's metadata. Such a key is {@code m}, an encoded name, eight bytes for
 * the type, and for a hash the encoded name of a field.
 */
final class MetaKeys {
    private static final int GROUP = 8;

    private MetaKeys() {}

    /** Returns a label such as {@code meta DB:2 Table:104}, or {@code null} for another key. */
    static String label(Bytes encoded) {
        byte[] key = Memcomparable.decode(encoded.toArray());
        if (key == null || key.length <= 1 + GROUP || key[0] != 'm') {
            return null;
        }
        byte[] name = Memcomparable.decode(Arrays.copyOfRange(key, 1, key.length));
        if (name == null || name.length == 0 || name[0] < 'A' || name[0] > 'z') {
            return null;
        }
        int field = 1 + (name.length / GROUP + 1) * (GROUP + 1) + Long.BYTES;
        byte[] member =
                Memcomparable.decode(
                        Arrays.copyOfRange(key, Math.min(field, key.length), key.length));
        return "meta " + Keys.escape(name) + (member == null ? "" : " " + Keys.escape(member));
    }
}
