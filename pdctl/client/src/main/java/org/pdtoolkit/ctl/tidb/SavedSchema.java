package org.pdtoolkit.ctl.tidb;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.pdtoolkit.ctl.client.Json;

/** The tables that a debug bundle has saved. */
public final class SavedSchema implements Schema {
    private final Map<String, List<TableInfo>> databases =
            new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
    private final Map<Long, TableInfo> byId = new HashMap<>();

    /** Parses the result of {@link #json}. */
    SavedSchema(String json) {
        for (Object item : Json.items(Json.parse(json))) {
            TableInfo table = TableInfo.parse(Json.text(item, "database"), item);
            databases.computeIfAbsent(table.database(), name -> new ArrayList<>()).add(table);
            table.ids().forEach(id -> byId.put(id, table));
        }
    }

    /** Returns the tables as a JSON list, with one table on each line. */
    public static String json(List<TableInfo> tables) {
        return tables.stream()
                .map(table -> {
                    Map<String, Object> json =
                            new LinkedHashMap<>(Map.of("database", table.database()));
                    json.putAll(table.json());
                    return Json.compact(json);
                })
                .collect(Collectors.joining(",\n", "[\n", "\n]\n"));
    }

    @Override
    public List<String> databases() {
        return List.copyOf(databases.keySet());
    }

    @Override
    public List<TableInfo> tables(String database) {
        return databases.getOrDefault(database, List.of());
    }

    @Override
    public TableInfo byId(long id) {
        return byId.get(id);
    }

    @Override
    public List<TableInfo> byIds(List<Long> ids) {
        return ids.stream().map(byId::get).filter(Objects::nonNull).distinct().toList();
    }

    @Override
    public TableInfo byName(SqlName name) {
        return tables(name.database()).stream()
                .filter(table -> table.name().equalsIgnoreCase(name.table()))
                .findFirst()
                .orElse(null);
    }
}
