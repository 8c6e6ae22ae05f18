package org.pdtoolkit.schedule.region;

import java.util.HexFormat;
import org.pdtoolkit.bytes.Bytes;

/**
 * Encodes and decodes the memcomparable keys of TiDB and transactional clients. A key is split into
 * zero-padded groups of eight bytes, each followed by 255 minus the padding length. The encoding
 * preserves key order (TiDB util/codec, {@code EncodeBytes}).
 */
public final class EncodedKey {
    private static final int GROUP = 8;

    private EncodedKey() {}

    /**
     * Returns the raw key.
     *
     * @throws IllegalArgumentException if {@code key} is not validly encoded
     */
    public static Bytes decode(Bytes key) {
        return decode(key, true);
    }

    /** Returns the raw key whatever its padding, or null if a group or a marker is invalid. */
    public static Bytes decodeOrNull(Bytes key) {
        return decode(key, false);
    }

    private static Bytes decode(Bytes key, boolean strict) {
        byte[] plain = new byte[key.size()];
        int size = 0;
        for (int group = 0; ; group += GROUP + 1) {
            boolean cut = key.size() < group + GROUP + 1;
            int zeros = cut ? 0 : 0xff - (key.at(group + GROUP) & 0xff);
            if (cut || zeros > GROUP) {
                if (!strict) {
                    return null;
                }
                throw new IllegalArgumentException(
                        cut
                                ? "insufficient bytes to decode value"
                                : "invalid marker byte, " + quoted(key, group));
            }
            for (int i = group; i < group + GROUP; i++) {
                if (i < group + GROUP - zeros) {
                    plain[size++] = key.at(i);
                } else if (strict && key.at(i) != 0) {
                    throw new IllegalArgumentException(
                            "invalid padding byte, " + quoted(key, group));
                }
            }
            if (zeros > 0) {
                return Bytes.copyOf(plain, 0, size);
            }
        }
    }

    /** Returns the encoded form of a raw key, as stores keep it. */
    public static Bytes encode(Bytes plain) {
        byte[] key = new byte[(plain.size() / GROUP + 1) * (GROUP + 1)];
        for (int from = 0, to = 0; from <= plain.size(); from += GROUP, to += GROUP + 1) {
            int used = Math.min(GROUP, plain.size() - from);
            for (int i = 0; i < used; i++) {
                key[to + i] = plain.at(from + i);
            }
            key[to + GROUP] = (byte) (0xff - (GROUP - used));
        }
        return Bytes.wrap(key);
    }

    /** Formats one group of an encoded key like Go's {@code %q}, for error messages. */
    private static String quoted(Bytes key, int group) {
        StringBuilder text = new StringBuilder("group bytes \"");
        for (int i = group; i <= group + GROUP; i++) {
            byte b = key.at(i);
            int known = "\u0007\b\f\n\r\t\u000b\\\"".indexOf(b);
            if (known >= 0) {
                text.append('\\').append("abfnrtv\\\"".charAt(known));
            } else if (b >= ' ' && b < 0x7f) {
                text.append((char) b);
            } else {
                text.append("\\x").append(HexFormat.of().toHexDigits(b));
            }
        }
        return text.append('"').toString();
    }
}
