package org.pdtoolkit.ctl.render;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * The columns that {@code --columns} takes from a command's table. A column's name is its heading
 * in lower case, with or without the part in parentheses: {@code id_hex} for "ID (HEX)".
 *
 * @param key the column of the table that has the first column of the JSON; "#" if both have their
 *     rows in the same order, and "-" if the table lists something else
 */
public record TableColumns(String key, List<String> names) {
    /** Returns whether the rows of the table are not those of the JSON. */
    public boolean hasOwnRows() {
        return key.equals("-");
    }

    /** Returns the cells of each row by column name. */
    static List<Map<String, Object>> rows(Table table) {
        List<Map<String, Object>> rows = new ArrayList<>();
        // A table without headings is a message, such as "no store is in maintenance".
        if (!table.headings().isEmpty()) {
            table.rows().forEach(row -> rows.add(new HashMap<>()));
        }
        for (int column = 0; column < table.headings().size(); column++) {
            String heading = table.headings().get(column).toLowerCase(Locale.ROOT);
            for (String text : List.of(heading, heading.replaceFirst(" \\(.*", ""))) {
                String name = String.join("_", text.split("\\W+", -1)).replaceFirst("_$", "");
                for (int row = 0; row < rows.size(); row++) {
                    rows.get(row).put(name, table.rows().get(row).get(column));
                }
            }
        }
        return rows;
    }

    /**
     * Returns the table's row for each key, or an empty map. Keys that the table spells
     * differently, such as an empty name, get the remaining rows in order if there are as many.
     */
    List<Map<String, Object>> match(Table table, List<Object> keys) {
        Map<Object, List<Map<String, Object>>> byKey = new LinkedHashMap<>();
        for (Map<String, Object> row : rows(table)) {
            byKey.computeIfAbsent(row.get(key), k -> new ArrayList<>()).add(row);
        }
        List<Map<String, Object>> matched = new ArrayList<>();
        for (Object value : keys) {
            List<Map<String, Object>> same = byKey.getOrDefault(Records.cell(value), List.of());
            matched.add(same.isEmpty() ? Map.of() : same.removeFirst());
        }
        List<Map<String, Object>> rest = byKey.values().stream().flatMap(List::stream).toList();
        if (rest.size() == Collections.frequency(matched, Map.of())) {
            Iterator<Map<String, Object>> next = rest.iterator();
            matched.replaceAll(row -> row.isEmpty() ? next.next() : row);
        }
        return matched;
    }
}
