package org.pdtoolkit.ctl.command.table;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.pdtoolkit.ctl.tidb.TableInfo;
import org.pdtoolkit.ctl.tidb.TableKeys;
import org.pdtoolkit.ctl.tidb.Usage;
import org.pdtoolkit.schedule.region.KeySpan;
import org.pdtoolkit.schedule.region.RegionRun;

/** The size and load of one table: in total, of its rows, of each index and of each partition. */
record TableParts(
        Usage total,
        Usage rows,
        Map<TableInfo.Index, Usage> indexes,
        Map<TableInfo.Partition, Usage> partitions) {
    /**
     * Computes the figures.
     *
     * @param neighbours the ranges of the other tables in these runs
     */
    static TableParts of(TableInfo table, List<RegionRun> runs, List<KeySpan> neighbours) {
        TableParts result =
                new TableParts(
                        new Usage(), new Usage(), new LinkedHashMap<>(), new LinkedHashMap<>());
        List<Usage.Part> others =
                neighbours.stream().map(span -> new Usage.Part(span, new Usage())).toList();
        List<Usage.Part> parts = new ArrayList<>(others);
        result.total.own(table, parts);
        Usage.assign(runs, parts);

        parts = new ArrayList<>(others);
        for (TableInfo.Partition partition : table.partitions()) {
            result.partitions.put(partition, new Usage());
            parts.add(
                    new Usage.Part(
                            TableKeys.table(partition.id()), result.partitions.get(partition)));
        }
        if (!table.partitions().isEmpty() && table.physicalIds().contains(table.id())) {
            parts.add(new Usage.Part(TableKeys.table(table.id()), new Usage()));
        }
        Usage.assign(runs, parts);

        parts = new ArrayList<>(others);
        for (long id : table.idsOf(null)) {
            parts.add(new Usage.Part(TableKeys.rows(id), result.rows));
        }
        for (TableInfo.Index index : table.indexes()) {
            result.indexes.put(index, new Usage());
            for (long id : table.idsOf(index)) {
                parts.add(
                        new Usage.Part(TableKeys.index(id, index.id()), result.indexes.get(index)));
            }
        }
        Usage.assign(runs, parts);
        return result;
    }
}
