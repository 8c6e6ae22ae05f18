package org.pdtoolkit.ctl.command.config;

import java.lang.reflect.ParameterizedType;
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
import java.util.stream.Collectors;
import org.pdtoolkit.api.JsonNumber;
import org.pdtoolkit.api.RecordField;
import org.pdtoolkit.api.RuleApi;
import org.pdtoolkit.api.RuleApi.BundleEdit;
import org.pdtoolkit.api.RuleApi.RuleEdit;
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
    private record Shape(String name, Map<String, Type> fields) {
        static Shape of(String name, Class<?> record) {
            return new Shape(
                    name,
                    RecordField.of(record).stream()
                            .collect(Collectors.toMap(RecordField::name, Shape::typeOf)));
        }

        private static Type typeOf(RecordField field) {
            if (field.type() instanceof ParameterizedType list) {
                Object item = list.getActualTypeArguments()[0];
                return item.equals(String.class)
                        ? Type.STRINGS
                        : item.equals(RuleEdit.class) ? Type.RULES : Type.CONSTRAINTS;
            }
            return field.type().equals(String.class)
                    ? Type.STRING
                    : field.type().equals(boolean.class) ? Type.BOOLEAN : Type.INTEGER;
        }
    }

    private static final Shape RULE = Shape.of("a rule", RuleEdit.class);

    private static final Shape BUNDLE = Shape.of("a rule bundle", BundleEdit.class);

    private static final Shape CONSTRAINT =
            Shape.of("a label constraint", RuleApi.Constraint.class);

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
            Map<String, Object> fields = object(entry, RULE);
            RuleEdit rule = Json.convert(RuleEdit.class, fields);
            require(entry, rule.groupId(), "group_id", "the rule");
            require(entry, rule.id(), "id", "the rule");
            if (rule.count() != null && rule.count() < 0) {
                warn.accept(
                        file.name()
                                + ":"
                                + entry.line()
                                + ": the rule is skipped, because its count is negative");
                continue;
            }
            String action = action(entry, rule, fields.keySet());
            if (action.equals("add")) {
                requireNew(entry, added, "rule " + rule.groupId() + "/" + rule.id());
            }
            fields.put("action", action);
            rules.add(fields);
        }
        return rules;
    }

    private String action(Located entry, RuleEdit rule, Set<String> named) {
        String name = "rule " + rule.groupId() + "/" + rule.id();
        String hint = "set \"count\" to the number of replicas, or to 0 to delete the rule";
        String given = rule.action();
        if (rule.count() == null && !DELETION.containsAll(named) && !given.equals("del")) {
            throw file.error(entry, name + " has no count, which would delete it", hint);
        }
        long count = rule.count() == null ? 0 : rule.count();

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
    RuleApi.Bundle bundle() {
        refuseOtherShape(BUNDLE, false);
        return bundle(file.root());
    }

    /** Reads a list of bundles. */
    List<RuleApi.Bundle> bundles() {
        refuseOtherShape(BUNDLE, true);
        List<RuleApi.Bundle> bundles = new ArrayList<>();
        Set<Object> groups = new HashSet<>();
        for (Located entry : items(file.root(), "a list of rule bundles")) {
            RuleApi.Bundle bundle = bundle(entry);
            requireNew(entry, groups, "group " + bundle.groupId());
            bundles.add(bundle);
        }
        return bundles;
    }

    private RuleApi.Bundle bundle(Located entry) {
        RuleApi.Bundle bundle = Json.convert(BundleEdit.class, object(entry, BUNDLE)).bundle();
        require(entry, bundle.groupId(), "group_id", "the rule bundle");
        return bundle;
    }

    private List<Object> rulesOfBundle(Located list) {
        List<Object> rules = new ArrayList<>();
        Set<Object> ids = new HashSet<>();
        for (Located entry : items(list, Type.RULES.expected)) {
            RuleEdit rule = ruleOfBundle(entry);
            requireNew(entry, ids, "rule " + rule.id());
            rules.add(rule);
        }
        return rules;
    }

    /** Reads one rule of a bundle. */
    RuleEdit ruleOfBundle(Located entry) {
        RuleEdit rule = Json.convert(RuleEdit.class, object(entry, RULE));
        require(entry, rule.id(), "id", "the rule");
        if (rule.deleteByIdPrefix() || rule.action().equals("del")) {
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
        names.remove(PlacementChanges.GROUP_ID);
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
                            content instanceof JsonNumber number && ValueType.isWhole(number);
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

    private void require(Located entry, String value, String name, String subject) {
        if (value.isEmpty()) {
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
