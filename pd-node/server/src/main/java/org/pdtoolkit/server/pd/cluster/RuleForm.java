package org.pdtoolkit.server.pd.cluster;

import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.schedule.region.KeySpan;
import org.pdtoolkit.schedule.rule.LabelConstraint;
import org.pdtoolkit.schedule.rule.Rule;
import org.pdtoolkit.schedule.rule.RuleGroup;
import org.pdtoolkit.schedule.rule.RuleInput;
import org.pdtoolkit.server.rest.JsonTree;

/**
 * Placement rules and their groups as PD writes them in JSON, on disk and to clients. Values are in
 * the form of {@link JsonTree}; what is empty is left out.
 */
public final class RuleForm {
    private RuleForm() {}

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
                    rule.constraints().stream().map(RuleForm::toJson).toList());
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

    /** A rule that was stored, hence is in order. */
    static Rule rule(Map<?, ?> json) {
        RuleInput input = input(json);
        return new Rule(
                input.groupId(),
                input.id(),
                input.index(),
                input.override(),
                new KeySpan(key(input.startKey()), key(input.endKey())),
                Rule.Role.of(input.role()).orElseThrow(() -> broken(json)),
                input.witness(),
                Math.toIntExact(input.count()),
                input.constraints().stream()
                        .map(
                                constraint ->
                                        new LabelConstraint(
                                                constraint.key(),
                                                LabelConstraint.Op.of(constraint.op())
                                                        .orElseThrow(() -> broken(json)),
                                                constraint.values()))
                        .toList(),
                input.locationLabels(),
                input.isolationLevel(),
                input.version(),
                input.createdSeconds());
    }

    private static Bytes key(String hex) {
        return Bytes.wrap(HexFormat.of().parseHex(hex));
    }

    private static IllegalArgumentException broken(Map<?, ?> json) {
        return new IllegalArgumentException("a placement rule's record is damaged: " + json);
    }

    /** A rule as a client sends it. Values of other types count as not given. */
    public static RuleInput input(Map<?, ?> json) {
        List<RuleInput.Constraint> constraints = new ArrayList<>();
        if (json.get("label_constraints") instanceof List<?> list) {
            for (Object item : list) {
                Map<?, ?> one = item instanceof Map<?, ?> fields ? fields : Map.of();
                constraints.add(
                        new RuleInput.Constraint(
                                text(one, "key"), text(one, "op"), texts(one.get("values"))));
            }
        }
        return new RuleInput(
                text(json, "group_id"),
                text(json, "id"),
                (int) number(json, "index"),
                Boolean.TRUE.equals(json.get("override")),
                text(json, "start_key"),
                text(json, "end_key"),
                text(json, "role"),
                Boolean.TRUE.equals(json.get("is_witness")),
                number(json, "count"),
                constraints,
                texts(json.get("location_labels")),
                text(json, "isolation_level"),
                number(json, "version"),
                number(json, "create_timestamp"));
    }

    public static RuleGroup group(Map<?, ?> json) {
        return new RuleGroup(
                text(json, "id"),
                (int) number(json, "index"),
                Boolean.TRUE.equals(json.get("override")));
    }

    private static String text(Map<?, ?> json, String name) {
        return json.get(name) instanceof String text ? text : "";
    }

    private static long number(Map<?, ?> json, String name) {
        return json.get(name) instanceof Number number ? number.longValue() : 0;
    }

    private static List<String> texts(Object json) {
        return json instanceof List<?> list
                ? list.stream().map(String::valueOf).toList()
                : List.of();
    }
}
