package org.pdtoolkit.net.rest;

/** Says what is wrong with a hexadecimal text in the words of Go's package hex. */
public final class HexText {
    private HexText() {}

    public static String problem(String text) {
        for (char c : text.toCharArray()) {
            if (Character.digit(c, 16) < 0) {
                return "encoding/hex: invalid byte: U+%04X '%s'".formatted((int) c, c);
            }
        }
        return "encoding/hex: odd length hex string";
    }
}
