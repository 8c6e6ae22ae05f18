package org.pdtoolkit.ctl.render;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.pdtoolkit.ctl.client.Json;

/** Flattens a JSON value into records with flat fields, for tables and CSV. */
final class Records {
    /**
     * The maximum number of fields that a JSON object may have and still count as a wrapper around
     * a list, as in {@code {"count":2,"regions":[...]}}. A larger object is treated as a single
     * record.
     */
    private static final int WRAPPER_FIELDS_MAX = 5;

    private Records() {}

    /**
     * Returns the items of a list, or of the list in a wrapper object such as {@code
     * {"count":2,"regions":[...]}}. Any other value is a single record, including an object that
     * has an id field.
     */
    static List<?> of(Object tree) {
        if (tree instanceof List<?> list) {
            return list;
        }
        if (!(tree instanceof Map<?, ?> map)) {
            return java.util.Collections.singletonList(tree);
        }
        List<?> found = null;
        for (Map.Entry<?, ?> entry : map.entrySet()) {
            String name = entry.getKey().toString();
            if (name.equals("id") || name.endsWith("_id")) {
                return List.of(tree);
            }
            if (entry.getValue() instanceof List<?> list) {
                if (found != null) {
                    return List.of(tree);
                }
                found = list;
            }
        }
        boolean wraps =
                found != null
                        && map.size() <= WRAPPER_FIELDS_MAX
                        && (found.isEmpty() || found.get(0) instanceof Map);
        return wraps ? found : List.of(tree);
    }

    /** Returns the fields of a record. Nested fields get dotted names. */
    static Map<String, Object> fields(Object record) {
        Map<String, Object> fields = new LinkedHashMap<>();
        if (record instanceof Map<?, ?> map) {
            addFields("", map, fields);
        } else if (record instanceof List<?> list) {
            for (int i = 0; i < list.size(); i++) {
                fields.put(Integer.toString(i + 1), list.get(i));
            }
        } else {
            fields.put("value", record);
        }
        return fields;
    }

    /**
     * Returns the field with a dotted name, or {@code null}. A list of labels, each with a key and
     * a value, counts as an object.
     */
    static Object field(Object record, String name) {
        if (record instanceof List<?> labels) {
            return labels.stream()
                    .filter(label -> name.equals(field(label, "key")))
                    .findFirst()
                    .map(label -> field(label, "value"))
                    .orElse(null);
        }
        if (!(record instanceof Map<?, ?> fields)) {
            return null;
        }
        int dot = name.indexOf('.');
        return dot < 0 || fields.containsKey(name)
                ? fields.get(name)
                : field(fields.get(name.substring(0, dot)), name.substring(dot + 1));
    }

    private static void addFields(String prefix, Map<?, ?> map, Map<String, Object> fields) {
        for (Map.Entry<?, ?> entry : map.entrySet()) {
            String name = prefix + entry.getKey();
            if (entry.getValue() instanceof Map<?, ?> inner && !inner.isEmpty()) {
                addFields(name + ".", inner, fields);
            } else {
                fields.put(name, entry.getValue());
            }
        }
    }

    /** Returns the field names of all records, in order of first appearance. */
    static Set<String> names(List<Map<String, Object>> records) {
        Set<String> names = new LinkedHashSet<>();
        for (Map<String, Object> record : records) {
            names.addAll(record.keySet());
        }
        return names;
    }

    /** Formats a value for one cell. A list of scalars is comma-separated. */
    static String cell(Object value) {
        if (value == null) {
            return "";
        }
        if (value instanceof Map) {
            return Json.compact(value);
        }
        if (!(value instanceof List<?> list)) {
            return value.toString();
        }
        List<String> texts = new ArrayList<>();
        for (Object item : list) {
            if (item instanceof Map || item instanceof List) {
                return Json.compact(value);
            }
            texts.add(String.valueOf(item));
        }
        return String.join(",", texts);
    }
}
