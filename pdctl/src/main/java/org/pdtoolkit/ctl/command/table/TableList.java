package org.pdtoolkit.ctl.command.table;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.function.LongFunction;
import java.util.stream.Collectors;
import org.pdtoolkit.api.Doc;
import org.pdtoolkit.api.Nullable;
import org.pdtoolkit.api.Unwrapped;
import org.pdtoolkit.ctl.client.Json;
import org.pdtoolkit.ctl.render.Colors;
import org.pdtoolkit.ctl.render.Screen;
import org.pdtoolkit.ctl.render.Table;
import org.pdtoolkit.ctl.render.TableView;
import org.pdtoolkit.ctl.text.Words;
import org.pdtoolkit.ctl.tidb.Catalog;
import org.pdtoolkit.ctl.tidb.SqlName;
import org.pdtoolkit.ctl.tidb.TableInfo;
import org.pdtoolkit.ctl.tidb.TableKeys;
import org.pdtoolkit.ctl.tidb.Usage;
import org.pdtoolkit.schedule.region.KeySpan;
import org.pdtoolkit.schedule.region.RegionRun;

/** The list of databases and tables, with their size and load. */
final class TableList implements TableView {
    static final List<String> ORDERS = List.of("size", "regions", "write", "read", "name");

    private static final int SCREEN_TABLES = 30;
    private static final int SCREEN_DATABASES = 10;
    private static final long NOTABLE_BYTES_PER_SECOND = 100 << 10;
    private static final long NOTABLE_SHARED_MIB = 16;

    /** In a large schema, indexes are listed for this many of the largest or busiest tables. */
    private static final int DETAILED_MAX = 2_000;

    /**
     * What to list.
     *
     * @param database {@code null} for all
     * @param onlyDatabases whether to list databases instead of tables
     * @param partitions whether each partition has its own row
     * @param indexes whether a table's rows and each index have their own row
     * @param limit 0 for the default
     */
    record Selection(
            String database,
            boolean onlyDatabases,
            boolean partitions,
            boolean indexes,
            RegionFilter filter,
            String order,
            int limit) {
        long measure(Usage usage) {
            return switch (order) {
                case "regions" -> usage.regions();
                case "write" -> usage.write();
                case "read" -> usage.read();
                default -> usage.sizeMib();
            };
        }

        /** Returns the ids of the tables whose indexes can lead the list. */
        Set<Long> detailedIds(List<RegionRun> runs) {
            Map<Long, Usage> usages = byStartId(indexes ? runs : List.of());
            return usages.keySet().stream()
                    .sorted(Comparator.comparingLong(id -> -measure(usages.get(id))))
                    .limit(DETAILED_MAX)
                    .collect(Collectors.toSet());
        }
    }

    /**
     * A table or a part of it, or a database with the number of its tables.
     *
     * @param partition {@code null} unless the row is within one partition
     * @param index {@code null} unless the row is an index
     */
    private record Row(
            String label,
            TableInfo table,
            int tables,
            Usage usage,
            String partition,
            String index) {
        Row(String label, TableInfo table, int tables, Usage usage) {
            this(label, table, tables, usage, null, null);
        }
    }

    private final Selection selection;
    private final boolean named;
    private final List<Row> tables = new ArrayList<>();
    private final List<Row> databases = new ArrayList<>();

    TableList(Catalog catalog, List<RegionRun> runs, Selection selection) {
        this.selection = selection;
        named = catalog.isComplete();
        List<Usage.Part> parts = new ArrayList<>();
        for (TableInfo table : catalog.tables()) {
            if (selection.indexes() && table.isDefined()) {
                addRows(table, table.idsOf(null), " rows", null, TableKeys::rows, parts);
                for (TableInfo.Index index : table.indexes()) {
                    addRows(
                            table,
                            table.idsOf(index),
                            " " + index.label(),
                            index.name(),
                            id -> TableKeys.index(id, index.id()),
                            parts);
                }
            } else {
                addRows(table, table.physicalIds(), "", null, TableKeys::table, parts);
            }
        }
        if (!catalog.hasNames() && !named) {
            // Any id after a table may be another table.
            SortedSet<Long> ids = Catalog.startIds(runs);
            ids.stream()
                    .filter(id -> !ids.contains(id + 1))
                    .forEach(id -> parts.add(new Usage.Part(TableKeys.table(id + 1), new Usage())));
        }
        Usage.assign(runs, parts);
        List<RegionRun> unowned = addDatabases(catalog.tables(), runs);
        if (named) {
            addDropped(unowned);
        }
        if (!selection.filter().isAll()) {
            tables.removeIf(row -> row.usage().regions() == 0);
            databases.removeIf(row -> row.usage().regions() == 0);
        }
        if (selection.database() != null) {
            tables.removeIf(row -> !row.table().database().equals(selection.database()));
            databases.removeIf(row -> !row.label().equals(selection.database()));
        }
        tables.sort(order());
        databases.sort(order());
    }

    /** Adds one row for the keys under some ids of a table, or one row for each partition. */
    private void addRows(
            TableInfo table,
            List<Long> ids,
            String suffix,
            String index,
            LongFunction<KeySpan> keys,
            List<Usage.Part> parts) {
        Map<Long, String> partitions =
                selection.partitions()
                        ? table.partitions().stream()
                                .collect(
                                        Collectors.toMap(
                                                TableInfo.Partition::id, TableInfo.Partition::name))
                        : Map.of();
        Usage usage = null;
        for (long id : ids) {
            if (usage == null || selection.partitions()) {
                usage = new Usage();
                String partition = partitions.get(id);
                // Beside its partitions, a table's own id holds only its global indexes.
                boolean global = partition == null && !partitions.isEmpty() && suffix.isEmpty();
                String label = partition == null ? table.label() : table.label(id);
                tables.add(
                        new Row(
                                label.concat(global ? " indexes" : suffix),
                                table,
                                1,
                                usage,
                                partition,
                                index));
            }
            parts.add(new Usage.Part(keys.apply(id), usage));
        }
    }

    private static Map<Long, Usage> byStartId(List<RegionRun> runs) {
        Map<Long, Usage> usages = new TreeMap<>();
        runs.forEach(run ->
                usages.computeIfAbsent(TableKeys.idOf(run.span().start()), id -> new Usage())
                        .add(run, false));
        usages.remove(TableKeys.NO_TABLE);
        return usages;
    }

    /** Lists the data of dropped tables that GC has not removed yet. An empty region has 1 MiB. */
    private void addDropped(List<RegionRun> unowned) {
        byStartId(unowned)
                .forEach((id, usage) -> {
                    if (usage.sizeMib() > usage.regions()) {
                        tables.add(
                                new Row("t" + id + " (dropped)", TableInfo.unnamed(id), 1, usage));
                    }
                });
    }

    /** Adds the databases, and returns the runs that belong to no table. */
    private List<RegionRun> addDatabases(List<TableInfo> all, List<RegionRun> runs) {
        List<Usage.Part> parts = new ArrayList<>();
        all.stream()
                .collect(Collectors.groupingBy(TableInfo::database))
                .forEach((name, members) -> {
                    Usage usage = new Usage();
                    members.forEach(table -> usage.own(table, parts));
                    if (!name.isEmpty()) {
                        databases.add(new Row(name, null, members.size(), usage));
                    }
                });
        return Usage.assign(runs, parts);
    }

    /**
     * Among equal figures, those of regions that are not shared come first, and system tables last.
     */
    private Comparator<Row> order() {
        Comparator<Row> byName = Comparator.comparing(Row::label, String.CASE_INSENSITIVE_ORDER);
        if (selection.order().equals("name")) {
            return byName;
        }
        return Comparator.comparingLong((Row row) -> -selection.measure(row.usage()))
                .thenComparing(row -> row.usage().shared() > 0)
                .thenComparing(row -> row.table() != null && row.table().isSystem())
                .thenComparing(byName);
    }

    private List<Row> first(List<Row> rows, int usual) {
        return rows.subList(
                0, Math.min(rows.size(), selection.limit() == 0 ? usual : selection.limit()));
    }

    private List<Row> selected() {
        return first(selection.onlyDatabases() ? databases : tables, Integer.MAX_VALUE);
    }

    public Object tree() {
        return Json.tree(selected().stream().map(this::item).toList());
    }

    @Override
    public Table table() {
        return table(selected(), selection.onlyDatabases());
    }

    private static Table table(List<Row> rows, boolean ofDatabases) {
        return new Table(
                ofDatabases
                        ? UsageText.headings("DATABASE", "TABLES")
                        : UsageText.headings("TABLE"),
                rows.stream()
                        .map(row ->
                                ofDatabases
                                        ? UsageText.row(
                                                row.usage(),
                                                SqlName.quote(row.label()),
                                                Integer.toString(row.tables()))
                                        : UsageText.row(row.usage(), row.label()))
                        .toList());
    }

    @Override
    public String render(Screen screen, Colors paint) {
        List<String> blocks = new ArrayList<>();
        List<String> remarks = new ArrayList<>();
        List<Row> shown = new ArrayList<>();
        if (!databases.isEmpty()) {
            shown.addAll(
                    selection.onlyDatabases()
                            ? first(databases, SCREEN_TABLES)
                            : databases.subList(0, Math.min(databases.size(), SCREEN_DATABASES)));
            blocks.add(table(shown, true).text(screen.columns(), paint));
            remark(
                    remarks,
                    databases.size() - shown.size(),
                    "more database",
                    selection.onlyDatabases() ? "--limit" : "--databases");
        }
        if (!selection.onlyDatabases()) {
            List<Row> own =
                    tables.stream()
                            .filter(row -> selection.database() != null || !isSmallSystemTable(row))
                            .toList();
            List<Row> rows = first(own, SCREEN_TABLES);
            shown.addAll(rows);
            blocks.add(
                    rows.isEmpty()
                            ? emptyText() + "\n"
                            : table(rows, false).text(screen.columns(), paint));
            remark(remarks, own.size() - rows.size(), "more table", "--limit");
            remark(
                    remarks,
                    tables.size() - own.size(),
                    "small system table",
                    "'pdctl table mysql'");
        }
        if (shown.stream().anyMatch(row -> row.usage().shared() > 0)) {
            remarks.add(0, UsageText.SHARED);
        }
        if (!selection.filter().isAll() && !shown.isEmpty()) {
            remarks.add(
                    "counted: only "
                            + selection.filter().text()
                            + "; 'pdctl table DB.TABLE' has details");
        }
        if (!remarks.isEmpty()) {
            blocks.add(
                    new Table(List.of(), remarks.stream().map(List::of).toList())
                            .wrapped(screen.columns(), paint));
        }
        return String.join("\n", blocks);
    }

    private String emptyText() {
        if (!selection.filter().isAll()) {
            return (tables.isEmpty() ? "No table has " : "Only system tables have ")
                    + selection.filter().text()
                    + ".";
        }
        return named ? "There are no tables." : "No region starts in a table.";
    }

    /** TiDB has some sixty of these, which share regions or have one nearly empty region each. */
    private static boolean isSmallSystemTable(Row row) {
        Usage usage = row.usage();
        boolean idle = usage.write() + usage.read() < NOTABLE_BYTES_PER_SECOND;
        boolean small =
                usage.sizeMib() <= usage.regions()
                        || (usage.shared() == usage.regions()
                                && usage.sizeMib() < NOTABLE_SHARED_MIB);
        return row.table().isSystem() && small && idle;
    }

    private static void remark(List<String> remarks, int hidden, String noun, String way) {
        if (hidden > 0) {
            remarks.add("not shown: " + Words.count(hidden, noun) + "; see " + way);
        }
    }

    private Item item(Row row) {
        TableInfo table = row.table();
        return new Item(
                table == null ? row.label() : TableJson.database(table),
                table == null ? null : new TableJson.Name(table),
                table == null ? row.tables() : null,
                selection.partitions() ? new InPartition(row.partition()) : null,
                selection.indexes() ? new InIndex(row.index()) : null,
                new TableJson.Totals(row.usage()));
    }

    @Doc("With --databases, an item has the number of tables instead of table and id.")
    record Item(
            @Doc(value = "null without a name from TiDB", type = "string, null") String database,
            @Unwrapped @Nullable TableJson.Name name,
            @Nullable Integer tables,
            @Unwrapped @Nullable InPartition partition,
            @Unwrapped @Nullable InIndex index,
            @Unwrapped TableJson.Totals totals) {}

    private record InPartition(
            @Doc(value = "with --partitions; null outside a partition", type = "string, null")
                    String partition) {}

    private record InIndex(
            @Doc(value = "with --indexes; null for the rows", type = "string, null")
                    String index) {}
}
