package org.pdtoolkit.cluster.record;

import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.region.KeySpan;
import org.pdtoolkit.schedule.rule.RuleRefused;
import org.pdtoolkit.wire.JsonTree;

/**
 * Reads fields from the stored JSON of placement rules, label rules and affinity groups. A missing
 * or null field has its zero value, as in Go. A field of the wrong type throws {@link
 * IllegalArgumentException} instead, so that a corrupt {@code start_key} cannot make a rule apply
 * to all keys.
 */
public final class StoredJson {
    private StoredJson() {}

    /**
     * Parses a stored record that scheduling depends on, such as a placement rule. If the record is
     * invalid, reports it as a failure that blocks scheduling.
     *
     * @return the parsed value, or null if the record is deleted or invalid
     */
    public static <T> T orReport(
            Cluster cluster, String path, Bytes record, BiFunction<String, Bytes, T> parser) {
        try {
            return record == null ? null : parser.apply(path, record);
        } catch (IllegalArgumentException | RuleRefused e) {
            cluster.failures().blockingRecord(path, e.getMessage());
            return null;
        }
    }

    /**
     * Returns the key ranges to which an invalid record applies, or all keys if those are invalid
     * too.
     *
     * @param ranges selects the objects with a {@code start_key} and an {@code end_key}
     */
    public static List<KeySpan> spans(Bytes record, Function<Map<?, ?>, List<Map<?, ?>>> ranges) {
        List<KeySpan> spans = new ArrayList<>();
        try {
            for (Map<?, ?> range : ranges.apply(object(record))) {
                Bytes start = Bytes.wrap(HexFormat.of().parseHex(string(range, "start_key")));
                Bytes end = Bytes.wrap(HexFormat.of().parseHex(string(range, "end_key")));
                if (!end.isEmpty() && start.compareTo(end) >= 0) {
                    return List.of(KeySpan.ALL);
                }
                spans.add(new KeySpan(start, end));
            }
        } catch (IllegalArgumentException e) {
            return List.of(KeySpan.ALL);
        }
        return spans.isEmpty() ? List.of(KeySpan.ALL) : spans;
    }

    public static Map<?, ?> object(Bytes record) {
        if (JsonTree.parse(record) instanceof Map<?, ?> fields) {
            return fields;
        }
        throw new IllegalArgumentException("the record is not a JSON object");
    }

    /** Checks that the id in a record agrees with the path of the record. */
    public static void requirePath(String path, String expected) {
        if (!path.equals(expected)) {
            throw new IllegalArgumentException(
                    "the id in the record does not match its key; expected the key " + expected);
        }
    }

    public static String string(Map<?, ?> json, String name) {
        return field(json, name, String.class, "a string", "");
    }

    public static long integer(Map<?, ?> json, String name) {
        return field(json, name, Long.class, "a 64-bit integer", 0L);
    }

    public static boolean flag(Map<?, ?> json, String name) {
        return field(json, name, Boolean.class, "true or false", false);
    }

    public static List<?> list(Map<?, ?> json, String name) {
        return field(json, name, List.class, "an array", List.of());
    }

    /**
     * Returns the items of a JSON array as objects. An item that is not an object becomes an empty
     * map.
     */
    public static List<Map<?, ?>> objects(List<?> items) {
        return items.stream()
                .<Map<?, ?>>map(item -> item instanceof Map<?, ?> fields ? fields : Map.of())
                .toList();
    }

    private static <T> T field(
            Map<?, ?> json, String name, Class<T> type, String expected, T zero) {
        Object value = json.get(name);
        if (value != null && !type.isInstance(value)) {
            throw new IllegalArgumentException("invalid " + name + ": expected " + expected);
        }
        return value == null ? zero : type.cast(value);
    }
}
