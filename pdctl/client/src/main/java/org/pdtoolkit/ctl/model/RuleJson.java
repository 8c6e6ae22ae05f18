package org.pdtoolkit.ctl.model;

import java.util.ArrayList;
import java.util.List;
import org.pdtoolkit.ctl.client.Json;
import org.pdtoolkit.ctl.client.JsonNumbers;
import org.pdtoolkit.ctl.client.PdClient;
import org.pdtoolkit.schedule.rule.Rule;
import org.pdtoolkit.schedule.rule.RuleInput;

/** Reads placement rules from PD's responses. */
public final class RuleJson {
    private static final String CONFIG = "/pd/api/v1/config/";

    private RuleJson() {}

    /** Returns all rules. While placement rules are off, one rule stands for max-replicas. */
    public static List<Rule> read(PdClient client) {
        Object replication = client.json("get the replication settings", CONFIG + "replicate");
        if (!replication.enablePlacementRules()) {
            int replicas = (int) Fields.unsigned(replication, "max-replicas");
            return List.of(Rule.of("pd", "default", Rule.Role.VOTER, replicas));
        }
        return Fields.items(client.json("get the placement rules", CONFIG + "rules")).stream()
                .map(rule -> input("", rule).stored())
                .toList();
    }

    /** Converts a rule in PD's JSON. {@code group} applies if the rule does not name its group. */
    public static RuleInput input(String group, Object rule) {
        List<RuleInput.Constraint> constraints = new ArrayList<>();
        for (Object one : Json.list(rule, "label_constraints")) {
            constraints.add(
                    new RuleInput.Constraint(
                            Json.text(one, "key"), Json.text(one, "op"), strings(one, "values")));
        }
        return new RuleInput(
                Json.text(rule, "group_id").isEmpty() ? group : Json.text(rule, "group_id"),
                Json.text(rule, "id"),
                JsonNumbers.signed(rule, "index"),
                Json.text(rule, "override").equals("true"),
                Json.text(rule, "start_key"),
                Json.text(rule, "end_key"),
                Json.text(rule, "role"),
                Json.text(rule, "is_witness").equals("true"),
                JsonNumbers.signed(rule, "count"),
                constraints,
                strings(rule, "location_labels"),
                Json.text(rule, "isolation_level"),
                0,
                0);
    }

    private static List<String> strings(Object json, String name) {
        return Json.list(json, name).stream().map(String::valueOf).toList();
    }
}
