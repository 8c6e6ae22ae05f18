package org.pdtoolkit.ctl.tidb;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import org.pdtoolkit.ctl.client.Cancellation;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.schedule.region.RegionRun;

/**
 * The tables of a {@link Schema}, as far as it can be read. TiDB lists names from memory but reads
 * definitions from TiKV, so after a loss of quorum only the names may be available.
 *
 * @param tables ascending by id, without views
 * @param gap why names or definitions are missing; empty if none are
 */
public record Catalog(List<TableInfo> tables, String gap) {
    /** The time limit of a caller that waits for all responses. */
    public static final Duration UNLIMITED = Duration.ofDays(1);

    /** Up to this many tables, all definitions are read. Each has some kilobytes. */
    private static final int DETAILED_MAX = 5_000;

    private static final int BATCH_IDS = 400;

    /**
     * Reads the tables, and stops at the first failure. In a large schema, a table has its indexes
     * and partitions only if a region starts in a partition, and views are listed as tables.
     *
     * @param startIds the ids in which regions start
     * @param detailed the ids whose definitions are needed in a large schema too
     * @param limit the time after which no further request starts
     */
    public static Catalog read(
            Schema schema, SortedSet<Long> startIds, Set<Long> detailed, Duration limit) {
        long deadline = System.nanoTime() + limit.toNanos();
        Map<Long, TableInfo> tables = new HashMap<>();
        try {
            list(schema, tables, deadline);
            // Partitions come first, because only a definition has their names.
            define(
                    schema,
                    startIds.stream().filter(id -> !tables.containsKey(id)).toList(),
                    tables,
                    deadline);
            List<Long> wanted =
                    (tables.size() <= DETAILED_MAX ? tables.keySet() : detailed)
                            .stream()
                                    .filter(id ->
                                            tables.containsKey(id) && !tables.get(id).isDefined())
                                    .toList();
            define(schema, wanted, tables, deadline);
            // TiDB omits a definition that it cannot read, as if the table did not exist.
            String gap =
                    wanted.stream()
                            .map(tables::get)
                            .filter(table -> !table.isDefined() && !table.isSystem())
                            .findFirst()
                            .map(table -> "TiDB returned no definition of " + table.label())
                            .orElse("");
            return of(tables.values(), startIds, gap);
        } catch (CtlException e) {
            Cancellation.check();
            return of(tables.values(), startIds, e.getMessage());
        }
    }

    /**
     * Returns the known tables. With a gap, each other id in which a region starts counts as a
     * table too.
     */
    public static Catalog of(Collection<TableInfo> known, Set<Long> startIds, String gap) {
        List<TableInfo> tables = new ArrayList<>(known);
        if (!gap.isEmpty()) {
            Set<Long> others = new HashSet<>(startIds);
            known.forEach(table -> table.ids().forEach(others::remove));
            others.forEach(id -> tables.add(TableInfo.unnamed(id)));
        }
        tables.removeIf(TableInfo::view);
        tables.sort(Comparator.comparingLong(TableInfo::id));
        return new Catalog(tables, gap);
    }

    /**
     * Returns the tables that TiDB lists before a failure or the time limit, by id and without
     * definitions.
     */
    public static Map<Long, TableInfo> listed(Schema schema, Duration limit) {
        Map<Long, TableInfo> tables = new HashMap<>();
        try {
            list(schema, tables, System.nanoTime() + limit.toNanos());
        } catch (CtlException e) {
            Cancellation.check();
        }
        return tables;
    }

    private static void list(Schema schema, Map<Long, TableInfo> tables, long deadline) {
        for (String database : schema.databases()) {
            requireTime(deadline);
            schema.tables(database).forEach(table -> tables.put(table.id(), table));
        }
    }

    private static void define(
            Schema schema, List<Long> ids, Map<Long, TableInfo> tables, long deadline) {
        TreeSet<Long> left = new TreeSet<>(ids);
        while (!left.isEmpty()) {
            requireTime(deadline);
            for (TableInfo table : nextBatch(schema, left)) {
                TableInfo listed = tables.get(table.id());
                // TiDB cannot list a database with a slash in its name.
                TableInfo complete =
                        listed == null ? schema.byId(table.id()) : table.in(listed.database());
                if (complete != null) {
                    tables.put(table.id(), complete);
                }
            }
        }
    }

    private static void requireTime(long deadline) {
        if (System.nanoTime() - deadline > 0) {
            throw CtlException.cannotConnect("TiDB is slow; --timeout waits for all names", "");
        }
    }

    public boolean isComplete() {
        return gap.isEmpty();
    }

    public boolean hasNames() {
        return tables.stream().anyMatch(table -> !table.name().isEmpty());
    }

    /** Returns the note that explains the gap. */
    public String note() {
        return hasNames() ? partialNote(gap) : "no table names: " + gap;
    }

    static String partialNote(String why) {
        return "some tables, partitions or indexes may be shown by id: " + why;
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
            tables.addAll(nextBatch(schema, left));
        }
        return tables;
    }

    /** Reads the definitions of the first ids, and removes the ids that they cover. */
    private static List<TableInfo> nextBatch(Schema schema, SortedSet<Long> left) {
        List<Long> batch = left.stream().limit(BATCH_IDS).toList();
        batch.forEach(left::remove);
        List<TableInfo> tables = schema.byIds(batch);
        tables.forEach(table -> table.ids().forEach(left::remove));
        return tables;
    }
}
