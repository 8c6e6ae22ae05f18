package org.pdtoolkit.ctl.keys;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Converts between region keys and a readable table notation, without loss. For TiDB keys, {@code
 * t45} is table 45, {@code t45_r7} is its row 7, and {@code t45_i2('a',5)} is an entry of its index
 * 2; the prefix {@code x3/} selects keyspace 3. Other keys are backslash-escaped, as in TiKV's
 * logs.
 */
public final class KeyText {
    private static final Pattern TABLE =
            Pattern.compile(
                    "t(-?\\d{1,19})(?:_(?:r(-?\\d{1,19})?|i(-?\\d{1,19})?)(?:\\((.*)\\))?)?",
                    Pattern.DOTALL);
    private static final Pattern SPACE =
            Pattern.compile("([xr])(\\d{1,8})(?:/(.*))?", Pattern.DOTALL);
    private static final int PREFIX_BYTES = 4;
    private static final int TABLE_BYTES = 9;
    private static final int KIND_BYTES = 2;

    private KeyText() {}

    /** Returns whether a text is a table's key in this notation, such as {@code t45_r7}. */
    public static boolean isTableKey(String text) {
        return table(text) != null;
    }

    /**
     * Formats an encoded region key in table notation, such as {@code t45_r7}, or else with
     * backslash escapes.
     */
    public static String of(byte[] key) {
        byte[] inner = Memcomparable.decode(key);
        String text = inner == null ? null : named(inner);
        // Use the table notation only if parsing it gives back the same key. Otherwise, as for a
        // truncated key or a key with a suffix, use backslash escapes.
        return text != null && Arrays.equals(key, parse(text)) ? text : plain(key);
    }

    /**
     * Formats a key in table notation, such as {@code t45_r7}. The key must already be decoded by
     * {@link Memcomparable}. Returns {@code null} if it is not a table or keyspace key.
     */
    static String named(byte[] key) {
        String text = ofKeyspace(key);
        return text == null ? ofTable(key) : text;
    }

    /**
     * Parses text such as {@code t45_r7} into an encoded region key. This is the inverse of {@link
     * #of}.
     *
     * @throws org.pdtoolkit.ctl.client.CtlException if the text is invalid
     */
    static byte[] parse(String text) {
        Matcher space = SPACE.matcher(text);
        if (!space.matches() || Integer.parseInt(space.group(2)) > KeyspaceKeys.ID_MAX) {
            byte[] table = table(text);
            return table == null ? Keys.parse(text, "encode") : Memcomparable.encode(table);
        }
        ByteArrayOutputStream key = new ByteArrayOutputStream();
        int prefix = text.charAt(0) << 24 | Integer.parseInt(space.group(2));
        key.writeBytes(ByteBuffer.allocate(PREFIX_BYTES).putInt(prefix).array());
        String rest = space.group(3) == null ? "" : space.group(3);
        byte[] table = table(rest);
        key.writeBytes(table == null ? Keys.parse(rest, "encode") : table);
        return Memcomparable.encode(key.toByteArray());
    }

    /**
     * Escapes a key with backslashes, so that the result cannot be mistaken for a table key such as
     * {@code t45} or a keyspace prefix such as {@code x3/}.
     */
    private static String plain(byte[] key) {
        String text = Keys.escape(key);
        boolean taken = TABLE.matcher(text).matches() || SPACE.matcher(text).matches();
        return taken ? Keys.octal(key[0]) + text.substring(1) : text;
    }

    private static String ofKeyspace(byte[] key) {
        boolean prefixed = key.length >= PREFIX_BYTES && (key[0] == 'x' || key[0] == 'r');
        if (!prefixed || isText(key, 1, PREFIX_BYTES)) {
            return null;
        }
        int id = ByteBuffer.wrap(key).getInt() & KeyspaceKeys.ID_MAX;
        String name = (char) key[0] + Integer.toString(id);
        byte[] rest = Arrays.copyOfRange(key, PREFIX_BYTES, key.length);
        if (rest.length == 0) {
            return name;
        }
        String table = ofTable(rest);
        if (table != null && Arrays.equals(rest, table(table))) {
            return name + "/" + table;
        }
        return name + "/" + plain(rest);
    }

    /**
     * Formats a TiDB table key as text such as {@code t45_r7}. Returns {@code null} for any other
     * key.
     */
    private static String ofTable(byte[] key) {
        if (key.length < TABLE_BYTES || key[0] != 't' || isText(key, 1, TABLE_BYTES)) {
            return null;
        }
        ByteBuffer bytes = ByteBuffer.wrap(key, 1, key.length - 1);
        String table = "t" + number(bytes);
        if (!bytes.hasRemaining()) {
            return table;
        }
        boolean known = bytes.remaining() >= KIND_BYTES && bytes.get() == '_';
        char kind = known ? (char) bytes.get() : 0;
        if (kind != 'r' && kind != 'i') {
            return null;
        }
        String head = table + "_" + kind;
        int left = bytes.remaining();
        if (left == 0) {
            return head;
        }
        if (kind == 'i' && left >= Long.BYTES || left == Long.BYTES) {
            head += number(bytes);
        }
        return bytes.hasRemaining() ? head + "(" + KeyValues.of(bytes) + ")" : head;
    }

    /**
     * Parses a TiDB table key such as {@code t45_r7}. Returns {@code null} if the text does not
     * have that form.
     */
    private static byte[] table(String text) {
        Matcher parts = TABLE.matcher(text);
        if (!parts.matches()) {
            return null;
        }
        ByteArrayOutputStream key = new ByteArrayOutputStream();
        key.write('t');
        try {
            key.writeBytes(number(parts.group(1)));
            int kind = text.indexOf('_');
            if (kind > 0) {
                key.write('_');
                key.write(text.charAt(kind + 1));
            }
            for (int group = 2; group <= 3; group++) {
                if (parts.group(group) != null) {
                    key.writeBytes(number(parts.group(group)));
                }
            }
            if (parts.group(4) != null) {
                key.writeBytes(KeyValues.parse(parts.group(4)));
            }
        } catch (NumberFormatException e) {
            return null;
        }
        return key.toByteArray();
    }

    /**
     * Reads a signed integer whose sign bit is flipped so that byte order matches numeric order.
     */
    private static long number(ByteBuffer bytes) {
        return bytes.getLong() ^ Long.MIN_VALUE;
    }

    private static byte[] number(String text) {
        return ByteBuffer.allocate(Long.BYTES)
                .putLong(Long.parseLong(text) ^ Long.MIN_VALUE)
                .array();
    }

    private static boolean isText(byte[] key, int from, int until) {
        String text = new String(key, from, until - from, StandardCharsets.ISO_8859_1);
        return text.chars().allMatch(c -> c >= 0x20 && c < 0x7f);
    }
}
