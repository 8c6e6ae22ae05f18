package org.pdtoolkit.ctl.command.kv;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.pdtoolkit.api.JsonNumber;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.ctl.cli.Resources;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.Json;
import org.pdtoolkit.ctl.text.Times;

/**
 * A value decoded by the type that {@code kv-records.txt} gives its key.
 *
 * @param value a {@link Json} value
 * @param expected the type of the key if the value is not valid for it, otherwise empty
 */
record StoredValue(String type, Object value, String expected) {
    static final String TEXT = "text";

    private static final String HEX = "hex";
    private static final List<String> ELECTION_FIELDS =
            List.of(
                    "unix_ms",
                    "term",
                    "leader",
                    "previous",
                    "leaderless_ms",
                    "claim_ms",
                    "prepare_ms",
                    "cause");

    /**
     * A line of the table. Most keys differ in the prefix, so the pattern is compiled on demand.
     */
    private static final class Row {
        private final String template;
        private final String prefix;
        private final String type;
        private volatile Pattern pattern;

        Row(String line) {
            String[] words = line.split(" ", 2);
            template = words[0].replace("~", "/pd/<n>");
            prefix = template.replace('*', '<').split("<", 2)[0];
            type = words[1];
        }

        boolean matches(String key) {
            if (!key.startsWith(prefix)) {
                return false;
            }
            if (pattern == null) {
                String regex = template.replace("<n>", "\\d+").replace("*", ".+");
                pattern = Pattern.compile(regex, Pattern.DOTALL);
            }
            return pattern.matcher(key).matches();
        }
    }

    private static final List<Row> ROWS =
            Resources.text("kv-records.txt")
                    .lines()
                    .filter(line -> !line.isEmpty() && !line.startsWith("#"))
                    .map(Row::new)
                    .toList();

    /** Decodes a value. Falls back to {@link #plain}, because any etcd client can write any key. */
    static StoredValue decode(Bytes key, Bytes value) {
        String type = typeOf(key.toUtf8());
        if (type.equals(TEXT)) {
            return plain(value);
        }
        try {
            return new StoredValue(type, parse(type, value), "");
        } catch (CtlException | IllegalArgumentException e) {
            StoredValue plain = plain(value);
            return new StoredValue(plain.type(), plain.value(), type);
        }
    }

    private static String typeOf(String key) {
        for (Row row : ROWS) {
            if (row.matches(key)) {
                return row.type;
            }
        }
        return TEXT;
    }

    /** Returns the value as text, or in hex if it is not UTF-8 or has control characters. */
    static StoredValue plain(Bytes value) {
        String text = utf8(value);
        return text == null || hasControls(text)
                ? new StoredValue(HEX, value.toHex(), "")
                : new StoredValue(TEXT, text, "");
    }

    private static boolean hasControls(String text) {
        for (char c : text.toCharArray()) {
            if (Character.isISOControl(c) && "\n\r\t".indexOf(c) < 0) {
                return true;
            }
        }
        return false;
    }

    /** Returns the decoded bytes, or {@code null} if they are not valid UTF-8. */
    static String utf8(Bytes bytes) {
        String lenient = bytes.toUtf8();
        if (lenient.indexOf('\uFFFD') < 0) {
            return lenient;
        }
        try {
            return StandardCharsets.UTF_8.newDecoder().decode(bytes.asByteBuffer()).toString();
        } catch (CharacterCodingException e) {
            return null;
        }
    }

    /** Returns the type, with a remark if the value is invalid. */
    String label() {
        return expected.isEmpty() ? type : type + ", not a valid " + expected;
    }

    private static Object parse(String type, Bytes value) {
        return switch (type) {
            case HEX -> value.toHex();
            case "json" -> Json.parse(value.toUtf8());
            case "u64" -> JsonNumber.unsigned(u64(value));
            case "unix-nanos" ->
                    timed("unix_nanos", u64(value), Instant.EPOCH.plusNanos(u64(value)));
            case "tso" -> tso(Long.parseUnsignedLong(value.toUtf8()));
            case "tso-hex" -> tso(Long.parseUnsignedLong(value.toUtf8(), 16));
            case "fields" -> fields(value.toUtf8());
            case "election" -> election(value.toUtf8());
            case "event" -> event(value);
            default -> ProtoSchema.decode(type, value.toArray());
        };
    }

    private static long u64(Bytes value) {
        if (value.size() != Long.BYTES) {
            throw new IllegalArgumentException("expected 8 bytes");
        }
        return value.toLong();
    }

    private static Map<String, Object> tso(long timestamp) {
        return timed("tso", timestamp, Times.ofTso(timestamp));
    }

    private static Map<String, Object> timed(String name, long number, Instant time) {
        Map<String, Object> tree = new LinkedHashMap<>();
        tree.put(name, JsonNumber.unsigned(number));
        // 0 means that the value was never set, and the maximum that it has no bound.
        if (number > 0) {
            tree.put("time", time.toString());
        }
        return tree;
    }

    private static Map<String, Object> fields(String text) {
        Map<String, Object> tree = new LinkedHashMap<>();
        for (String field : text.split(" ", -1)) {
            String[] parts = field.split("=", 2);
            if (parts.length != 2) {
                throw new IllegalArgumentException("expected name=value");
            }
            tree.put(parts[0], parts[1]);
        }
        return tree;
    }

    private static Map<String, Object> event(Bytes value) {
        ByteBuffer in = value.asByteBuffer();
        int name = Long.BYTES + Integer.BYTES;
        int payload = value.size() < name ? -1 : name + in.getInt(in.position() + Long.BYTES);
        if (payload < name || payload > value.size()) {
            throw new IllegalArgumentException("expected a time and a member name");
        }
        Map<String, Object> tree = new LinkedHashMap<>();
        tree.put("time", Instant.ofEpochMilli(in.getLong()).toString());
        tree.put("member", Bytes.copyOf(value.toArray(), name, payload).toUtf8());
        tree.put("payload", Bytes.copyOf(value.toArray(), payload, value.size()).toHex());
        return tree;
    }

    private static Map<String, Object> election(String text) {
        String[] parts = text.split("\t", ELECTION_FIELDS.size());
        if (parts.length != ELECTION_FIELDS.size()) {
            throw new IllegalArgumentException("too few fields");
        }
        Map<String, Object> tree = new LinkedHashMap<>();
        tree.put("time", Instant.ofEpochMilli(Long.parseLong(parts[0])).toString());
        for (int i = 0; i < parts.length; i++) {
            String name = ELECTION_FIELDS.get(i);
            boolean numeric = name.endsWith("_ms") || name.equals("term");
            tree.put(name, numeric ? (Object) Long.parseLong(parts[i]) : parts[i]);
        }
        return tree;
    }
}
