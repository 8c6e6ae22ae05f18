package org.pdtoolkit.ctl.render;

import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.pdtoolkit.ctl.client.Json;

/**
 * The columns of a list, and the place of its rows in a result. Unlike the default columns of
 * {@link Records}, neither depends on the data.
 *
 * @param source where the rows are, in the notation that {@code columns.txt} describes
 * @param all the list's columns; the first identifies a row
 * @param selected the columns to print, in order
 */
public record Columns(String source, List<String> all, List<String> selected) {
    /** Returns the selected values of each row; {@code null} for an absent field. */
    List<List<Object>> rows(View view) {
        List<List<Object>> rows = new ArrayList<>();
        for (Object item : items(view)) {
            Map<String, Object> fields = fields(item);
            if (item instanceof Map) {
                fields.putAll(view.extraColumns(item));
            }
            rows.add(selected.stream().map(fields::get).toList());
        }
        return rows;
    }

    /** A value or a list without field names fills the first columns. */
    private Map<String, Object> fields(Object item) {
        if (item instanceof Map) {
            return Records.fields(item);
        }
        List<?> values = item instanceof List<?> list ? list : List.of(item);
        Map<String, Object> fields = new LinkedHashMap<>();
        for (int i = 0; i < Math.min(values.size(), all.size()); i++) {
            fields.put(all.get(i), values.get(i));
        }
        return fields;
    }

    private List<?> items(View view) {
        if (source.equals("table")) {
            return view.table().rows();
        }
        Object tree = view.tree();
        if (tree instanceof List<?> list) {
            return list.stream().filter(item -> item != null).toList();
        }
        if (!(tree instanceof Map<?, ?> object)) {
            return List.of();
        }
        if (source.endsWith("[]")
                && object.get(source.substring(0, source.length() - 2)) instanceof List<?> list) {
            return list;
        }
        if (Records.fields(object).containsKey(all.get(0))) {
            return List.of(object);
        }
        return switch (source) {
            case "{}" -> entries(object);
            case "*{}" -> entries(transposed(object));
            default -> List.of();
        };
    }

    private List<Object> entries(Map<?, ?> object) {
        List<Object> items = new ArrayList<>();
        object.forEach((key, entry) -> {
            for (Object value :
                    entry instanceof List<?> list ? list : Collections.singletonList(entry)) {
                Map<Object, Object> item = new LinkedHashMap<>();
                if (value instanceof Map<?, ?> fields) {
                    item.putAll(fields);
                } else {
                    item.put(all.get(1), value);
                }
                item.put(all.get(0), key);
                items.add(item);
            }
        });
        return items;
    }

    /** Turns {@code {metric: {store: value}}} into {@code {store: {metric: value}}}. */
    private static Map<Object, Map<Object, Object>> transposed(Map<?, ?> object) {
        Map<Object, Map<Object, Object>> byKey = new LinkedHashMap<>();
        for (Object name : object.keySet()) {
            if (Json.field(object, name.toString()) instanceof Map<?, ?> values) {
                values.forEach((key, value) ->
                        byKey.computeIfAbsent(key, k -> new LinkedHashMap<>()).put(name, value));
            }
        }
        return byKey;
    }

    Table table(List<List<Object>> rows, boolean withHeadings) {
        return new Table(
                withHeadings
                        ? selected.stream().map(name -> name.toUpperCase(Locale.ROOT)).toList()
                        : List.of(),
                rows.stream().map(row -> row.stream().map(Records::cell).toList()).toList());
    }
}
