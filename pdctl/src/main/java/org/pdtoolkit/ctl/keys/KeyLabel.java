package org.pdtoolkit.ctl.keys;

import java.nio.charset.StandardCharsets;
import java.util.HexFormat;

/**
 * Formats a region key for a table column: in table notation such as {@code t45_r7} (see {@link
 * KeyText}) if possible, otherwise as ASCII or hex.
 */
public final class KeyLabel {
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
        byte[] inner = Memcomparable.decode(stored);
        byte[] key = inner == null ? stored : inner;
        String name = KeyText.named(key);
        if (name != null) {
            return name;
        }
        return isText(key)
                ? new String(key, StandardCharsets.US_ASCII)
                : HexFormat.of().withUpperCase().formatHex(key);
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
