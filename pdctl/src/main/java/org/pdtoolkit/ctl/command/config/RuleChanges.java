package org.pdtoolkit.ctl.command.config;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.pdtoolkit.api.Omitted;
import org.pdtoolkit.api.RuleApi;
import org.pdtoolkit.ctl.cli.Confirmation;
import org.pdtoolkit.ctl.cli.Invocation;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.Json;
import org.pdtoolkit.ctl.client.Request;
import org.pdtoolkit.ctl.client.Response;
import org.pdtoolkit.ctl.preview.Effect;
import org.pdtoolkit.ctl.render.Table;
import org.pdtoolkit.ctl.render.View;
import org.pdtoolkit.ctl.text.Words;

/**
 * The rules and rule groups that a command adds, changes and deletes. Edits a copy of the current
 * rules as PD will, and compares the two. The changes go to standard error, because standard output
 * must match pd-ctl's.
 */
final class RuleChanges {

    /** A rule, or the settings of a group if {@code rule} is null. */
    private record Key(String group, String rule) {
        String name() {
            return rule == null ? "rule group " + group : "rule " + group + "/" + rule;
        }
    }

    private final Invocation call;
    private final Map<Key, Object> before;
    private final Map<Key, Object> after = new LinkedHashMap<>();
    private boolean known = true;
    private boolean printed;

    /** Reads the current rules. */
    RuleChanges(Invocation call) {
        this.call = call;
        try {
            call.client().get(RuleGroups.GET, RuleApi.BUNDLES).forEach(this::addBundle);
        } catch (CtlException e) {
            if (!e.isMissingRoute()) {
                throw e;
            }
            known = false;
        }
        before = new LinkedHashMap<>(after);
        call.predict(this::effects);
    }

    /** Applies one entry of a batch; see {@link RuleFile#rules}. */
    void apply(RuleApi.RuleEdit rule) {
        Key key = new Key(rule.groupId(), rule.id());
        if (rule.action().equals("add")) {
            after.put(key, Json.tree(rule.rule("").content()));
        } else if (rule.deleteByIdPrefix()) {
            after.keySet()
                    .removeIf(one ->
                            one.group().equals(key.group())
                                    && one.rule() != null
                                    && one.rule().startsWith(key.rule()));
        } else {
            after.remove(key);
        }
    }

    /** Deletes the matching groups with their rules. */
    void deleteGroups(Predicate<String> matches) {
        after.keySet().removeIf(key -> matches.test(key.group()));
    }

    /** Adds a group with its rules. */
    void addBundle(RuleApi.Bundle bundle) {
        String group = bundle.groupId();
        record Settings(@Omitted long index, @Omitted boolean override) {}
        Object set = Json.tree(new Settings(bundle.groupIndex(), bundle.groupOverride()));
        if (!set.equals(Map.of())) {
            after.put(new Key(group, null), set);
        }
        for (RuleApi.PlacementRule rule : bundle.rules()) {
            after.put(new Key(group, rule.id()), Json.tree(rule.content()));
        }
    }

    /** Returns the changes, deletions first. */
    private List<Effect> effects() {
        List<Effect> effects = new ArrayList<>();
        before.forEach((key, old) -> {
            if (!after.containsKey(key)) {
                effects.add(new Effect(key.name(), old, null));
            }
        });
        after.forEach((key, next) -> {
            if (known && !next.equals(before.get(key))) {
                effects.add(new Effect(key.name(), before.get(key), next));
            }
        });
        return effects;
    }

    /** Sends the request that makes the changes. Asks for confirmation if they delete a rule. */
    Response send(Request write) {
        long deleted =
                before.keySet().stream()
                        .filter(key -> key.rule() != null && !after.containsKey(key))
                        .count();
        if (deleted == 0) {
            return Confirmation.send(call, write);
        }
        String warning = Words.count(deleted, "rule") + " will be deleted";
        return send(write, warning, "delete");
    }

    /** Shows the changes and their forecast, asks for confirmation, and sends the request. */
    Response send(Request write, String warning, String expected) {
        if (Confirmation.isRequired(call)) {
            print();
        }
        Confirmation.ask(call, warning, expected, List.of(write));
        return call.client().call(write);
    }

    private void print() {
        if (known && !printed) {
            List<String> lines = Effect.lines(effects());
            call.note(
                    lines.isEmpty()
                            ? "no rule changes"
                            : "rule changes:\n  " + String.join("\n  ", lines));
        }
        printed = true;
    }

    /** Prints the result of the write, and the changes. */
    void show(View result) {
        call.show(
                new View() {
                    @Override
                    public String raw() {
                        return result.raw();
                    }

                    @Override
                    public Object tree() {
                        Map<Object, Object> tree = new LinkedHashMap<>((Map<?, ?>) result.tree());
                        tree.put("changes", Json.tree(Effect.redacted(effects())));
                        return tree;
                    }

                    @Override
                    public Table table() {
                        return result.table();
                    }
                });
        print();
    }
}
