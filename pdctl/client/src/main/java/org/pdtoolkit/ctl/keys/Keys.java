package org.pdtoolkit.ctl.keys;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import org.pdtoolkit.ctl.client.CtlException;

/** Parses keys from the command line and encodes them for URLs. */
public final class Keys {
    public static final List<String> FORMATS = List.of("hex", "raw", "encode", "table");

    private static final int OCTAL_DIGITS = 3;
    private static final String UNRESERVED = "-_.~";

    private Keys() {}

    /**
     * Parses a key from the command line.
     *
     * @param format {@code hex} (the default if {@code null}), {@code raw} for literal text, {@code
     *     encode} for backslash escapes as in TiKV's logs, or {@code table} for a TiDB key such as
     *     {@code t45_r7} (see {@link KeyText})
     */
    public static byte[] parse(String text, String format) {
        return switch (format == null ? "hex" : format) {
            case "hex" -> hex(text);
            case "raw" -> text.getBytes(StandardCharsets.UTF_8);
            case "encode" -> escaped(text);
            case "table" -> KeyText.parse(text);
            default ->
                    throw CtlException.invalid(
                            format,
                            "key format",
                            "hex, raw, encode or table",
                            "pdctl region key --format raw k05");
        };
    }

    private static byte[] hex(String text) {
        try {
            return HexFormat.of().parseHex(text.startsWith("0x") ? text.substring(2) : text);
        } catch (IllegalArgumentException e) {
            throw CtlException.usage(
                    "'" + text + "' is not a valid hexadecimal key",
                    "for example: pdctl region key"
                            + " 7480000000000000FF2D00000000000000F8; for plain text, pass"
                            + " --format raw");
        }
    }

    /**
     * Decodes the escapes of TiKV's and TiDB's logs, such as {@code \377} or {@code \xff} for a
     * byte and {@code \n} for a newline.
     */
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
            if (next == 'x'
                    && i + 2 < typed.length
                    && HexFormat.isHexDigit(typed[i + 1])
                    && HexFormat.isHexDigit(typed[i + 2])) {
                bytes.write(
                        HexFormat.fromHexDigit(typed[i + 1]) << 4
                                | HexFormat.fromHexDigit(typed[i + 2]));
                i += 2;
                continue;
            }
            int plain = "abfnrtv\\\"'".indexOf(next);
            if (next == 0 || plain < 0) {
                throw CtlException.usage(
                        "'"
                                + text
                                + "' contains an invalid escape sequence; expected \\NNN in octal,"
                                + " \\xNN in hex, or a C escape such as \\n",
                        "for example: pdctl region key --format encode 't\\200\\000\\377'");
            }
            bytes.write("\007\b\f\n\r\t\013\\\"'".charAt(plain));
        }
        return bytes.toByteArray();
    }

    /** Returns the byte value of three octal digits, or -1 if they are not valid. */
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

    /** Escapes a key with backslashes, as TiKV's logs do. */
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

    /** Percent-encodes a key for a URL path or query. */
    public static String urlEncode(byte[] key) {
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
