package org.pdtoolkit.cluster.rule;

import static org.pdtoolkit.cluster.record.StoredJson.flag;
import static org.pdtoolkit.cluster.record.StoredJson.integer;
import static org.pdtoolkit.cluster.record.StoredJson.list;
import static org.pdtoolkit.cluster.record.StoredJson.objects;
import static org.pdtoolkit.cluster.record.StoredJson.string;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.pdtoolkit.schedule.rule.RuleGroup;
import org.pdtoolkit.schedule.rule.RuleInput;
import org.pdtoolkit.wire.JsonTree;

/** Parses placement rules and rule groups from {@link JsonTree} values, as leniently as PD does. */
public final class RuleJson {
    private RuleJson() {}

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
