package org.pdtoolkit.schedule;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.pdtoolkit.schedule.rule.LabelConstraint;
import org.pdtoolkit.schedule.rule.Rule;

/**
 * A compact notation for placement rules. {@code 3 [z1+z2] /zone,rack !zone; 1 learner} means three
 * voters in zones z1 and z2, with the location labels zone and rack and the isolation level {@code
 * zone}, plus one learner. {@code 1 witness} means one voter without data.
 */
public final class RuleNotation {
    /**
     * Store label names, keyed by the first letter of a label value. For example, {@code z1} is a
     * value of the label {@code zone}.
     */
    private static final Map<String, String> LABELS =
            Map.of("z", "zone", "r", "rack", "h", "host", "t", "type", "i", "id");

    private RuleNotation() {}

    /**
     * Parses placement rules such as {@code 3 /zone; 1 learner}. The rules get the ids r0, r1 and
     * so on, belong to group {@code pd} and cover all keys.
     */
    public static List<Rule> of(String texts) {
        List<Rule> rules = new ArrayList<>();
        for (String text : texts.split(";", -1)) {
            String[] words = text.strip().split(" ", -1);
            int count = Integer.parseInt(words[0]);
            Rule.Role role = Rule.Role.of(words.length > 1 ? words[1] : "").orElse(Rule.Role.VOTER);
            Rule rule = Rule.of("pd", "r" + rules.size(), role, count);
            List<String> locationLabels = List.of();
            String isolationLevel = "";
            for (String word : words) {
                String rest = word.substring(1);
                switch (word.charAt(0)) {
                    case '/' -> locationLabels = List.of(rest.split(",", -1));
                    case '!' -> isolationLevel = rest;
                    case '[' -> {
                        String[] values = rest.replace("]", "").split("\\+", -1);
                        rule = rule.withConstraints(LabelConstraint.in(label(values[0]), values));
                    }
                    default -> {}
                }
            }
            rule = rule.withReplicas(count, locationLabels, isolationLevel);
            rules.add(words.length > 1 && words[1].equals("witness") ? witness(rule) : rule);
        }
        return rules;
    }

    private static Rule witness(Rule rule) {
        return new Rule(
                rule.groupId(),
                rule.id(),
                rule.index(),
                rule.override(),
                rule.span(),
                rule.role(),
                true,
                rule.count(),
                rule.constraints(),
                rule.locationLabels(),
                rule.isolationLevel(),
                rule.version(),
                rule.createdSeconds());
    }

    private static String label(String value) {
        return switch (value) {
            case "ssd" -> "disk";
            case "tiflash" -> "engine";
            default -> LABELS.get(value.substring(0, 1));
        };
    }

    /** Parses store labels. For example, {@code z1h2} means zone z1 and host h2. */
    public static Map<String, String> labels(String places) {
        Map<String, String> labels = new TreeMap<>();
        for (String place : places.split("(?<=\\d)(?=[a-z])", -1)) {
            if (!place.isEmpty()) {
                labels.put(LABELS.get(place.substring(0, 1)), place);
            }
        }
        return labels;
    }
}
