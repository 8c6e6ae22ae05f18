package org.pdtoolkit.ctl.command.table;

import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import org.pdtoolkit.api.Doc;
import org.pdtoolkit.api.Unsigned;
import org.pdtoolkit.api.Unwrapped;
import org.pdtoolkit.ctl.tidb.TableInfo;
import org.pdtoolkit.ctl.tidb.Usage;

/** The JSON of {@code table DB.TABLE}. */
public record TableJson(
        @Doc(value = "null without a name from TiDB", type = "string, null") String database,
        @Unwrapped Name name,
        @Unwrapped Totals total,
        String policy,
        Totals rows,
        List<Index> indexes,
        List<Partition> partitions,
        List<Store> stores,
        List<Zone> zones,
        List<Rule> rules,
        Tiflash tiflash,
        long unhealthyRegions,
        @Doc("those of them that have no quorum") long unavailableRegions,
        @Doc("at most 100") List<Unhealthy> unhealthy,
        List<Hot> hot) {
    record Name(
            @Doc(value = "null without a name from TiDB", type = "string, null", required = true)
                    String table,
            @Doc(required = true) long id) {
        Name(TableInfo table) {
            this(table.name().isEmpty() ? null : table.name(), table.id());
        }
    }

    record Totals(
            long sizeMib,
            long keys,
            long regions,
            @Doc("regions that also hold other keys, and count in full") long sharedRegions,
            @Doc("regions without a heartbeat, whose size and load are unknown")
                    long unreportedRegions,
            long writeBytesPerSecond,
            long readBytesPerSecond) {
        Totals(Usage usage) {
            this(
                    usage.sizeMib(),
                    usage.keys(),
                    usage.regions(),
                    usage.shared(),
                    usage.unreported(),
                    usage.write(),
                    usage.read());
        }
    }

    record Index(String name, long id, boolean global, @Unwrapped Totals totals) {
        Index(TableInfo.Index index, Usage usage) {
            this(index.name(), index.id(), index.global(), new Totals(usage));
        }
    }

    record Partition(String name, long id, String policy, @Unwrapped Totals totals) {
        Partition(TableInfo.Partition one, Usage usage) {
            this(one.name(), one.id(), one.policy(), new Totals(usage));
        }
    }

    record Store(
            @Unsigned long id,
            String address,
            String zone,
            boolean tiflash,
            @Unwrapped TablePlacement.Share share) {}

    record Zone(String zone, @Unwrapped TablePlacement.Share share) {}

    record Rule(String groupId, String id, String requires, long regions, long unmetRegions) {}

    record Tiflash(long replicas, boolean available, long regions) {}

    record Unhealthy(@Unsigned long regionId, String problem) {}

    record Hot(@Unsigned long regionId, String kind, long bytesPerSecond) {}

    static TableJson of(TableInfo table, TableParts parts, TablePlacement placement) {
        return new TableJson(
                database(table),
                new Name(table),
                new Totals(parts.total()),
                table.policy(),
                new Totals(parts.rows()),
                list(parts.indexes(), Index::new),
                list(parts.partitions(), Partition::new),
                list(
                        placement.stores,
                        (id, share) ->
                                new Store(
                                        id,
                                        placement.address(id),
                                        placement.zone(id),
                                        placement.isTiflash(id),
                                        share)),
                list(placement.zones(), Zone::new),
                list(
                        placement.rules(),
                        (rule, count) ->
                                new Rule(
                                        rule.groupId(),
                                        rule.id(),
                                        TableReport.requirement(rule),
                                        count.regions(),
                                        count.unmet())),
                new Tiflash(
                        table.tiflashReplicas(),
                        table.tiflashAvailable(),
                        placement.tiflashRegions),
                placement.unhealthyCount,
                placement.unavailableCount,
                placement.unhealthy().stream()
                        .map(one -> new Unhealthy(one.region().id(), one.text()))
                        .toList(),
                placement.hot.stream()
                        .map(one -> new Hot(one.region().id(), one.kind(), Math.round(one.rate())))
                        .toList());
    }

    static String database(TableInfo table) {
        return table.name().isEmpty() ? null : table.database();
    }

    private static <K, V, R> List<R> list(Map<K, V> items, BiFunction<K, V, R> json) {
        return items.entrySet().stream()
                .map(item -> json.apply(item.getKey(), item.getValue()))
                .toList();
    }
}
