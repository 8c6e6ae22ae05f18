package org.pdtoolkit.pdapi.http.rule;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import org.pdtoolkit.net.rest.JsonBody;

/**
 * Bodies with placement rules. They are compared with the types that PD decodes them to, so that
 * nothing is passed over that was meant in earnest.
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

    static Map<?, ?> rule(Object body) {
        return rule(body, "");
    }

    private static Map<?, ?> rule(Object body, String inside) {
        Map<String, Object> rule = typed(body, "placement.Rule", inside, RULE);
        String constraint = "placement.LabelConstraint";
        String path = inside + "label_constraints.";
        rule.computeIfPresent(
                "label_constraints",
                (name, list) ->
                        each((List<?>) list, one -> typed(one, constraint, path, CONSTRAINT)));
        return rule;
    }

    static Map<?, ?> group(Object body) {
        return typed(body, "placement.RuleGroup", "", GROUP);
    }

    static Map<?, ?> bundle(Object body) {
        Map<String, Object> bundle = typed(body, "placement.GroupBundle", "", BUNDLE);
        bundle.computeIfPresent(
                "rules", (name, rules) -> each((List<?>) rules, one -> rule(one, "rules.")));
        return bundle;
    }

    /** Each item of a list as one of the methods above reads it. */
    static List<Map<?, ?>> each(List<?> body, Function<Object, ? extends Map<?, ?>> item) {
        List<Map<?, ?>> items = new ArrayList<>();
        body.forEach(one -> items.add(item.apply(one)));
        return items;
    }

    /**
     * The fields of a struct. Clients may write their names in any case.
     *
     * @param struct the type in PD, with its package
     * @param inside the fields around it, each with a dot behind it
     * @param types of its fields; others may be anything
     */
    static Map<String, Object> typed(
            Object body, String struct, String inside, Map<String, String> types) {
        Map<String, Object> fields = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        // First the names as PD writes them, which stay when others come.
        types.keySet().forEach(name -> fields.put(name, null));
        fields.putAll(JsonBody.object(body, "Go value of type " + struct));
        String name = struct.substring(struct.indexOf('.') + 1);
        fields.forEach(
                (field, value) -> {
                    String type = types.get(field);
                    if (value != null && type != null && !fits(value, type)) {
                        throw JsonBody.unfit(
                                value,
                                "Go struct field %s.%s%s of type %s"
                                        .formatted(name, inside, field, type));
                    }
                });
        return fields;
    }

    private static boolean fits(Object value, String type) {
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
