package org.pdtoolkit.ctl.cli;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.pdtoolkit.ctl.client.Json;
import org.pdtoolkit.ctl.client.JsonNumbers;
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
    public static Table hotRegions(Object page, TableNames names) {
        Map<String, Object> regions = new LinkedHashMap<>();
        for (String role : List.of("as_leader", "as_peer")) {
            if (Json.field(page, role) instanceof Map<?, ?> stores) {
                for (Object store : stores.values()) {
                    for (Object region : Json.list(store, "statistics")) {
                        regions.merge(
                                Json.text(region, "region_id"),
                                region,
                                (known, other) -> leads(other) ? other : known);
                    }
                }
            }
        }
        List<Object> hottest = new ArrayList<>(regions.values());
        hottest.sort(Comparator.comparingDouble(region -> -bytes(region)));
        List<List<String>> rows = new ArrayList<>();
        for (Object region : hottest) {
            List<String> stores = new ArrayList<>();
            Json.list(region, "stores").forEach(store -> stores.add(store.toString()));
            rows.add(
                    List.of(
                            Json.text(region, "region_id"),
                            leads(region) ? Json.text(region, "store_id") : "",
                            String.join(",", stores),
                            Json.text(region, "flow_bytes"),
                            Json.text(region, "flow_keys"),
                            Json.text(region, "flow_query"),
                            Json.text(region, "hot_degree")));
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

    private static boolean leads(Object region) {
        return Boolean.TRUE.equals(Json.field(region, "is_leader"));
    }

    private static double bytes(Object region) {
        return JsonNumbers.decimal(region, "flow_bytes", 0);
    }

    /** Builds a table from a response of the form {@code {metric: {storeId: value}}}. */
    public static Table fromMetricToStore(Object page) {
        Map<String, Map<String, String>> stores = new LinkedHashMap<>();
        names(page)
                .forEach((name, numbers) ->
                        names(numbers)
                                .forEach((store, number) ->
                                        stores.computeIfAbsent(store, k -> new TreeMap<>())
                                                .put(name, number.toString())));
        return stores(stores, new ArrayList<>(names(page).keySet()));
    }

    /** Builds a table from a response of the form {@code {storeId: {metric: value}}}. */
    public static Table fromStoreToMetric(Object page) {
        Map<String, Map<String, String>> stores = new LinkedHashMap<>();
        List<String> columns = new ArrayList<>();
        names(page)
                .forEach((store, numbers) -> {
                    Map<String, String> row = new TreeMap<>();
                    names(numbers).forEach((k, v) -> row.put(k, v.toString()));
                    row.keySet().stream()
                            .filter(name -> !columns.contains(name))
                            .forEach(columns::add);
                    stores.put(store, row);
                });
        return stores(stores, columns);
    }

    private static Map<String, Object> names(Object tree) {
        Map<String, Object> names = new LinkedHashMap<>();
        if (tree instanceof Map<?, ?> map) {
            map.forEach((name, value) -> names.put(name.toString(), value));
        }
        return names;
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
