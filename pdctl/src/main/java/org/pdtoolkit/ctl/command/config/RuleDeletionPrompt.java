package org.pdtoolkit.ctl.command.config;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.pdtoolkit.ctl.cli.Confirmation;
import org.pdtoolkit.ctl.cli.Invocation;
import org.pdtoolkit.ctl.client.Json;

/**
 * Asks the user for confirmation if saving a placement rule file to PD would delete existing rules.
 */
final class RuleDeletionPrompt {
    private static final int NAMED_MAX = 5;

    private RuleDeletionPrompt() {}

    /**
     * Asks for confirmation if replacing the rule groups would delete existing rules.
     *
     * @param groups the rule groups in the file, each with its rules
     * @param others true if existing groups that are not in the file are kept
     */
    static void ask(Invocation call, List<?> groups, boolean others) {
        if (!Confirmation.isRequired(call)) {
            return;
        }
        Map<String, Set<String>> kept = new HashMap<>();
        for (Object group : groups) {
            Set<String> rules = kept.computeIfAbsent(group(group), name -> new HashSet<>());
            Json.list(group, "rules").forEach(rule -> rules.add(Json.text(rule, "id")));
        }
        List<String> lost = new ArrayList<>();
        String now = call.client().get(RuleGroups.GET, RuleGroups.BUNDLES).body();
        for (Object group : Json.parse(now) instanceof List<?> all ? all : List.of()) {
            String name = group(group);
            Set<String> stay = kept.getOrDefault(name, Set.of());
            for (Object rule : Json.list(group, "rules")) {
                String id = Json.text(rule, "id");
                if (!stay.contains(id) && (kept.containsKey(name) || !others)) {
                    lost.add(name + "/" + id);
                }
            }
        }
        ask(call, lost);
    }

    private static String group(Object group) {
        return Json.text(group, "group_id");
    }

    /**
     * Asks for confirmation before the given rules are deleted. Does nothing if the list is empty.
     */
    static void ask(Invocation call, List<String> lost) {
        if (!lost.isEmpty()) {
            int named = Math.min(lost.size(), NAMED_MAX);
            String names = String.join(", ", lost.subList(0, named));
            String more = lost.size() > named ? " and " + (lost.size() - named) + " more" : "";
            Confirmation.ask(call, "rules will be deleted: " + names + more, "delete");
        }
    }
}
