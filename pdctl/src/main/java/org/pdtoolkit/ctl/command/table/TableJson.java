package org.pdtoolkit.ctl.command.table;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import org.pdtoolkit.api.JsonNumber;
import org.pdtoolkit.ctl.model.StoreStatus;
import org.pdtoolkit.ctl.tidb.TableInfo;
import org.pdtoolkit.schedule.region.Region;

/** The JSON of {@code table DB.TABLE}. */
final class TableJson {
    private TableJson() {}

    static Map<String, Object> of(TableInfo table, TableParts parts, TablePlacement placement) {
        Map<String, Object> json = UsageText.json(UsageText.json(table), parts.total());
        json.put("policy", table.policy());
        json.put("rows", UsageText.json(object(), parts.rows()));
        json.put(
                "indexes",
                list(
                        parts.indexes(),
                        (index, usage) ->
                                UsageText.json(
                                        object(
                                                "name",
                                                index.name(),
                                                "id",
                                                index.id(),
                                                "global",
                                                index.global()),
                                        usage)));
        json.put(
                "partitions",
                list(
                        parts.partitions(),
                        (one, usage) ->
                                UsageText.json(
                                        object(
                                                "name",
                                                one.name(),
                                                "id",
                                                one.id(),
                                                "policy",
                                                one.policy()),
                                        usage)));
        addPlacement(json, table, placement);
        addRegions(json, placement);
        return json;
    }

    private static void addPlacement(
            Map<String, Object> json, TableInfo table, TablePlacement placement) {
        json.put(
                "stores",
                list(
                        placement.stores,
                        (id, share) ->
                                object(
                                        "id",
                                        StoreStatus.json(id),
                                        "address",
                                        placement.address(id),
                                        "zone",
                                        placement.zone(id),
                                        "tiflash",
                                        placement.isTiflash(id),
                                        "leaders",
                                        share.leaders(),
                                        "peers",
                                        share.peers())));
        json.put(
                "zones",
                list(
                        placement.zones(),
                        (zone, share) ->
                                object(
                                        "zone",
                                        zone,
                                        "leaders",
                                        share.leaders(),
                                        "peers",
                                        share.peers())));
        json.put(
                "rules",
                list(
                        placement.rules(),
                        (rule, count) ->
                                object(
                                        "group_id",
                                        rule.groupId(),
                                        "id",
                                        rule.id(),
                                        "requires",
                                        TableReport.requirement(rule),
                                        "regions",
                                        count.regions(),
                                        "unmet_regions",
                                        count.unmet())));
        json.put(
                "tiflash",
                object(
                        "replicas",
                        table.tiflashReplicas(),
                        "available",
                        table.tiflashAvailable(),
                        "regions",
                        placement.tiflashRegions));
    }

    private static void addRegions(Map<String, Object> json, TablePlacement placement) {
        json.put("unhealthy_regions", placement.unhealthyCount);
        json.put("unavailable_regions", placement.unavailableCount);
        json.put(
                "unhealthy",
                placement.unhealthy().stream()
                        .map(one -> object("region_id", id(one.region()), "problem", one.text()))
                        .toList());
        json.put(
                "hot",
                placement.hot.stream()
                        .map(one ->
                                object(
                                        "region_id",
                                        id(one.region()),
                                        "kind",
                                        one.kind(),
                                        "bytes_per_second",
                                        Math.round(one.rate())))
                        .toList());
    }

    private static JsonNumber id(Region region) {
        return new JsonNumber(Long.toUnsignedString(region.id()));
    }

    private static <K, V> List<Object> list(Map<K, V> items, BiFunction<K, V, Object> json) {
        return items.entrySet().stream()
                .map(item -> json.apply(item.getKey(), item.getValue()))
                .toList();
    }

    /** Returns an object from alternating names and values. */
    private static Map<String, Object> object(Object... fields) {
        Map<String, Object> json = new LinkedHashMap<>();
        for (int i = 0; i < fields.length; i += 2) {
            json.put(fields[i].toString(), fields[i + 1]);
        }
        return json;
    }
}
