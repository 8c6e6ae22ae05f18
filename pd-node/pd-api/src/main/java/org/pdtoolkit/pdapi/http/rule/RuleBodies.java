package org.pdtoolkit.pdapi.http.rule;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import org.pdtoolkit.cluster.record.StoredJson;
import org.pdtoolkit.cluster.rule.RuleJson;
import org.pdtoolkit.cluster.rule.RuleRequests;
import org.pdtoolkit.net.rest.JsonBody;
import org.pdtoolkit.schedule.rule.RuleGroup;
import org.pdtoolkit.schedule.rule.RuleInput;

/**
 * Parses request bodies with placement rules. Fields are checked against the Go types that PD
 * decodes them into, so that a value of the wrong type is rejected rather than ignored.
 */
final class RuleBodies {
    private static final Map<String, String> RULE =
            Map.ofEntries(
                    Map.entry("group_id", "string"),
                    Map.entry("id", "string"),
                    Map.entry("index", "int"),
                    Map.entry("override", "bool"),
                    Map.entry("start_key", "string"),
                    Map.entry("end_key", "string"),
                    Map.entry("role", "placement.PeerRoleType"),
                    Map.entry("is_witness", "bool"),
                    Map.entry("count", "int"),
                    Map.entry("label_constraints", "[]placement.LabelConstraint"),
                    Map.entry("location_labels", "[]string"),
                    Map.entry("isolation_level", "string"),
                    Map.entry("action", "placement.RuleOpType"),
                    Map.entry("delete_by_id_prefix", "bool"));

    private static final Map<String, String> GROUP =
            Map.of("id", "string", "index", "int", "override", "bool");

    private static final Map<String, String> BUNDLE =
            Map.of(
                    "group_id", "string",
                    "group_index", "int",
                    "group_override", "bool",
                    "rules", "[]*placement.Rule");

    private static final Map<String, String> CONSTRAINT =
            Map.of(
                    "key", "string",
                    "op", "placement.LabelConstraintOp",
                    "values", "[]string");

    private RuleBodies() {}

    static RuleInput rule(Object body) {
        return RuleJson.parseRule(ruleFields(body, ""));
    }

    /** Parses a batch. As in PD, an action other than add or del is ignored. */
    static List<RuleRequests.Operation> batch(List<?> body) {
        List<RuleRequests.Operation> operations = new ArrayList<>();
        for (Map<?, ?> fields : each(body, one -> ruleFields(one, ""))) {
            if ("add".equals(fields.get("action"))) {
                operations.add(new RuleRequests.Add(RuleJson.parseRule(fields)));
            } else if ("del".equals(fields.get("action"))) {
                operations.add(
                        new RuleRequests.Delete(
                                StoredJson.string(fields, "group_id"),
                                StoredJson.string(fields, "id"),
                                StoredJson.flag(fields, "delete_by_id_prefix")));
            }
        }
        return operations;
    }

    private static Map<?, ?> ruleFields(Object body, String inside) {
        Map<String, Object> rule = typed(body, "placement.Rule", inside, RULE);
        String constraint = "placement.LabelConstraint";
        String path = inside + "label_constraints.";
        rule.computeIfPresent(
                "label_constraints",
                (name, list) ->
                        each((List<?>) list, one -> typed(one, constraint, path, CONSTRAINT)));
        return rule;
    }

    static RuleGroup group(Object body) {
        return RuleJson.parseGroup(typed(body, "placement.RuleGroup", "", GROUP));
    }

    /**
     * Parses a bundle: a rule group with its rules.
     *
     * @param defaultId the group id to use if the body has none
     */
    static RuleRequests.Bundle bundle(Object body, String defaultId) {
        Map<String, Object> fields = typed(body, "placement.GroupBundle", "", BUNDLE);
        List<RuleInput> rules = new ArrayList<>();
        for (Object rule : StoredJson.list(fields, "rules")) {
            rules.add(RuleJson.parseRule(ruleFields(rule, "rules.")));
        }
        String id = StoredJson.string(fields, "group_id");
        RuleGroup group =
                new RuleGroup(
                        id.isEmpty() ? defaultId : id,
                        StoredJson.integer(fields, "group_index"),
                        StoredJson.flag(fields, "group_override"));
        return new RuleRequests.Bundle(group, rules);
    }

    /** Parses each item of a list with the given function. */
    static List<Map<?, ?>> each(List<?> body, Function<Object, ? extends Map<?, ?>> item) {
        List<Map<?, ?>> items = new ArrayList<>();
        body.forEach(one -> items.add(item.apply(one)));
        return items;
    }

    /**
     * Returns the fields of a JSON object after checking their types. Field names are
     * case-insensitive, as in Go.
     *
     * @param struct the qualified name of PD's Go type, for error messages
     * @param inside the path of the enclosing fields, each followed by a dot
     * @param types the Go type by field name; other fields are not checked
     */
    static Map<String, Object> typed(
            Object body, String struct, String inside, Map<String, String> types) {
        Map<String, Object> fields = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        // Insert PD's field names into the case-insensitive map first, so that the keys keep PD's
        // spelling even if the client capitalizes them differently.
        types.keySet().forEach(name -> fields.put(name, null));
        fields.putAll(JsonBody.object(body, "Go value of type " + struct));
        String name = struct.substring(struct.indexOf('.') + 1);
        fields.forEach((field, value) -> {
            String type = types.get(field);
            if (value != null && type != null && !hasType(value, type)) {
                throw JsonBody.typeMismatch(
                        value,
                        "Go struct field %s.%s%s of type %s".formatted(name, inside, field, type));
            }
        });
        return fields;
    }

    private static boolean hasType(Object value, String type) {
        return switch (type) {
            case "int", "uint64" -> value instanceof Long;
            case "bool" -> value instanceof Boolean;
            default ->
                    type.startsWith("[]")
                            ? value instanceof List<?>
                            : type.startsWith("map[")
                                    ? value instanceof Map<?, ?>
                                    : value instanceof String;
        };
    }
}
