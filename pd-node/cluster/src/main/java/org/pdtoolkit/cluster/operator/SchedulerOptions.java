package org.pdtoolkit.cluster.operator;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.pdtoolkit.schedule.store.Ids;
import org.pdtoolkit.wire.ApiException;
import org.pdtoolkit.wire.RequestErrors;

/**
 * Decodes the JSON options of a scheduler request. Each scheduler type has its own options, so a
 * field is validated only when it is read. The accessors throw {@link ApiException} if their field
 * is missing or invalid.
 */
public final class SchedulerOptions {
    private final Map<String, ?> fields;

    /**
     * @param fields a parsed JSON object
     */
    public SchedulerOptions(Map<String, ?> fields) {
        this.fields = fields;
    }

    /** Returns the options in the form that schedulers parse and persist. */
    Map<String, Object> json() {
        return Collections.unmodifiableMap(fields);
    }

    String limit() {
        return fields.get("limit") == null ? "1" : String.valueOf(Ids.of(fields.get("limit")));
    }

    String timeout() {
        return fields.containsKey("timeout") ? option("timeout") : "30m";
    }

    String store() {
        if (!fields.containsKey("store_id")) {
            throw new ApiException(RequestErrors.SCHEDULER_FIELD, "missing store id");
        }
        Long id = Ids.of(fields.get("store_id"));
        if (id == null) {
            throw new ApiException(RequestErrors.SCHEDULER_FIELD, "please input a right store id");
        }
        return Long.toUnsignedString(id);
    }

    String text(String name, String missing) {
        if (fields.get(name) instanceof String text) {
            return text;
        }
        throw new ApiException(RequestErrors.SCHEDULER_FIELD, missing);
    }

    public String option(String name) {
        if (fields.get(name) instanceof String text) {
            return text;
        }
        throw new ApiException(
                fields.containsKey(name) ? RequestErrors.OPTION_TYPE : RequestErrors.OPTION_MISSING,
                name);
    }

    /**
     * Returns the key ranges as a flat list: start, end, start, end and so on. The start key and
     * end key options may each hold a comma-separated list.
     */
    public List<String> keys() {
        String start = key("start-key");
        String end = key("end-key");
        String[] starts = start.split(",", -1);
        String[] ends = end.split(",", -1);
        if (starts.length != ends.length) {
            throw new ApiException(RequestErrors.KEY_RANGES, start, end);
        }
        List<String> keys = new ArrayList<>();
        for (int i = 0; i < starts.length; i++) {
            keys.add(starts[i]);
            keys.add(ends[i]);
        }
        return keys;
    }

    private String key(String name) {
        if (fields.get(name) instanceof String text) {
            return text;
        }
        throw new ApiException(
                RequestErrors.KEY_RANGES, name, "the field is missing or is not a string");
    }
}
