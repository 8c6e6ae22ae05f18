package org.pdtoolkit.pdapi.access;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.wire.JsonTree;

/** What differs between two JSON values, field by field. */
final class Differences {
    /** Fields that name an item of an array, so that a new one does not shift all behind it. */
    private static final List<String> NAMES =
            List.of("id", "name", "key", "group_id", "service_id");

    /** Null stands for a field that is not there. */
    record Difference(String field, Object before, Object after) {}

    private Differences() {}

    /** The JSON value of a body, or its text if it is no JSON. */
    static Object parsed(byte[] body) {
        try {
            return JsonTree.parse(Bytes.wrap(body));
        } catch (IllegalArgumentException noJson) {
            return new String(body, StandardCharsets.UTF_8).strip();
        }
    }

    static List<Difference> between(Object before, Object after) {
        List<Difference> found = new ArrayList<>();
        compare("", before, after, found);
        return found;
    }

    private static void compare(String field, Object before, Object after, List<Difference> found) {
        if (Objects.equals(before, after)) {
            return;
        }
        Map<?, ?> old = parts(before);
        Map<?, ?> now = parts(after);
        if (old == null || now == null) {
            found.add(new Difference(field, before, after));
            return;
        }
        Set<Object> names = new LinkedHashSet<>(old.keySet());
        names.addAll(now.keySet());
        for (Object name : names) {
            compare(
                    field.isEmpty() ? name.toString() : field + "." + name,
                    old.get(name),
                    now.get(name),
                    found);
        }
    }

    /** The parts of a value by name; null for one that is compared whole. */
    private static Map<?, ?> parts(Object value) {
        if (value == null) {
            return Map.of();
        }
        if (!(value instanceof List<?> items)) {
            return value instanceof Map<?, ?> fields ? fields : null;
        }
        Map<String, Object> named = new LinkedHashMap<>();
        for (Object item : items) {
            if (!(item instanceof Map<?, ?> fields)) {
                return null;
            }
            String name =
                    NAMES.stream()
                            .map(fields::get)
                            .filter(Objects::nonNull)
                            .map(Object::toString)
                            .findFirst()
                            .orElse(Integer.toString(named.size()));
            if (named.put(name, item) != null) {
                return null;
            }
        }
        return named;
    }
}
