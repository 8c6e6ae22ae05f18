package org.pdtoolkit.ctl.cli;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.pdtoolkit.api.HotApi.HotPeer;
import org.pdtoolkit.api.JsonNumber;
import org.pdtoolkit.ctl.client.Json;
import org.pdtoolkit.ctl.render.Table;
import org.pdtoolkit.ctl.tidb.TableNames;

/**
 * Converts PD's hotspot responses, which are grouped by metric, into tables with one row per region
 * or store.
 */
public final class HotspotTables {
    private static final List<String> REGION_HEADINGS =
            List.of("REGION", "LEADER", "STORES", "BYTES/S", "KEYS/S", "QUERIES/S", "DEGREE");

    private HotspotTables() {}

    /**
     * Returns a table with one row per hot region, hottest first, although PD's response lists a
     * region once for each of its peers.
     */
    public static Table hotRegions(List<HotPeer> hottest, TableNames names) {
        List<List<String>> rows = new ArrayList<>();
        for (HotPeer peer : hottest) {
            rows.add(
                    List.of(
                            Long.toUnsignedString(peer.regionId()),
                            peer.isLeader() ? Long.toUnsignedString(peer.storeId()) : "",
                            peer.stores().stream()
                                    .map(Long::toUnsignedString)
                                    .collect(Collectors.joining(",")),
                            JsonNumber.of(peer.flowBytes()).text(),
                            JsonNumber.of(peer.flowKeys()).text(),
                            JsonNumber.of(peer.flowQuery()).text(),
                            Long.toString(peer.hotDegree())));
        }
        if (rows.stream().allMatch(row -> names.startOfRegion(row.get(0)).isEmpty())) {
            return new Table(REGION_HEADINGS, rows);
        }
        rows.replaceAll(row -> with(row, names.startOfRegion(row.get(0))));
        return new Table(with(REGION_HEADINGS, "START KEY"), rows);
    }

    private static List<String> with(List<String> row, String last) {
        return Stream.concat(row.stream(), Stream.of(last)).toList();
    }

    /** Builds a table from a response of the form {@code {metric: {storeId: value}}}. */
    public static Table fromMetricToStore(Object page) {
        Map<String, Map<String, String>> stores = new LinkedHashMap<>();
        Json.fields(page)
                .forEach((name, numbers) ->
                        Json.fields(numbers)
                                .forEach((store, number) ->
                                        stores.computeIfAbsent(store, k -> new TreeMap<>())
                                                .put(name, number.toString())));
        return stores(stores, new ArrayList<>(Json.fields(page).keySet()));
    }

    /** Builds a table from a response of the form {@code {storeId: {metric: value}}}. */
    public static Table fromStoreToMetric(Object page) {
        Map<String, Map<String, String>> stores = new LinkedHashMap<>();
        List<String> columns = new ArrayList<>();
        Json.fields(page)
                .forEach((store, numbers) -> {
                    Map<String, String> row = new TreeMap<>();
                    Json.fields(numbers).forEach((k, v) -> row.put(k, v.toString()));
                    row.keySet().stream()
                            .filter(name -> !columns.contains(name))
                            .forEach(columns::add);
                    stores.put(store, row);
                });
        return stores(stores, columns);
    }

    /**
     * Abbreviates a metric name so that seven columns fit on a terminal: bytes-write-rate becomes
     * BYTES W.
     */
    private static String heading(String name) {
        return name.replace("-rate", "")
                .replace("-write", " w")
                .replace("-read", " r")
                .toUpperCase(Locale.ROOT);
    }

    private static Table stores(Map<String, Map<String, String>> stores, List<String> columns) {
        List<String> headings = new ArrayList<>(List.of("STORE"));
        columns.forEach(name -> headings.add(heading(name)));
        List<List<String>> rows = new ArrayList<>();
        stores.forEach((store, numbers) -> {
            List<String> row = new ArrayList<>(List.of(store));
            columns.forEach(name -> row.add(numbers.getOrDefault(name, "")));
            rows.add(row);
        });
        return new Table(headings, rows);
    }
}
