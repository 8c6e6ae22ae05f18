package org.pdtoolkit.ctl.tidb;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.pdtoolkit.api.TidbApi;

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

    static KeyLayout of(TidbApi.Table table) {
        List<TidbApi.Column> all = table.cols();
        boolean clustered = table.isCommonHandle();
        List<KeyColumn> row = all.isEmpty() || clustered ? List.of() : List.of(ROW_ID);
        for (TidbApi.Column column : all) {
            if (table.pkIsHandle() && (column.type().flags() & KeyColumn.PRIMARY_KEY_FLAG) != 0) {
                KeyColumn key = KeyColumn.of(column, 0);
                row = List.of(KeyColumn.handle(key.name(), KeyColumn.ROW_HANDLE, key.unsigned()));
            }
        }
        Map<Long, List<KeyColumn>> indexes = new HashMap<>();
        for (TidbApi.Index index : table.indexInfo()) {
            if (clustered && index.isPrimary()) {
                row = columns(index, all);
            } else {
                indexes.put(index.id(), columns(index, all));
            }
        }
        return new KeyLayout(row, Map.copyOf(indexes), clustered);
    }

    private static List<KeyColumn> columns(TidbApi.Index index, List<TidbApi.Column> all) {
        List<KeyColumn> columns = new ArrayList<>();
        for (TidbApi.IndexColumn part : index.idxCols()) {
            if (part.offset() < 0 || part.offset() >= all.size()) {
                return List.of();
            }
            columns.add(KeyColumn.of(all.get((int) part.offset()), part.length()));
        }
        return List.copyOf(columns);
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
