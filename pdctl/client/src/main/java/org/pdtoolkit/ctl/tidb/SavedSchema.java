package org.pdtoolkit.ctl.tidb;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.pdtoolkit.api.ApiJson;
import org.pdtoolkit.api.InvalidJsonException;
import org.pdtoolkit.api.TidbApi;
import org.pdtoolkit.api.TidbApi.IndexColumn;
import org.pdtoolkit.api.TidbApi.Name;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.Json;

/** The tables that a debug bundle has saved. */
public final class SavedSchema implements Schema {
    private final Map<String, List<TableInfo>> databases =
            new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
    private final Map<Long, TableInfo> byId = new HashMap<>();

    /** Parses the result of {@link #json}. */
    SavedSchema(String json) {
        for (TidbApi.Table saved : parse(json)) {
            TableInfo table = TableInfo.of(saved.database(), saved);
            databases.computeIfAbsent(table.database(), name -> new ArrayList<>()).add(table);
            table.ids().forEach(id -> byId.put(id, table));
        }
    }

    /** Returns the tables as a JSON list, with one table on each line. */
    public static String json(List<TableInfo> tables) {
        return tables.stream()
                .map(table -> Json.compact(saved(table)))
                .collect(Collectors.joining(",\n", "[\n", "\n]\n"));
    }

    private static List<TidbApi.Table> parse(String json) {
        try {
            return ApiJson.readList(TidbApi.Table.class, json);
        } catch (InvalidJsonException e) {
            throw CtlException.failed(
                    "the bundle's table names are damaged: " + e.getMessage(),
                    "pass --tidb off",
                    e);
        }
    }

    /** Returns a definition with only the columns of the keys, which {@link TableInfo#of} reads. */
    private static TidbApi.Table saved(TableInfo table) {
        KeyLayout layout = table.isDefined() ? table.layout() : KeyLayout.UNKNOWN;
        List<TidbApi.Column> columns = new ArrayList<>();
        List<TidbApi.Index> indexes = new ArrayList<>();
        for (TableInfo.Index index : table.indexes()) {
            List<IndexColumn> own =
                    append(layout.indexes().getOrDefault(index.id(), List.of()), columns);
            indexes.add(
                    new TidbApi.Index(
                            index.id(), new Name(index.name()), false, index.global(), own, null));
        }
        List<IndexColumn> primary = append(layout.row(), columns);
        if (layout.clustered()) {
            indexes.add(new TidbApi.Index(0, null, true, false, primary, null));
        }
        List<TidbApi.Partition> partitions =
                table.partitions().stream()
                        .map(one ->
                                new TidbApi.Partition(
                                        one.id(), new Name(one.name()), policy(one.policy())))
                        .toList();
        return new TidbApi.Table(
                table.database(),
                table.id(),
                new Name(table.name()),
                null,
                policy(table.policy()),
                layout.clustered(),
                !layout.clustered(),
                columns,
                !table.isDefined(),
                table.changedMillis() << TableInfo.TSO_LOGICAL_BITS,
                indexes,
                new TidbApi.Partitions(partitions, List.of(), List.of()),
                new TidbApi.TiflashReplica(table.tiflashReplicas(), table.tiflashAvailable()),
                null,
                null);
    }

    private static List<IndexColumn> append(List<KeyColumn> key, List<TidbApi.Column> all) {
        List<IndexColumn> references = new ArrayList<>();
        for (KeyColumn column : key) {
            references.add(new IndexColumn(all.size(), column.prefix()));
            all.add(column.saved());
        }
        return references;
    }

    private static TidbApi.Policy policy(String name) {
        return name.isEmpty() ? null : new TidbApi.Policy(new Name(name));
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
