package org.pdtoolkit.cluster.rule;

import static org.pdtoolkit.cluster.record.StoredJson.flag;
import static org.pdtoolkit.cluster.record.StoredJson.integer;
import static org.pdtoolkit.cluster.record.StoredJson.list;
import static org.pdtoolkit.cluster.record.StoredJson.objects;
import static org.pdtoolkit.cluster.record.StoredJson.string;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.pdtoolkit.schedule.rule.LabelConstraint;
import org.pdtoolkit.schedule.rule.Rule;
import org.pdtoolkit.schedule.rule.RuleGroup;
import org.pdtoolkit.schedule.rule.RuleInput;
import org.pdtoolkit.wire.JsonTree;

/**
 * The JSON codec for placement rules and rule groups, in the format that PD stores and returns to
 * clients. Values are {@link JsonTree} values; empty optional fields are omitted.
 */
public final class RuleJson {
    private RuleJson() {}

    public static Map<String, Object> toJson(Rule rule) {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("group_id", rule.groupId());
        json.put("id", rule.id());
        putUnlessZero(json, "index", rule.index());
        if (rule.override()) {
            json.put("override", true);
        }
        json.put("start_key", rule.span().start().toHex());
        json.put("end_key", rule.span().end().toHex());
        json.put("role", rule.role().text());
        json.put("is_witness", rule.witness());
        json.put("count", (long) rule.count());
        if (!rule.constraints().isEmpty()) {
            json.put(
                    "label_constraints",
                    rule.constraints().stream().map(RuleJson::toJson).toList());
        }
        if (!rule.locationLabels().isEmpty()) {
            json.put("location_labels", rule.locationLabels());
        }
        if (!rule.isolationLevel().isEmpty()) {
            json.put("isolation_level", rule.isolationLevel());
        }
        putUnlessZero(json, "version", rule.version());
        putUnlessZero(json, "create_timestamp", rule.createdSeconds());
        return json;
    }

    private static void putUnlessZero(Map<String, Object> json, String name, long value) {
        if (value != 0) {
            json.put(name, value);
        }
    }

    private static Object toJson(LabelConstraint constraint) {
        Map<String, Object> json = new LinkedHashMap<>();
        if (!constraint.key().isEmpty()) {
            json.put("key", constraint.key());
        }
        json.put("op", constraint.op().text());
        if (!constraint.values().isEmpty()) {
            json.put("values", constraint.values());
        }
        return json;
    }

    public static Map<String, Object> toJson(RuleGroup group) {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("id", group.id());
        putUnlessZero(json, "index", group.index());
        if (group.override()) {
            json.put("override", true);
        }
        return json;
    }

    /**
     * Parses a rule from a request or a stored record.
     *
     * @throws IllegalArgumentException if a field has the wrong type
     */
    public static RuleInput parseRule(Map<?, ?> json) {
        List<RuleInput.Constraint> constraints = new ArrayList<>();
        for (Map<?, ?> one : objects(list(json, "label_constraints"))) {
            constraints.add(
                    new RuleInput.Constraint(
                            string(one, "key"), string(one, "op"), strings(one, "values")));
        }
        return new RuleInput(
                string(json, "group_id"),
                string(json, "id"),
                integer(json, "index"),
                flag(json, "override"),
                string(json, "start_key"),
                string(json, "end_key"),
                string(json, "role"),
                flag(json, "is_witness"),
                integer(json, "count"),
                constraints,
                strings(json, "location_labels"),
                string(json, "isolation_level"),
                metadata(json, "version"),
                metadata(json, "create_timestamp"));
    }

    public static RuleGroup parseGroup(Map<?, ?> json) {
        return new RuleGroup(string(json, "id"), integer(json, "index"), flag(json, "override"));
    }

    /**
     * Reads a numeric rule field that does not affect placement. A value of the wrong type is read
     * as 0.
     */
    private static long metadata(Map<?, ?> json, String name) {
        return json.get(name) instanceof Long number ? number : 0;
    }

    private static List<String> strings(Map<?, ?> json, String name) {
        return list(json, name).stream().map(String::valueOf).toList();
    }
}
