package org.pdtoolkit.ctl.keys;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import org.pdtoolkit.ctl.client.CtlException;

/** Keys as people type them, and as a path of PD takes them. */
public final class Keys {
    public static final List<String> FORMATS = List.of("hex", "raw", "encode", "table");

    private static final int OCTAL_DIGITS = 3;
    private static final String UNRESERVED = "-_.~";

    private Keys() {}

    /**
     * Bytes of a key.
     *
     * @param format hex, as PD shows keys; raw, the text itself; encode, with backslashes as in the
     *     logs of stores; table, see {@link KeyText}; {@code null} is hex
     */
    public static byte[] parse(String text, String format) {
        return switch (format == null ? "hex" : format) {
            case "hex" -> hex(text);
            case "raw" -> text.getBytes(StandardCharsets.UTF_8);
            case "encode" -> escaped(text);
            case "table" -> KeyText.parse(text);
            default ->
                    throw CtlException.usage(
                            "'"
                                    + format
                                    + "' is not a format of keys; expected hex, raw, encode"
                                    + " or table",
                            "for example: pdctl region key --format raw k05");
        };
    }

    private static byte[] hex(String text) {
        try {
            return HexFormat.of().parseHex(text);
        } catch (IllegalArgumentException e) {
            throw CtlException.usage(
                    "'" + text + "' is not a key in hexadecimal",
                    "for example: pdctl region key 7480000000000000FF2D00000000000000F8;"
                            + " a key as text needs --format raw");
        }
    }

    /** Undoes what TiKV's logs do to keys: {@code \377} is a byte, {@code \n} a line end. */
    private static byte[] escaped(String text) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        byte[] typed = text.getBytes(StandardCharsets.UTF_8);
        for (int i = 0; i < typed.length; i++) {
            if (typed[i] != '\\') {
                bytes.write(typed[i]);
                continue;
            }
            i++;
            char next = i < typed.length ? (char) typed[i] : 0;
            int value = octal(typed, i);
            if (value >= 0) {
                bytes.write(value);
                i += OCTAL_DIGITS - 1;
                continue;
            }
            int plain = "ntr\\\"'".indexOf(next);
            if (next == 0 || plain < 0) {
                throw CtlException.usage(
                        "'" + text + "' has a backslash that stands for nothing",
                        "for example: pdctl region key --format encode 't\\200\\000\\377'");
            }
            bytes.write("\n\t\r\\\"'".charAt(plain));
        }
        return bytes.toByteArray();
    }

    /** The byte that three digits stand for; below 0 when there are none. */
    private static int octal(byte[] typed, int from) {
        int value = 0;
        for (int i = from; i < from + OCTAL_DIGITS; i++) {
            int digit = i < typed.length ? typed[i] - '0' : -1;
            if (digit < 0 || digit > 7) {
                return -1;
            }
            value = value << 3 | digit;
        }
        return value > 0xff ? -1 : value;
    }

    /** The key with backslashes, as the logs of stores show it. */
    public static String escape(byte[] key) {
        StringBuilder text = new StringBuilder(key.length + 8);
        for (byte b : key) {
            int special = "\n\t\r\\\"".indexOf(b);
            if (special >= 0) {
                text.append('\\').append("ntr\\\"".charAt(special));
            } else if (b >= 0x20 && b < 0x7f) {
                text.append((char) b);
            } else {
                text.append(octal(b));
            }
        }
        return text.toString();
    }

    static String octal(byte b) {
        int value = Byte.toUnsignedInt(b);
        return "\\" + (value >> 6) + (value >> 3 & 7) + (value & 7);
    }

    /** Percent-encoded, for a path or a query. */
    public static String segment(byte[] key) {
        StringBuilder text = new StringBuilder();
        for (byte b : key) {
            char c = (char) Byte.toUnsignedInt(b);
            boolean plain =
                    c >= '0' && c <= '9'
                            || c >= 'A' && c <= 'Z'
                            || c >= 'a' && c <= 'z'
                            || UNRESERVED.indexOf(c) >= 0;
            if (plain) {
                text.append(c);
            } else {
                text.append('%').append(HexFormat.of().withUpperCase().toHexDigits(b));
            }
        }
        return text.toString();
    }
}
