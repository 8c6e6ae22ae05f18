package org.pdtoolkit.ctl.keys;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The key of a region as a text that people can read and type; each key has one, and it leads back
 * to the same bytes. TiDB's keys become {@code t45} for a table, {@code t45_r7} for row 7 of it and
 * {@code t45_i2('a',5)} for an entry of its second index; {@code x3/} in front of them names the
 * keyspace. All others are shown with backslashes, as the logs of stores do it.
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

    /** The text of a key as PD has it. */
    public static String of(byte[] key) {
        byte[] inner = OrderedBytes.decode(key);
        String text = inner == null ? null : named(inner);
        // A key that was cut, or has something behind it, is not what such a text stands for.
        return text != null && Arrays.equals(key, parse(text)) ? text : plain(key);
    }

    /** The name of a key without the groups that stores make of it; {@code null} for none. */
    static String named(byte[] key) {
        String text = ofKeyspace(key);
        return text == null ? ofTable(key) : text;
    }

    /**
     * The key behind such a text.
     *
     * @throws org.pdtoolkit.ctl.client.CtlException when there is none
     */
    static byte[] parse(String text) {
        Matcher space = SPACE.matcher(text);
        if (!space.matches() || Integer.parseInt(space.group(2)) > KeyspaceKeys.ID_MAX) {
            byte[] table = table(text);
            return table == null ? Keys.parse(text, "encode") : OrderedBytes.encode(table);
        }
        ByteArrayOutputStream key = new ByteArrayOutputStream();
        int prefix = text.charAt(0) << 24 | Integer.parseInt(space.group(2));
        key.writeBytes(ByteBuffer.allocate(PREFIX_BYTES).putInt(prefix).array());
        String rest = space.group(3) == null ? "" : space.group(3);
        byte[] table = table(rest);
        key.writeBytes(table == null ? Keys.parse(rest, "encode") : table);
        return OrderedBytes.encode(key.toByteArray());
    }

    /** Escaped, and never what would be read as a table or a keyspace. */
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

    /** {@code null} when it is the key of no table. */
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

    /** {@code null} when the text names no table. */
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

    /** With the sign turned over, so that it sorts as bytes. */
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
