package org.pdtoolkit.ctl.keys;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;

/**
 * Formats a region key for a table column: in table notation such as {@code t45_r7} (see {@link
 * KeyText}) if possible, otherwise as ASCII or hex.
 */
public final class KeyLabel {
    /** The group that ends an encoded key whose other groups are full. */
    private static final byte[] END = Memcomparable.encode(new byte[0]);

    private KeyLabel() {}

    /**
     * Returns the label of a key.
     *
     * @param hex the key in hex, as PD returns it; empty for the start or end of the key space
     */
    public static String of(String hex) {
        byte[] stored;
        try {
            stored = HexFormat.of().parseHex(hex);
        } catch (IllegalArgumentException e) {
            return hex;
        }
        byte[] inner = decode(stored);
        byte[] key = inner == null ? stored : inner;
        String name = KeyText.named(key);
        if (name != null) {
            return name;
        }
        // Commands take TiDB's keys in their encoded form, so the decoded hex would select another
        // key.
        if (key.length > Long.BYTES && (key[0] == 'm' || key[0] == 't') && !isText(key)) {
            return HexFormat.of().withUpperCase().formatHex(stored);
        }
        return isText(key)
                ? new String(key, StandardCharsets.US_ASCII)
                : HexFormat.of().withUpperCase().formatHex(key);
    }

    /** Returns the label of a range's start key, which names the start of the key space too. */
    public static String ofStart(String hex) {
        return hex.isEmpty() ? "(start)" : of(hex);
    }

    /** Decodes a key, also if it was cut after several whole groups. Returns null otherwise. */
    public static byte[] decode(byte[] stored) {
        byte[] inner = Memcomparable.decode(stored);
        if (inner != null || stored.length < 2 * END.length || stored.length % END.length != 0) {
            return inner;
        }
        byte[] ended = Arrays.copyOf(stored, stored.length + END.length);
        System.arraycopy(END, 0, ended, stored.length, END.length);
        return Memcomparable.decode(ended);
    }

    private static boolean isText(byte[] key) {
        for (byte b : key) {
            if (b < 0x20 || b == 0x7f) {
                return false;
            }
        }
        return true;
    }
}
