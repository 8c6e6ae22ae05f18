package org.pdtoolkit.ctl.tidb;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.pdtoolkit.ctl.client.Json;
import org.pdtoolkit.ctl.client.JsonNumbers;

/**
 * The columns in the keys of a table. An empty list of columns means that their types are unknown.
 *
 * @param row the clustered primary key, or else the row id
 * @param indexes the columns of each index, by its id
 * @param clustered whether the row's key has typed values instead of one integer
 */
public record KeyLayout(
        List<KeyColumn> row, Map<Long, List<KeyColumn>> indexes, boolean clustered) {
    static final KeyLayout UNKNOWN = new KeyLayout(List.of(), Map.of(), false);
    static final KeyColumn ROW_ID = KeyColumn.handle("_tidb_rowid", KeyColumn.ROW_HANDLE, false);

    /** Parses a table in the JSON of TiDB's status port. */
    static KeyLayout parse(Object table) {
        List<?> all = Json.list(table, "cols");
        boolean clustered = TableInfo.is(table, "is_common_handle");
        List<KeyColumn> row = all.isEmpty() || clustered ? List.of() : List.of(ROW_ID);
        for (Object column : TableInfo.is(table, "pk_is_handle") ? all : List.of()) {
            if ((KeyColumn.number(Json.field(column, "type"), "Flag") & KeyColumn.PRIMARY_KEY_FLAG)
                    != 0) {
                KeyColumn key = KeyColumn.parse(column, 0);
                row = List.of(KeyColumn.handle(key.name(), KeyColumn.ROW_HANDLE, key.unsigned()));
            }
        }
        Map<Long, List<KeyColumn>> indexes = new HashMap<>();
        for (Object index : Json.list(table, "index_info")) {
            if (clustered && TableInfo.is(index, "is_primary")) {
                row = columns(index, all);
            } else {
                indexes.put(JsonNumbers.unsigned(index, "id"), columns(index, all));
            }
        }
        return new KeyLayout(row, Map.copyOf(indexes), clustered);
    }

    private static List<KeyColumn> columns(Object index, List<?> all) {
        List<KeyColumn> columns = new ArrayList<>();
        for (Object part : Json.list(index, "idx_cols")) {
            int offset = KeyColumn.number(part, "offset");
            if (offset >= all.size()) {
                return List.of();
            }
            columns.add(KeyColumn.parse(all.get(offset), KeyColumn.number(part, "length")));
        }
        return List.copyOf(columns);
    }

    /** Adds the fields that {@link #parse} reads to the JSON of a table and of its indexes. */
    void addTo(Map<String, Object> table, List<Map<String, Object>> indexList) {
        List<Object> all = new ArrayList<>();
        for (Map<String, Object> index : indexList) {
            index.put(
                    "idx_cols",
                    append(indexes.getOrDefault((Long) index.get("id"), List.of()), all));
        }
        List<Object> primary = append(row, all);
        if (clustered) {
            indexList.add(new TreeMap<>(Map.of("is_primary", true, "idx_cols", primary)));
        }
        table.put(clustered ? "is_common_handle" : "pk_is_handle", true);
        table.put("cols", all);
    }

    private static List<Object> append(List<KeyColumn> columns, List<Object> all) {
        List<Object> references = new ArrayList<>();
        for (KeyColumn column : columns) {
            references.add(new TreeMap<>(Map.of("offset", all.size(), "length", column.prefix())));
            all.add(column.json());
        }
        return references;
    }

    /** Returns the columns of an index entry, which ends with the key of its row. */
    List<KeyColumn> entry(long index) {
        List<KeyColumn> columns = new ArrayList<>(indexes.getOrDefault(index, List.of()));
        if (!columns.isEmpty()) {
            row.forEach(key ->
                    columns.add(
                            clustered
                                    ? key
                                    : KeyColumn.handle(
                                            key.name(), KeyColumn.INDEX_HANDLE, key.unsigned())));
        }
        return columns;
    }
}
