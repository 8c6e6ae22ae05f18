package org.pdtoolkit.ctl.keys;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import org.pdtoolkit.ctl.client.CtlException;

/**
 * Formats and parses the column values in a TiDB key, each of which starts with a type byte (TiDB's
 * {@code util/codec}). The notation is {@code 7}, {@code 7u} (unsigned), {@code 'text'}, {@code
 * 1.5}, {@code 7ns} (duration), {@code NULL} and {@code MAX}. After an unknown type byte, the rest
 * of the key is written as {@code #} followed by hex digits.
 */
public final class KeyValues {
    private static final int NULL = 0;
    public static final int BYTES = 1;
    public static final int INT = 3;
    public static final int UINT = 4;
    public static final int FLOAT = 5;
    public static final int DURATION = 7;
    private static final int MAX = 250;

    private KeyValues() {}

    public static String of(ByteBuffer bytes) {
        List<String> values = new ArrayList<>();
        while (bytes.hasRemaining()) {
            int start = bytes.position();
            String value = value(bytes);
            if (value == null) {
                byte[] rest = new byte[bytes.limit() - start];
                bytes.position(start).get(rest);
                value = "#" + HexFormat.of().withUpperCase().formatHex(rest);
            }
            values.add(value);
        }
        return String.join(",", values);
    }

    private static String value(ByteBuffer bytes) {
        int kind = Byte.toUnsignedInt(bytes.get());
        if (kind == NULL || kind == MAX) {
            return kind == NULL ? "NULL" : "MAX";
        }
        if (kind == BYTES) {
            byte[] rest = Arrays.copyOfRange(bytes.array(), bytes.position(), bytes.limit());
            byte[] text = Memcomparable.decode(rest);
            if (text == null) {
                return null;
            }
            byte[] encoded = Memcomparable.encode(text);
            bytes.position(bytes.position() + encoded.length);
            boolean clean = Arrays.equals(encoded, Arrays.copyOf(rest, encoded.length));
            return clean ? "'" + Keys.escape(text).replace("'", "\\'") + "'" : null;
        }
        if (bytes.remaining() < Long.BYTES) {
            return null;
        }
        long number = bytes.getLong();
        return switch (kind) {
            case INT -> Long.toString(number ^ Long.MIN_VALUE);
            case UINT -> Long.toUnsignedString(number) + "u";
            case FLOAT -> decimal(number);
            case DURATION -> (number ^ Long.MIN_VALUE) + "ns";
            default -> null;
        };
    }

    private static String decimal(long bits) {
        double value = Double.longBitsToDouble(bits < 0 ? bits ^ Long.MIN_VALUE : ~bits);
        // Reject non-finite values: NaN has many bit patterns, so its text would not round-trip.
        return Double.isFinite(value) ? Double.toString(value) : null;
    }

    public static byte[] parse(String text) {
        ByteArrayOutputStream key = new ByteArrayOutputStream();
        split(text).forEach(value -> write(key, value));
        return key.toByteArray();
    }

    /** Splits a list of values at the commas outside quotes. */
    public static List<String> split(String text) {
        List<String> values = new ArrayList<>();
        int from = 0;
        while (from < text.length()) {
            int end = end(text, from);
            values.add(text.substring(from, end).strip());
            from = end + 1;
        }
        return values;
    }

    /** Returns the index of the comma that ends a value, ignoring commas in quotes. */
    private static int end(String text, int from) {
        boolean quoted = false;
        for (int i = from; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c == '\\') {
                i++;
            } else if (c == '\'') {
                quoted = !quoted;
            } else if (c == ',' && !quoted) {
                return i;
            }
        }
        return text.length();
    }

    private static void write(ByteArrayOutputStream key, String value) {
        try {
            if (value.equals("NULL") || value.equals("MAX")) {
                key.write(value.equals("NULL") ? NULL : MAX);
            } else if (value.startsWith("#")) {
                key.writeBytes(HexFormat.of().parseHex(value.substring(1)));
            } else if (value.length() > 1 && value.startsWith("'") && value.endsWith("'")) {
                key.write(BYTES);
                String inner = value.substring(1, value.length() - 1);
                key.writeBytes(Memcomparable.encode(Keys.parse(inner, "encode")));
            } else if (value.endsWith("u")) {
                String digits = value.substring(0, value.length() - 1);
                write(key, UINT, Long.parseUnsignedLong(digits));
            } else if (value.endsWith("ns")) {
                String digits = value.substring(0, value.length() - 2);
                write(key, DURATION, Long.parseLong(digits) ^ Long.MIN_VALUE);
            } else if (value.matches("-?\\d+")) {
                write(key, INT, Long.parseLong(value) ^ Long.MIN_VALUE);
            } else {
                long bits = Double.doubleToRawLongBits(Double.parseDouble(value));
                write(key, FLOAT, bits < 0 ? ~bits : bits ^ Long.MIN_VALUE);
            }
        } catch (IllegalArgumentException e) {
            throw CtlException.usage(
                    "'" + value + "' is not a valid column value",
                    "for example: 7, 7u, 1.5, NULL, or text in quotes: t45_i2('a',5)");
        }
    }

    private static void write(ByteArrayOutputStream key, int kind, long number) {
        key.write(kind);
        key.writeBytes(ByteBuffer.allocate(Long.BYTES).putLong(number).array());
    }
}
