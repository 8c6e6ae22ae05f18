package org.pdtoolkit.tools.simulator;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The pages of TiDB's status port that describe tables, for a {@link SimTidb}. */
public final class SimSchema {
    /** The tables of {@link KeyFormat#TIDB}. */
    static final SimSchema WORKLOAD =
            new SimSchema(
                    List.of(
                            new Table(101, "shop", "orders", "idx_user", List.of()),
                            new Table(102, "shop", "customers", "idx_email", List.of()),
                            new Table(
                                    100,
                                    "analytics",
                                    "page_views",
                                    "idx_url",
                                    List.of(new Partition(103, "p0"), new Partition(104, "p1"))),
                            new Table(105, "shop", "products", "idx_sku", List.of())));

    /** A table with one index, whose id is 1. Names are letters, digits and underscores. */
    public record Table(
            long id, String database, String name, String index, List<Partition> partitions) {}

    /** A partition of a table. */
    public record Partition(long id, String name) {}

    private final Map<String, List<Table>> databases = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
    private final Map<String, Table> byId = new HashMap<>();

    public SimSchema(List<Table> tables) {
        for (Table table : tables) {
            databases.computeIfAbsent(table.database(), name -> new ArrayList<>()).add(table);
            byId.put(Long.toString(table.id()), table);
            table.partitions().forEach(one -> byId.put(Long.toString(one.id()), table));
        }
    }

    /** Returns the JSON of a page, or null if there is no such page or table. */
    String page(String path, String query) {
        List<String> parts = List.of(path.split("/", -1));
        if (path.equals("/status")) {
            return "{\"version\":\"simulated\"}";
        }
        if (parts.size() == 3 && parts.get(1).equals("db-table")) {
            Table table = byId.get(parts.get(2));
            return table == null
                    ? null
                    : "{\"db_info\":"
                            + database(table.database())
                            + ",\"table_info\":"
                            + definition(table)
                            + "}";
        }
        if (path.equals("/schema")) {
            return query.startsWith("table_ids=")
                    ? definitions(query.substring("table_ids=".length()))
                    : list(databases.keySet().stream().map(SimSchema::database));
        }
        List<Table> tables = path.startsWith("/schema/") ? databases.get(parts.get(2)) : null;
        if (tables == null) {
            return null;
        }
        if (parts.size() == 3) {
            return list(tables.stream().map(table -> object(table.id(), "name", table.name(), "")));
        }
        return tables.stream()
                .filter(table -> table.name().equalsIgnoreCase(parts.get(3)))
                .map(SimSchema::definition)
                .findFirst()
                .orElse(null);
    }

    private String definitions(String ids) {
        String found =
                Stream.of(ids.split(",", -1))
                        .map(byId::get)
                        .filter(Objects::nonNull)
                        .distinct()
                        .map(table -> "\"" + table.id() + "\":" + definition(table))
                        .collect(Collectors.joining(","));
        return found.isEmpty() ? null : "{" + found + "}";
    }

    private static String database(String name) {
        return object(1, "db_name", name, "");
    }

    private static String definition(Table table) {
        String partitions =
                list(
                        table.partitions().stream()
                                .map(one -> object(one.id(), "name", one.name(), "")));
        return object(
                table.id(),
                "name",
                table.name(),
                ",\"index_info\":["
                        + object(1, "idx_name", table.index(), "")
                        + "],\"partition\":"
                        + (table.partitions().isEmpty()
                                ? "null"
                                : "{\"definitions\":" + partitions + "}"));
    }

    private static String object(long id, String field, String name, String more) {
        return "{\"id\":"
                + id
                + ",\""
                + field
                + "\":{\"O\":\""
                + name
                + "\",\"L\":\""
                + name.toLowerCase(Locale.ROOT)
                + "\"}"
                + more
                + "}";
    }

    private static String list(Stream<String> items) {
        return items.collect(Collectors.joining(",", "[", "]"));
    }
}
