package org.pdtoolkit.ctl.tidb;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.pdtoolkit.api.TidbApi;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.ctl.keys.KeyValues;
import org.pdtoolkit.ctl.keys.Memcomparable;

/**
 * A column of a primary key or an index, and the encoding of its values (TiDB's {@code
 * util/codec}).
 *
 * @param type MySQL's type code, or {@link #ROW_HANDLE} or {@link #INDEX_HANDLE}
 * @param length the declared length or precision
 * @param scale the number of fractional digits
 * @param elements the members of an ENUM or SET
 * @param prefix the number of characters that the index keeps; not positive for all
 */
public record KeyColumn(
        String name,
        int type,
        boolean unsigned,
        int length,
        int scale,
        String collation,
        List<String> elements,
        int prefix) {
    /** An integer row id in a row's key, where it has no type byte. */
    static final int ROW_HANDLE = -1;

    /** An integer row id at the end of an index entry, where it is always encoded as signed. */
    static final int INDEX_HANDLE = -2;

    static final int PRIMARY_KEY_FLAG = 2;

    private static final int UNSIGNED_FLAG = 32;
    private static final int FLOAT = 4;
    private static final int DOUBLE = 5;
    private static final int TIMESTAMP = 7;
    private static final int DATE = 10;
    private static final int TIME = 11;
    private static final int DATETIME = 12;
    private static final int YEAR = 13;
    private static final int BIT = 16;
    private static final int DECIMAL = 246;
    private static final int ENUM = 247;
    private static final int SET = 248;
    private static final int CHAR = 254;
    private static final int CHAR_LENGTH_MAX = 255;
    private static final Set<Integer> INTEGERS = Set.of(1, 2, 3, 8, 9);
    private static final Set<Integer> STRINGS = Set.of(15, 249, 250, 251, 252, 253, CHAR);

    static KeyColumn of(TidbApi.Column column, long prefix) {
        TidbApi.ColumnType type = column.type();
        return new KeyColumn(
                column.name().text(),
                type.code(),
                (type.flags() & UNSIGNED_FLAG) != 0,
                size(type.length()),
                size(type.scale()),
                type.collation(),
                type.elements(),
                size(prefix));
    }

    /** Returns a declared size, or 0 if it is unspecified. */
    private static int size(long declared) {
        return declared < 0 || declared > Integer.MAX_VALUE ? 0 : (int) declared;
    }

    /** Returns the column as a bundle stores it. */
    TidbApi.Column saved() {
        int flags = (unsigned ? UNSIGNED_FLAG : 0) | (type == ROW_HANDLE ? PRIMARY_KEY_FLAG : 0);
        return new TidbApi.Column(
                new TidbApi.Name(name),
                new TidbApi.ColumnType(type, flags, length, scale, collation, elements));
    }

    static KeyColumn handle(String name, int type, boolean unsigned) {
        return new KeyColumn(name, type, unsigned, 0, 0, "", List.of(), 0);
    }

    /** Returns the length to which a BINARY column pads its values, and otherwise 0. */
    int paddedLength() {
        return type == CHAR && collation.equals("binary") ? Math.min(length, CHAR_LENGTH_MAX) : 0;
    }

    /**
     * Reads one value as an SQL literal. Returns null, and reads nothing, unless {@link #encode}
     * restores the bytes.
     */
    String read(ByteBuffer bytes) {
        try {
            String text = decode(bytes.duplicate());
            byte[] encoded = encode(text);
            byte[] actual = new byte[encoded.length];
            bytes.duplicate().get(actual);
            if (!Arrays.equals(encoded, actual)) {
                return null;
            }
            bytes.get(actual);
            return text;
        } catch (IllegalArgumentException | BufferUnderflowException notAValue) {
            // A region can be split at any bytes.
            return null;
        }
    }

    private String decode(ByteBuffer bytes) {
        return switch (type == ROW_HANDLE ? KeyValues.INT : bytes.get()) {
            case 0 -> "NULL";
            case KeyValues.INT -> {
                long value = bytes.getLong() ^ Long.MIN_VALUE;
                yield unsigned ? Long.toUnsignedString(value) : Long.toString(value);
            }
            case KeyValues.UINT -> decodeUnsigned(bytes.getLong());
            case KeyValues.FLOAT -> {
                long bits = bytes.getLong();
                double value = Double.longBitsToDouble(bits < 0 ? bits ^ Long.MIN_VALUE : ~bits);
                yield type == FLOAT ? Float.toString((float) value) : Double.toString(value);
            }
            case KeyValues.DURATION ->
                    SqlStrings.quote(SqlTimes.time(bytes.getLong() ^ Long.MIN_VALUE, scale));
            case SqlDecimals.FLAG -> SqlDecimals.read(bytes);
            case KeyValues.BYTES -> {
                byte[] rest = new byte[bytes.remaining()];
                bytes.get(rest);
                byte[] value = Memcomparable.decode(rest);
                require(value != null, "truncated string");
                yield SqlStrings.format(value, collation);
            }
            // The caller's comparison rejects any other type byte.
            default -> "MAX";
        };
    }

    private String decodeUnsigned(long value) {
        return switch (type) {
            case DATE -> SqlStrings.quote(SqlTimes.date(value));
            case DATETIME -> SqlStrings.quote(SqlTimes.dateTime(value, scale));
            case TIMESTAMP -> SqlStrings.quote(SqlTimes.dateTime(value, scale) + "+00:00");
            case ENUM -> {
                require(value > 0 && value <= elements.size(), "not a member");
                yield SqlStrings.quote(elements.get((int) value - 1));
            }
            case SET ->
                    SqlStrings.quote(
                            IntStream.range(0, elements.size())
                                    .filter(i -> ((value >>> i) & 1) != 0)
                                    .mapToObj(elements::get)
                                    .collect(Collectors.joining(",")));
            default -> Long.toUnsignedString(value);
        };
    }

    /**
     * Encodes an SQL literal.
     *
     * @throws IllegalArgumentException with the reason, if the literal does not suit the column
     */
    byte[] encode(String text) {
        if (type != ROW_HANDLE && (text.equalsIgnoreCase("NULL") || text.equals("MAX"))) {
            return KeyValues.parse(text.toUpperCase(Locale.ROOT));
        }
        if (STRINGS.contains(type)) {
            byte[] value = Memcomparable.encode(SqlStrings.parse(text, this));
            return ByteBuffer.allocate(1 + value.length)
                    .put((byte) KeyValues.BYTES)
                    .put(value)
                    .array();
        }
        return switch (type) {
            case ROW_HANDLE -> Bytes.ofLong(integer(text) ^ Long.MIN_VALUE).toArray();
            case INDEX_HANDLE, YEAR -> typed(KeyValues.INT, integer(text) ^ Long.MIN_VALUE);
            case FLOAT, DOUBLE -> {
                require(text.matches("-?\\d+(\\.\\d+)?([eE][+-]?\\d+)?"), "expected a number");
                double value = type == FLOAT ? Float.parseFloat(text) : Double.parseDouble(text);
                long bits = Double.doubleToLongBits(value);
                yield typed(KeyValues.FLOAT, value < 0 ? ~bits : bits | Long.MIN_VALUE);
            }
            case DATE, DATETIME, TIMESTAMP ->
                    typed(
                            KeyValues.UINT,
                            SqlTimes.pack(SqlStrings.unquote(text), type == TIMESTAMP));
            case TIME ->
                    typed(
                            KeyValues.DURATION,
                            SqlTimes.nanos(SqlStrings.unquote(text)) ^ Long.MIN_VALUE);
            case DECIMAL -> SqlDecimals.encode(text, length, scale);
            case ENUM -> typed(KeyValues.UINT, member(SqlStrings.unquote(text)) + 1L);
            case SET ->
                    typed(
                            KeyValues.UINT,
                            Stream.of(SqlStrings.unquote(text).split(",", -1))
                                    .filter(one -> !one.isEmpty())
                                    .mapToLong(one -> 1L << member(one))
                                    .reduce(0, (a, b) -> a | b));
            default -> {
                require(
                        type == BIT || INTEGERS.contains(type),
                        "pdctl cannot encode the column's type");
                yield unsigned || type == BIT
                        ? typed(KeyValues.UINT, integer(text))
                        : typed(KeyValues.INT, integer(text) ^ Long.MIN_VALUE);
            }
        };
    }

    private int member(String text) {
        require(elements.contains(text), "the column has no such member");
        return elements.indexOf(text);
    }

    private long integer(String text) {
        try {
            return unsigned ? Long.parseUnsignedLong(text) : Long.parseLong(text);
        } catch (NumberFormatException e) {
            throw new IllegalArgumentException(
                    "expected " + (unsigned ? "an unsigned" : "a signed") + " 64-bit integer", e);
        }
    }

    private static byte[] typed(int flag, long bits) {
        return ByteBuffer.allocate(1 + Long.BYTES).put((byte) flag).putLong(bits).array();
    }

    static void require(boolean condition, String reason) {
        if (!condition) {
            throw new IllegalArgumentException(reason);
        }
    }
}
