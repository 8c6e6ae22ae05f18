package org.pdtoolkit.ctl.command.store;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.pdtoolkit.ctl.client.Json;
import org.pdtoolkit.ctl.render.Table;
import org.pdtoolkit.ctl.render.View;

/**
 * Shows stores as JSON or as a table with one row per store. As in pd-ctl, the JSON omits the
 * numeric state fields, because {@code state_name} already shows the state.
 *
 * @param hidden the store fields to omit
 */
record StoreView(String body, Set<String> hidden) implements View {
    @Override
    public String raw() {
        return Json.pretty(tree());
    }

    @Override
    public Object tree() {
        return without(Json.parse(body));
    }

    private Object without(Object tree) {
        if (tree instanceof List<?> list) {
            return list.stream().map(this::without).toList();
        }
        if (!(tree instanceof Map<?, ?> map)) {
            return tree;
        }
        Map<String, Object> kept = new LinkedHashMap<>();
        map.forEach(
                (name, value) -> {
                    if (name.equals("store") && value instanceof Map<?, ?> store) {
                        Map<Object, Object> rest = new LinkedHashMap<>(store);
                        rest.keySet().removeAll(hidden);
                        kept.put("store", rest);
                    } else {
                        kept.put(name.toString(), without(value));
                    }
                });
        return kept;
    }

    @Override
    public boolean defaultsToTable() {
        return true;
    }

    @Override
    public Table table() {
        Object tree = Json.parse(body);
        List<?> stores =
                Json.field(tree, "store") == null ? Json.list(tree, "stores") : List.of(tree);
        List<List<String>> rows = new ArrayList<>();
        for (Object each : stores) {
            Object store = Json.field(each, "store");
            Object status = Json.field(each, "status");
            rows.add(
                    List.of(
                            Json.text(store, "id"),
                            Json.text(store, "state_name"),
                            count(status, "leader_count"),
                            count(status, "region_count"),
                            Json.text(status, "used_size"),
                            Json.text(status, "available"),
                            Json.text(store, "address"),
                            labels(store)));
        }
        return new Table(
                List.of("ID", "STATE", "LEADERS", "REGIONS", "USED", "FREE", "ADDRESS", "LABELS"),
                rows);
    }

    private static String count(Object status, String name) {
        String text = Json.text(status, name);
        return text.isEmpty() ? "0" : text;
    }

    private static String labels(Object store) {
        List<String> labels = new ArrayList<>();
        for (Object label : Json.list(store, "labels")) {
            labels.add(Json.text(label, "key") + "=" + Json.text(label, "value"));
        }
        return String.join(",", labels);
    }
}
