package org.pdtoolkit.ctl.command.table;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.pdtoolkit.ctl.render.Colors;
import org.pdtoolkit.ctl.render.Screen;
import org.pdtoolkit.ctl.render.Table;
import org.pdtoolkit.ctl.render.TableView;
import org.pdtoolkit.ctl.text.Words;
import org.pdtoolkit.ctl.tidb.Catalog;
import org.pdtoolkit.ctl.tidb.Schema;
import org.pdtoolkit.ctl.tidb.SqlName;
import org.pdtoolkit.ctl.tidb.TableInfo;
import org.pdtoolkit.ctl.tidb.TableKeys;
import org.pdtoolkit.ctl.tidb.Usage;
import org.pdtoolkit.schedule.region.RegionRun;

/** The list of databases and tables, with their size and load. */
final class TableList implements TableView {
    static final List<String> ORDERS = List.of("size", "regions", "write", "read", "name");

    private static final int SCREEN_TABLES = 30;
    private static final int SCREEN_DATABASES = 10;
    private static final long NOTABLE_BYTES_PER_SECOND = 100 << 10;

    /**
     * What to list.
     *
     * @param database {@code null} for all
     * @param onlyDatabases whether to list databases instead of tables
     * @param limit 0 for the default
     */
    record Selection(String database, boolean onlyDatabases, String order, int limit) {}

    /** A table, or a database with the number of its tables. */
    private record Row(String label, TableInfo table, int tables, Usage usage) {}

    private final Selection selection;
    private final boolean named;
    private final List<Row> tables = new ArrayList<>();
    private final List<Row> databases = new ArrayList<>();

    /**
     * Builds the list.
     *
     * @param schema {@code null} to take each id in which a region starts for a table
     */
    TableList(Schema schema, List<RegionRun> runs, Selection selection) {
        this.selection = selection;
        named = schema != null;
        SortedSet<Long> ids = Catalog.startIds(runs);
        List<TableInfo> all =
                named ? Catalog.read(schema, ids) : ids.stream().map(TableInfo::unnamed).toList();
        List<Usage.Part> parts = new ArrayList<>();
        all.forEach(
                table ->
                        tables.add(
                                new Row(table.label(), table, 1, new Usage().own(table, parts))));
        if (named) {
            addDropped(Usage.assign(runs, parts));
            addDatabases(all, runs);
        } else {
            // Any id after a table may be another table.
            ids.stream()
                    .filter(id -> !ids.contains(id + 1))
                    .forEach(id -> parts.add(new Usage.Part(TableKeys.table(id + 1), new Usage())));
            Usage.assign(runs, parts);
        }
        if (selection.database() != null) {
            tables.removeIf(row -> !row.table().database().equals(selection.database()));
            databases.removeIf(row -> !row.label().equals(selection.database()));
        }
        tables.sort(order());
        databases.sort(order());
    }

    /** Lists the data of dropped tables that GC has not removed yet. An empty region has 1 MiB. */
    private void addDropped(List<RegionRun> unowned) {
        Map<Long, Usage> dropped = new TreeMap<>();
        for (RegionRun run : unowned) {
            long id = TableKeys.idOf(run.span().start());
            if (id != TableKeys.NO_TABLE) {
                dropped.computeIfAbsent(id, unused -> new Usage()).add(run, false);
            }
        }
        dropped.forEach(
                (id, usage) -> {
                    if (usage.sizeMib() > usage.regions()) {
                        tables.add(
                                new Row("t" + id + " (dropped)", TableInfo.unnamed(id), 1, usage));
                    }
                });
    }

    private void addDatabases(List<TableInfo> all, List<RegionRun> runs) {
        List<Usage.Part> parts = new ArrayList<>();
        all.stream()
                .collect(Collectors.groupingBy(TableInfo::database))
                .forEach(
                        (name, members) -> {
                            Usage usage = new Usage();
                            members.forEach(table -> usage.own(table, parts));
                            databases.add(new Row(name, null, members.size(), usage));
                        });
        Usage.assign(runs, parts);
    }

    /** Among equal figures, those of regions that are not shared come first. */
    private Comparator<Row> order() {
        Comparator<Row> byName = Comparator.comparing(Row::label, String.CASE_INSENSITIVE_ORDER);
        if (selection.order().equals("name")) {
            return byName;
        }
        return Comparator.comparingLong(
                        (Row row) ->
                                -switch (selection.order()) {
                                    case "regions" -> row.usage().regions();
                                    case "write" -> row.usage().write();
                                    case "read" -> row.usage().read();
                                    default -> row.usage().sizeMib();
                                })
                .thenComparing(row -> row.usage().shared() > 0)
                .thenComparing(byName);
    }

    private List<Row> first(List<Row> rows, int usual) {
        return rows.subList(
                0, Math.min(rows.size(), selection.limit() == 0 ? usual : selection.limit()));
    }

    private List<Row> selected() {
        return first(selection.onlyDatabases() ? databases : tables, Integer.MAX_VALUE);
    }

    @Override
    public Object tree() {
        List<Object> items = new ArrayList<>();
        for (Row row : selected()) {
            Map<String, Object> json =
                    row.table() == null
                            ? new TreeMap<>(Map.of("database", row.label(), "tables", row.tables()))
                            : UsageText.json(row.table());
            items.add(UsageText.json(new LinkedHashMap<>(json), row.usage()));
        }
        return items;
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
                        .map(
                                row ->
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
                            ? (named ? "There are no tables." : "No region starts in a table.")
                                    + "\n"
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
        if (!remarks.isEmpty()) {
            blocks.add(
                    new Table(List.of(), remarks.stream().map(List::of).toList())
                            .wrapped(screen.columns(), paint));
        }
        return String.join("\n", blocks);
    }

    /** TiDB has some sixty of these, which share regions or have one nearly empty region each. */
    private static boolean isSmallSystemTable(Row row) {
        Usage usage = row.usage();
        boolean idle = usage.write() + usage.read() < NOTABLE_BYTES_PER_SECOND;
        return row.table().isSystem()
                && (usage.shared() == usage.regions()
                        || (usage.sizeMib() <= usage.regions() && idle));
    }

    private static void remark(List<String> remarks, int hidden, String noun, String way) {
        if (hidden > 0) {
            remarks.add("not shown: " + Words.count(hidden, noun) + "; see " + way);
        }
    }
}
