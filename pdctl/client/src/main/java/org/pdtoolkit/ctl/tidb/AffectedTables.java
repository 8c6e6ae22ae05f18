package org.pdtoolkit.ctl.tidb;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.ctl.text.Words;
import org.pdtoolkit.schedule.region.KeySpan;
import org.pdtoolkit.schedule.region.RegionRun;

/**
 * Lists the tables in some regions: by name where TiDB gave one, and otherwise by the ids in the
 * keys.
 */
final class AffectedTables {
    private static final int TABLES_MAX = 50;
    private static final int RANGES_MAX = 10;
    private static final KeySpan METADATA = TableKeys.withPrefix(Bytes.utf8("m"));

    private AffectedTables() {}

    /** Returns the list for runs in key order. */
    static String text(List<RegionRun> runs, Catalog catalog) {

        List<Usage.Part> parts = new ArrayList<>();
        List<Map.Entry<TableInfo, Usage>> usages =
                catalog.tables().stream()
                        .map(table -> Map.entry(table, new Usage().own(table, parts)))
                        .toList();
        Usage.assign(runs, parts);
        List<String> listed = new ArrayList<>();
        if (runs.stream().anyMatch(run -> run.span().overlaps(METADATA))) {
            listed.add("TiDB's metadata, which every table needs");
        }
        usages.stream()
                .filter(one -> one.getValue().regions() > 0)
                .sorted(
                        Comparator.comparing((Map.Entry<TableInfo, Usage> one) ->
                                        one.getKey().isSystem())
                                .thenComparingLong(one -> -one.getValue().regions()))
                .forEach(one ->
                        listed.add(
                                one.getKey().label()
                                        + " ("
                                        + Words.count(one.getValue().regions(), "region")
                                        + ")"));
        List<String> ranges =
                catalog.isComplete()
                        ? List.of()
                        : runs.stream()
                                .map(run -> laterIds(run.span()))
                                .filter(ids -> !ids.isEmpty())
                                .toList();
        return Words.first(listed, TABLES_MAX)
                + (ranges.isEmpty()
                        ? ""
                        : (listed.isEmpty() ? "" : "; also ")
                                + "any table or partition among "
                                + Words.first(ranges, RANGES_MAX));
    }

    /** Returns the range of ids that begin inside a span, or an empty string. */
    private static String laterIds(KeySpan span) {
        long first = Math.max(0, TableKeys.idOf(span.start())) + 1;
        if (!TableKeys.table(first).overlaps(span)) {
            return "";
        }
        long end = TableKeys.idOf(span.end());
        if (end == TableKeys.NO_TABLE) {
            return "t" + first + " and later";
        }
        long last = TableKeys.table(end).overlaps(span) ? end : end - 1;
        return "t" + first + (last == first ? "" : " to t" + last);
    }
}
