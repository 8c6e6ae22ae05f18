package org.pdtoolkit.cluster.rule;

import static org.pdtoolkit.cluster.record.StoredJson.integer;
import static org.pdtoolkit.cluster.record.StoredJson.list;
import static org.pdtoolkit.cluster.record.StoredJson.objects;
import static org.pdtoolkit.cluster.record.StoredJson.string;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.pdtoolkit.schedule.rule.LabelInput;
import org.pdtoolkit.wire.JsonTree;

/** Parses region label rules from {@link JsonTree} values, as leniently as PD does. */
public final class LabelRuleJson {
    private LabelRuleJson() {}

    /**
     * Parses a rule from a request or a stored record. Malformed key ranges do not throw; the error
     * is kept in the result.
     *
     * @throws IllegalArgumentException if another field has the wrong type
     */
    public static LabelInput parse(Map<?, ?> json) {
        List<LabelInput.Label> labels = new ArrayList<>();
        for (Map<?, ?> label : objects(list(json, "labels"))) {
            labels.add(
                    new LabelInput.Label(
                            string(label, "key"),
                            string(label, "value"),
                            string(label, "ttl"),
                            string(label, "start_at")));
        }
        String misfit = rangesError(json.get("data"));
        List<LabelInput.Span> spans = new ArrayList<>();
        if (misfit.isEmpty()) {
            for (Map<?, ?> keys : objects(list(json, "data"))) {
                spans.add(new LabelInput.Span(string(keys, "start_key"), string(keys, "end_key")));
            }
        }
        return new LabelInput(
                string(json, "id"),
                integer(json, "index"),
                labels,
                string(json, "rule_type"),
                spans,
                misfit);
    }

    private static String rangesError(Object data) {
        if (!(data instanceof List<?> ranges)) {
            return "invalid rule type: " + goType(data);
        }
        for (Object range : ranges) {
            if (!(range instanceof Map<?, ?> keys)) {
                return "invalid rule type: " + typeOfType(range);
            }
            if (!(keys.get("start_key") instanceof String)) {
                return "invalid startKey type: " + typeOfType(keys.get("start_key"));
            }
            if (!(keys.get("end_key") instanceof String)) {
                return "invalid endKey type: " + typeOfType(keys.get("end_key"));
            }
        }
        return "";
    }

    /**
     * Returns the type name for an error message, reproducing a PD quirk: PD prints the type of the
     * value's {@code reflect.Type} instead of the value's type.
     */
    private static String typeOfType(Object value) {
        return value == null ? "<nil>" : "*reflect.rtype";
    }

    /** Returns the name of the Go type that a JSON value is decoded into. */
    private static String goType(Object value) {
        if (value == null) {
            return "<nil>";
        }
        if (value instanceof Number) {
            return "float64";
        }
        if (value instanceof Boolean) {
            return "bool";
        }
        return value instanceof Map<?, ?> ? "map[string]interface {}" : "string";
    }
}
