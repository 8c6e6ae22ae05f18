package org.pdtoolkit.ctl.render;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.pdtoolkit.ctl.tidb.TableNames;

/** Adds the names of tables to any JSON output that has keys. */
public final class KeyAnnotations {
    private KeyAnnotations() {}

    /** Returns a copy of a JSON value with {@code start_name} and {@code end_name} for its keys. */
    public static Object add(Object json, TableNames names) {
        if (!(json instanceof Map<?, ?> fields)) {
            return json instanceof List<?> list
                    ? list.stream().map(item -> add(item, names)).toList()
                    : json;
        }
        Map<String, Object> copy = new LinkedHashMap<>();
        fields.forEach((name, value) -> copy.put(name.toString(), add(value, names)));
        if (fields.get("start_key") instanceof String start
                && fields.get("end_key") instanceof String end) {
            copy.put("start_name", names.key(start));
            copy.put("end_name", names.key(end));
        } else if (fields.containsKey("hot_degree")) {
            copy.put(
                    "start_name",
                    names.startOfRegion(Objects.toString(fields.get("region_id"), "")));
        }
        return copy;
    }
}
