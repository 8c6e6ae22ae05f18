package org.pdtoolkit.ctl.render;

import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.pdtoolkit.ctl.client.Json;

/**
 * The columns of a list, and the place of its rows in a result. Neither depends on the data.
 *
 * @param source where the rows are, in the notation that {@code columns.txt} describes
 * @param all the columns that come from the JSON; the first identifies a row
 * @param fromTable the columns that come from the command's table
 * @param selected the columns to print, in order
 */
public record Columns(
        String source, List<String> all, TableColumns fromTable, List<String> selected) {
    /** Returns a copy that prints other columns. */
    public Columns select(List<String> names) {
        return new Columns(source, all, fromTable, names);
    }

    /** Returns whether a selected column is only in the command's table. */
    public boolean needsTable() {
        return selected.stream().anyMatch(this::isOnlyInTable);
    }

    private boolean isOnlyInTable(String name) {
        return fromTable.names().contains(name) && !all.contains(name);
    }

    /** Returns the selected values of each row; {@code null} for an absent field. */
    List<List<Object>> rows(View view, Object tree) {
        if (needsTable() && fromTable.hasOwnRows()) {
            return TableColumns.rows(view.table()).stream()
                    .map(row -> selected.stream().map(row::get).toList())
                    .toList();
        }
        List<?> items = source.equals("table") ? view.table().rows() : items(tree);
        List<Map<String, Object>> added =
                needsTable()
                        ? fromTable.match(
                                view.table(),
                                items.stream().map(item -> value(item, all.getFirst())).toList())
                        : Collections.nCopies(items.size(), Map.of());
        List<List<Object>> rows = new ArrayList<>();
        for (Object item : items) {
            Map<String, Object> cells = added.get(rows.size());
            Map<String, Object> extra = view.extraColumns(item);
            rows.add(
                    selected.stream()
                            .map(name ->
                                    isOnlyInTable(name)
                                            ? cells.get(name)
                                            : extra.getOrDefault(name, value(item, name)))
                            .toList());
        }
        return rows;
    }

    /** A value or a list without field names fills the first columns. */
    private Object value(Object item, String name) {
        if (item instanceof Map) {
            return Records.field(item, name);
        }
        List<?> values = item instanceof List<?> list ? list : Collections.singletonList(item);
        int index = all.indexOf(name);
        return index >= 0 && index < values.size() ? values.get(index) : null;
    }

    private List<?> items(Object tree) {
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
        if (object.containsKey(all.get(0)) || Records.field(object, all.get(0)) != null) {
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
            if (object.get(name) instanceof Map<?, ?> values) {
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
