package org.pdtoolkit.ctl.keys;

import java.nio.charset.StandardCharsets;
import java.util.HexFormat;

/** A key of a region for a column: as {@link KeyText} where it has a name, else its letters. */
public final class KeyLabel {
    private KeyLabel() {}

    /**
     * @param hex as PD writes it; empty for the ends of the key space
     */
    public static String of(String hex) {
        byte[] stored;
        try {
            stored = HexFormat.of().parseHex(hex);
        } catch (IllegalArgumentException e) {
            return hex;
        }
        byte[] inner = OrderedBytes.decode(stored);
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
