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
import org.pdtoolkit.cluster.access.AuditRecord.FieldChange;
import org.pdtoolkit.units.Secrets;
import org.pdtoolkit.wire.JsonTree;

/** Compares two JSON values field by field. */
final class JsonDiff {
    /**
     * Fields that identify an array element. Elements are paired by these fields rather than by
     * index, so that an insertion does not show up as a change to every later element.
     */
    private static final List<String> NAMES =
            List.of("id", "name", "key", "group_id", "service_id", "store_id");

    private JsonDiff() {}

    /** Parses a body as JSON, or returns it as a string if it is not valid JSON. */
    static Object parsed(byte[] body) {
        try {
            return JsonTree.parse(Bytes.wrap(body));
        } catch (IllegalArgumentException noJson) {
            return new String(body, StandardCharsets.UTF_8).strip();
        }
    }

    static List<FieldChange> between(Object before, Object after) {
        List<FieldChange> found = new ArrayList<>();
        compare("", before, after, false, found);
        return found;
    }

    private static void compare(
            String field, Object before, Object after, boolean secret, List<FieldChange> found) {
        if (Objects.equals(before, after)) {
            return;
        }
        // The order of a rule's constraints matters, and rejected labels may repeat a key.
        boolean whole = field.endsWith("label_constraints") || field.endsWith("reject-leader");
        Map<?, ?> old = whole && before instanceof List<?> ? null : children(before);
        Map<?, ?> now = whole && after instanceof List<?> ? null : children(after);
        if (old == null || now == null) {
            found.add(new FieldChange(field, shown(before, secret), shown(after, secret)));
            return;
        }
        Set<Object> names = new LinkedHashSet<>(old.keySet());
        names.addAll(now.keySet());
        // The ids of array elements are the caller's choice, and say nothing about secrets.
        boolean array = before instanceof List || after instanceof List;
        Object key = (now.isEmpty() ? old : now).get("key");
        for (Object name : names) {
            compare(
                    field.isEmpty() ? name.toString() : field + "." + name,
                    old.get(name),
                    now.get(name),
                    secret || (!array && Secrets.isSecretField(name.toString(), key)),
                    found);
        }
    }

    private static Object shown(Object value, boolean secret) {
        return secret && value != null ? Secrets.HIDDEN : value;
    }

    /**
     * Returns the children of an object or array by name, or null for a value that is compared as a
     * whole.
     */
    private static Map<?, ?> children(Object value) {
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
