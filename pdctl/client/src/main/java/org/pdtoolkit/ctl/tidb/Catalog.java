package org.pdtoolkit.ctl.tidb;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import org.pdtoolkit.schedule.region.RegionRun;

/** Lists all tables of a {@link Schema} without reading every definition of a large one. */
public final class Catalog {
    /** Up to this many tables, all definitions are read. Each has some kilobytes. */
    private static final int DETAILED_MAX = 5_000;

    private static final int BATCH_IDS = 400;

    private Catalog() {}

    /**
     * Returns the tables. In a large schema, a table has its indexes and partitions only if a
     * region starts in a partition, and views are listed as tables.
     *
     * @param startIds the ids in which regions start
     */
    public static List<TableInfo> read(Schema schema, SortedSet<Long> startIds) {
        Map<Long, TableInfo> tables = new HashMap<>();
        for (String database : schema.databases()) {
            schema.tables(database).forEach(table -> tables.put(table.id(), table));
        }
        SortedSet<Long> wanted = new TreeSet<>(startIds);
        if (tables.size() <= DETAILED_MAX) {
            wanted.addAll(tables.keySet());
        } else {
            wanted.removeIf(tables::containsKey);
        }
        for (TableInfo table : definitions(schema, wanted)) {
            TableInfo listed = tables.get(table.id());
            // TiDB cannot list a database with a slash in its name.
            TableInfo complete =
                    listed == null ? schema.byId(table.id()) : table.in(listed.database());
            tables.put(table.id(), complete);
        }
        return tables.values().stream()
                .filter(table -> table != null && !table.view())
                .sorted(Comparator.comparingLong(TableInfo::id))
                .toList();
    }

    /** Returns the ids of the tables and partitions in which the runs start. */
    public static SortedSet<Long> startIds(List<RegionRun> runs) {
        SortedSet<Long> ids = new TreeSet<>();
        runs.forEach(run -> ids.add(TableKeys.idOf(run.span().start())));
        ids.remove(TableKeys.NO_TABLE);
        return ids;
    }

    /** Returns the tables with these ids. One response covers all partitions of a table. */
    static List<TableInfo> definitions(Schema schema, SortedSet<Long> ids) {
        List<TableInfo> tables = new ArrayList<>();
        TreeSet<Long> left = new TreeSet<>(ids);
        while (!left.isEmpty()) {
            List<Long> batch = left.stream().limit(BATCH_IDS).toList();
            batch.forEach(left::remove);
            for (TableInfo table : schema.byIds(batch)) {
                tables.add(table);
                table.ids().forEach(left::remove);
            }
        }
        return tables;
    }
}
