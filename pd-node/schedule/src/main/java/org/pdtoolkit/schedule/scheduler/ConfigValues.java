package org.pdtoolkit.schedule.scheduler;

import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.pdtoolkit.schedule.region.KeySpan;
import org.pdtoolkit.schedule.store.Ids;

/** Parses the JSON values of scheduler configurations, both from requests and from storage. */
final class ConfigValues {
    private static final int NAME_LENGTH_MAX = 256;

    private ConfigValues() {}

    /**
     * Returns the value if it is an integer within the bounds, or else null. JSON has only one
     * number type, so {@code 3.0} counts as an integer.
     */
    static Long integerInRange(Object value, long min, long max) {
        if (!(value instanceof Number number)) {
            return null;
        }
        double exact = number.doubleValue();
        if (!(number instanceof Long) && !(Math.abs(exact) < Long.MAX_VALUE)) {
            return null;
        }
        long whole = number instanceof Long integer ? integer : (long) exact;
        return exact == whole && whole >= min && whole <= max ? (Long) whole : null;
    }

    /** Returns the stored number if it is from 1 to {@code max}, or else the default. */
    static int stored(Map<String, Object> config, String name, int byDefault, int max) {
        Long value = integerInRange(config.get(name), 1, max);
        return value == null ? byDefault : value.intValue();
    }

    /**
     * Validates the length of a client-supplied name and returns the name. Throws if it is too
     * long.
     */
    static String name(String setting, String name) {
        return name(setting, name, NAME_LENGTH_MAX);
    }

    static String name(String setting, String name, int lengthMax) {
        if (name.length() > lengthMax) {
            throw SchedulerRequestException.invalid(
                    setting
                            + " has "
                            + name.length()
                            + " characters, expected at most "
                            + lengthMax);
        }
        return name;
    }

    /**
     * Returns a copy with every integer converted to {@code Long}, so that configurations can be
     * compared.
     */
    static Map<String, Object> normalize(Map<String, Object> config) {
        Map<String, Object> normal = new LinkedHashMap<>();
        config.forEach((name, value) -> normal.put(name, normalizeValue(value)));
        return normal;
    }

    private static Object normalizeValue(Object value) {
        if (value instanceof Map<?, ?> map) {
            Map<String, Object> normal = new LinkedHashMap<>();
            map.forEach((name, part) -> normal.put(String.valueOf(name), normalizeValue(part)));
            return normal;
        }
        if (value instanceof Collection<?> list) {
            return list.stream().map(ConfigValues::normalizeValue).toList();
        }
        Long whole = integerInRange(value, Long.MIN_VALUE, Long.MAX_VALUE);
        return whole == null ? value : whole;
    }

    /** Returns the ids in a list, ignoring all other elements. */
    static List<Long> ids(Object plain) {
        List<Long> ids = new ArrayList<>();
        if (plain instanceof Collection<?> list) {
            for (Object id : list) {
                Optional.ofNullable(Ids.of(id)).ifPresent(ids::add);
            }
        }
        return ids;
    }

    /** Returns the first id of a list, or 0 if there is none. */
    static long firstId(Object plain) {
        List<Long> ids = ids(plain);
        return ids.isEmpty() ? 0 : ids.get(0);
    }

    /** Converts stores and their ranges to configuration values, keyed by store id as a string. */
    static Map<String, Object> plain(Map<Long, List<KeySpan>> stores) {
        Map<String, Object> plain = new TreeMap<>();
        stores.forEach((id, spans) -> plain.put(Long.toUnsignedString(id), Ranges.plain(spans)));
        return plain;
    }

    static TreeMap<Long, List<KeySpan>> stores(Object plain) {
        TreeMap<Long, List<KeySpan>> stores = new TreeMap<>(Long::compareUnsigned);
        if (plain instanceof Map<?, ?> map) {
            map.forEach((id, spans) -> stores.put(storeId(String.valueOf(id)), Ranges.of(spans)));
        }
        return stores;
    }

    static long storeId(String text) {
        try {
            return Long.parseUnsignedLong(text);
        } catch (NumberFormatException e) {
            throw SchedulerRequestException.invalid(
                    "invalid store id: expected an unsigned integer, got " + text);
        }
    }

    /** Returns the Go type name of a decoded JSON value, as used in PD's error messages. */
    static String goType(Object value) {
        if (value instanceof String) {
            return "string";
        }
        if (value instanceof Boolean) {
            return "bool";
        }
        return value instanceof Collection<?> ? "[]interface {}" : "map[string]interface {}";
    }

    /** Returns the JSON type name of a value. */
    static String jsonType(Object value) {
        if (value instanceof Number) {
            return "number " + value;
        }
        if (value instanceof Collection<?>) {
            return "array";
        }
        return value instanceof Map<?, ?> ? "object" : goType(value);
    }
}
