package org.pdtoolkit.ctl.command.config;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.pdtoolkit.api.JsonNumber;
import org.pdtoolkit.ctl.cli.ClosestMatch;
import org.pdtoolkit.ctl.cli.JsonFile;
import org.pdtoolkit.ctl.cli.YamlFile;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.Json;
import org.pdtoolkit.units.Located;

/**
 * Reads a file of placement rules or rule bundles. PD ignores unknown fields, so a misspelled field
 * or a file meant for another command would silently delete rules or drop constraints. This class
 * rejects such a file with its line.
 *
 * <p>Field names are case-insensitive, as in PD. The results are {@link Json} trees with PD's
 * spelling and without null fields.
 */
final class RuleFile {
    private static final String COMMAND = "pdctl config placement-rules ";

    private enum Type {
        STRING("a string"),
        INTEGER("a whole number"),
        BOOLEAN("true or false"),
        STRINGS("a list of strings"),
        CONSTRAINTS("a list of label constraints"),
        RULES("a list of rules");

        private final String expected;

        Type(String expected) {
            this.expected = expected;
        }
    }

    /** A kind of JSON object, with the types of its fields. */
    private record Shape(String name, Map<String, Type> fields) {}

    private static final Shape RULE =
            new Shape(
                    "a rule",
                    Map.ofEntries(
                            Map.entry("group_id", Type.STRING),
                            Map.entry("id", Type.STRING),
                            Map.entry("index", Type.INTEGER),
                            Map.entry("override", Type.BOOLEAN),
                            Map.entry("start_key", Type.STRING),
                            Map.entry("end_key", Type.STRING),
                            Map.entry("role", Type.STRING),
                            Map.entry("is_witness", Type.BOOLEAN),
                            Map.entry("count", Type.INTEGER),
                            Map.entry("label_constraints", Type.CONSTRAINTS),
                            Map.entry("location_labels", Type.STRINGS),
                            Map.entry("isolation_level", Type.STRING),
                            Map.entry("version", Type.INTEGER),
                            Map.entry("create_timestamp", Type.INTEGER),
                            Map.entry("action", Type.STRING),
                            Map.entry("delete_by_id_prefix", Type.BOOLEAN)));

    private static final Shape BUNDLE =
            new Shape(
                    "a rule bundle",
                    Map.of(
                            "group_id",
                            Type.STRING,
                            "group_index",
                            Type.INTEGER,
                            "group_override",
                            Type.BOOLEAN,
                            "rules",
                            Type.RULES));

    private static final Shape CONSTRAINT =
            new Shape(
                    "a label constraint",
                    Map.of("key", Type.STRING, "op", Type.STRING, "values", Type.STRINGS));

    /** The fields of an entry that deletes a rule without saying {@code "count": 0}. */
    private static final Set<String> DELETION =
            Set.of("group_id", "id", "action", "delete_by_id_prefix");

    private final JsonFile file;

    /** Whether every scalar is a string, as {@link YamlFile} returns them. */
    private final boolean untyped;

    RuleFile(String name) {
        file = JsonFile.read(name);
        untyped = false;
    }

    /** Reads the rules within a settings file. */
    RuleFile(JsonFile yaml) {
        file = yaml;
        untyped = true;
    }

    String text() {
        return file.text();
    }

    /**
     * Reads a list of rules, or a single rule. Gives each its {@code action}: add or del.
     *
     * @param warn receives a message for each rule with a negative count, which is skipped as in
     *     pd-ctl
     */
    List<Map<String, Object>> rules(Consumer<String> warn) {
        refuseOtherShape(RULE, true);
        Located root = file.root();
        List<Map<String, Object>> rules = new ArrayList<>();
        Set<Object> added = new HashSet<>();
        for (Located entry :
                root.content() instanceof Map ? List.of(root) : items(root, Type.RULES.expected)) {
            Map<String, Object> rule = object(entry, RULE);
            require(entry, rule, "group_id", "the rule");
            require(entry, rule, "id", "the rule");
            if (Json.text(rule, "count").matches("-0*[1-9]\\d*")) {
                warn.accept(
                        file.name()
                                + ":"
                                + entry.line()
                                + ": the rule is skipped, because its count is negative");
                continue;
            }
            String action = action(entry, rule);
            if (action.equals("add")) {
                requireNew(entry, added, "rule " + rule.get("group_id") + "/" + rule.get("id"));
            }
            rule.put("action", action);
            rules.add(rule);
        }
        return rules;
    }

    private String action(Located entry, Map<String, Object> rule) {
        String name = "rule " + rule.get("group_id") + "/" + rule.get("id");
        String hint = "set \"count\" to the number of replicas, or to 0 to delete the rule";
        String given = Json.text(rule, "action");
        if (!rule.containsKey("count")
                && !DELETION.containsAll(rule.keySet())
                && !given.equals("del")) {
            throw file.error(entry, name + " has no count, which would delete it", hint);
        }
        long count = Long.parseLong(rule.getOrDefault("count", 0).toString());

        String action = count == 0 ? "del" : "add";
        if (!given.isEmpty() && !given.equals(action)) {
            throw file.error(
                    entry,
                    name + " has the action '" + given + "', but its count is " + count,
                    hint);
        }
        return action;
    }

    /** Reads one bundle. */
    Map<String, Object> bundle() {
        refuseOtherShape(BUNDLE, false);
        return bundle(file.root());
    }

    /** Reads a list of bundles. */
    List<Map<String, Object>> bundles() {
        refuseOtherShape(BUNDLE, true);
        List<Map<String, Object>> bundles = new ArrayList<>();
        Set<Object> groups = new HashSet<>();
        for (Located entry : items(file.root(), "a list of rule bundles")) {
            Map<String, Object> bundle = bundle(entry);
            requireNew(entry, groups, "group " + bundle.get("group_id"));
            bundles.add(bundle);
        }
        return bundles;
    }

    private Map<String, Object> bundle(Located entry) {
        Map<String, Object> bundle = object(entry, BUNDLE);
        require(entry, bundle, "group_id", "the rule bundle");
        return bundle;
    }

    private List<Object> rulesOfBundle(Located list) {
        List<Object> rules = new ArrayList<>();
        Set<Object> ids = new HashSet<>();
        for (Located entry : items(list, Type.RULES.expected)) {
            Map<String, Object> rule = ruleOfBundle(entry);
            requireNew(entry, ids, "rule " + rule.get("id"));
            rules.add(rule);
        }
        return rules;
    }

    /** Reads one rule of a bundle. */
    Map<String, Object> ruleOfBundle(Located entry) {
        Map<String, Object> rule = object(entry, RULE);
        require(entry, rule, "id", "the rule");
        if (rule.containsKey("delete_by_id_prefix") || "del".equals(rule.get("action"))) {
            throw file.error(
                    entry,
                    "a rule bundle cannot contain a deletion",
                    "to delete a rule, "
                            + (untyped ? "set its count to 0" : "leave it out of the bundle"));
        }
        return rule;
    }

    /** Rejects a file that another command takes, and names that command. */
    private void refuseOtherShape(Shape wanted, boolean listWanted) {
        boolean list = file.root().content() instanceof List<?>;
        Located first =
                file.root().content() instanceof List<?> all && !all.isEmpty()
                        ? (Located) all.get(0)
                        : file.root();
        if (!(first.content() instanceof Map<?, ?> fields)) {
            return;
        }
        Set<String> names = new HashSet<>();
        fields.keySet().forEach(name -> names.add(name.toString().toLowerCase(Locale.ROOT)));
        names.remove("group_id");
        boolean bundle = !Collections.disjoint(names, BUNDLE.fields().keySet());
        if (bundle == !Collections.disjoint(names, RULE.fields().keySet())) {
            return;
        }
        if (bundle ? wanted == BUNDLE && list == listWanted : wanted == RULE) {
            return;
        }
        String found =
                bundle
                        ? (list ? "a list of rule bundles" : BUNDLE.name())
                        : (list ? Type.RULES.expected : RULE.name());
        String expected =
                wanted == RULE
                        ? Type.RULES.expected
                        : listWanted ? "a list of rule bundles" : "one rule bundle";
        String command = bundle ? (list ? "rule-bundle save" : "rule-bundle set") : "save";
        throw file.error(
                first,
                "the file contains " + found + "; expected " + expected,
                "'" + COMMAND + command + " --in FILE' takes such a file");
    }

    private Map<String, Object> object(Located value, Shape shape) {
        if (!(value.content() instanceof Map<?, ?> given)) {
            throw mismatch(value, "", shape.name());
        }
        Map<String, Object> fields = new LinkedHashMap<>();
        for (Map.Entry<?, ?> entry : given.entrySet()) {
            String name = entry.getKey().toString().toLowerCase(Locale.ROOT);
            Located field = (Located) entry.getValue();
            Type type = shape.fields().get(name);
            if (type == null) {
                Set<String> known = new TreeSet<>(shape.fields().keySet());
                String meant = ClosestMatch.to(name, known);
                throw file.error(
                        field,
                        "unknown field '" + entry.getKey() + "' in " + shape.name(),
                        meant.isEmpty()
                                ? "the fields are " + String.join(", ", known)
                                : "did you mean '" + meant + "'?");
            }
            if (field.content() != null) {
                fields.put(name, typed(field, name, type));
            }
        }
        return fields;
    }

    private Object typed(Located value, String name, Type type) {
        Object content = value.content();
        if (untyped && (type == Type.INTEGER || type == Type.BOOLEAN)) {
            content = (type == Type.INTEGER ? ValueType.NUMBER : ValueType.SWITCH).parse(content);
        }
        boolean fits =
                switch (type) {
                    case STRING -> content instanceof String;
                    case INTEGER ->
                            content instanceof JsonNumber number
                                    && number.text().matches("-?\\d{1,18}");
                    case BOOLEAN -> content instanceof Boolean;
                    case STRINGS, CONSTRAINTS, RULES -> content instanceof List<?>;
                };
        if (!fits) {
            throw mismatch(value, " for '" + name + "'", type.expected);
        }
        return switch (type) {
            case STRINGS ->
                    items(value, type.expected).stream()
                            .map(item -> typed(item, name, Type.STRING))
                            .toList();
            case CONSTRAINTS ->
                    items(value, type.expected).stream()
                            .map(item -> object(item, CONSTRAINT))
                            .toList();
            case RULES -> rulesOfBundle(value);
            default -> content;
        };
    }

    private List<Located> items(Located value, String expected) {
        if (!(value.content() instanceof List<?> items)) {
            throw mismatch(value, "", expected);
        }
        return items.stream().map(Located.class::cast).toList();
    }

    private CtlException mismatch(Located value, String where, String expected) {
        Object content = value.content();
        String found =
                content instanceof Map<?, ?>
                        ? "an object"
                        : content instanceof List<?> ? "a list" : Json.compact(content);
        return file.error(
                value,
                "expected " + expected + where + ", but found " + found,
                untyped ? "" : "the matching 'load' command writes a valid file");
    }

    private void require(Located entry, Map<String, Object> fields, String name, String subject) {
        if (Json.text(fields, name).isEmpty()) {
            throw file.error(entry, subject + " has no " + name, "add the field \"" + name + "\"");
        }
    }

    private void requireNew(Located entry, Set<Object> seen, String name) {
        if (!seen.add(name)) {
            throw file.error(
                    entry,
                    name + " appears twice; PD would keep only one",
                    "give each its own id, or remove one");
        }
    }
}
