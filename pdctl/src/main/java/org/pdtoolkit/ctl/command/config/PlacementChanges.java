package org.pdtoolkit.ctl.command.config;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import org.pdtoolkit.api.JsonNumber;
import org.pdtoolkit.api.Route;
import org.pdtoolkit.api.RuleApi;
import org.pdtoolkit.api.RuleApi.RuleEdit;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.command.config.SettingsPlan.Change;
import org.pdtoolkit.ctl.command.config.SettingsPlan.Stage;
import org.pdtoolkit.schedule.option.Setting;
import org.pdtoolkit.schedule.option.Settings;
import org.pdtoolkit.schedule.rule.Rule;
import org.pdtoolkit.schedule.rule.RuleGroup;
import org.pdtoolkit.schedule.rule.RuleInput;
import org.pdtoolkit.schedule.rule.RuleOwner;
import org.pdtoolkit.schedule.rule.RuleRefused;
import org.pdtoolkit.schedule.rule.RuleSet;
import org.pdtoolkit.schedule.store.Store;
import org.pdtoolkit.schedule.store.StoreInfo;
import org.pdtoolkit.schedule.store.StoreTable;
import org.pdtoolkit.units.Located;

/**
 * Validates the rule groups in a settings file with the scheduler's own code, and plans one request
 * that changes them all.
 *
 * <p>The rule pd/default repeats max-replicas, location-labels and isolation-level. PD rewrites the
 * rule when they change, and accepts their change only while the rule equals them. In a file, the
 * rule follows these settings unless it has a count.
 */
final class PlacementChanges {

    static final String GROUP_ID = "group_id";
    static final String RULES = "rules";
    private static final String INDEX = "group_index";
    private static final String OVERRIDE = "group_override";

    private final SettingsFile file;
    private final LiveSettings live;
    private final SettingsPlan plan;
    private final SettingChanges settings;
    private final StoreChanges stores;
    private final Settings wanted;
    private final Located section;

    /** The rules before this step, when the replication settings have changed already. */
    private RuleSet current;

    /** The changed rules. Null deletes a rule. */
    private final Map<Rule.Key, Rule> edits = new TreeMap<>();

    private final Map<String, RuleGroup> groupEdits = new TreeMap<>();
    private final Map<Rule.Key, Located> ruleSources = new HashMap<>();
    private final Map<String, Located> groupSources = new HashMap<>();
    private final Map<Boolean, StoreTable> storeTables = new HashMap<>();

    PlacementChanges(
            SettingsFile file,
            LiveSettings live,
            SettingsPlan plan,
            SettingChanges settings,
            StoreChanges stores) {
        this.file = file;
        this.live = live;
        this.plan = plan;
        this.settings = settings;
        this.stores = stores;
        wanted = replication(settings::wanted);
        section = file.root().get(SettingsFile.RULE_GROUPS);
    }

    /** Returns the settings on which rules depend. */
    static Settings replication(Function<Setting, Object> values) {
        Settings result = Settings.DEFAULTS;
        if (values.apply(Setting.MAX_REPLICAS) instanceof JsonNumber count) {
            result = result.with(Setting.MAX_REPLICAS, Long.parseLong(count.text()));
        }
        for (Setting setting :
                List.of(Setting.LOCATION_LABELS, Setting.ISOLATION_LEVEL, Setting.KEY_TYPE)) {
            if (values.apply(setting) != null) {
                result = result.with(setting, values.apply(setting));
            }
        }
        return result;
    }

    /** Returns a rule with the count, location labels and isolation level of the settings. */
    static Rule following(Rule rule, Settings settings) {
        Rule model = RuleSet.defaultRule(settings);
        return rule.withReplicas(model.count(), model.locationLabels(), model.isolationLevel());
    }

    void plan() {
        Located replicas =
                settings.sourceOfChange(
                        Setting.MAX_REPLICAS, Setting.LOCATION_LABELS, Setting.ISOLATION_LEVEL);
        if (!settings.willBeOn(Setting.ENABLE_PLACEMENT_RULES)) {
            if (section != null && settings.names(Setting.ENABLE_PLACEMENT_RULES)) {
                plan.note("rule-groups is ignored, because enable-placement-rules is false");
            } else if (section != null) {
                file.mistake(
                        section,
                        "the file has rule-groups, but placement rules are disabled",
                        "add 'enable-placement-rules: true' below 'replication:'");
            }
            return;
        } else if (section == null && replicas == null) {
            return;
        }
        boolean enabled = live.isOn(Setting.ENABLE_PLACEMENT_RULES);
        current = enabled ? live.rules() : RuleSet.defaults(wanted);
        Rule before = defaultRule(current);
        if (!enabled) {
            plan.note("the stored rules cannot be read while disabled; they may differ as well");
        } else if (replicas != null && before != null) {
            current = current.with(Map.of(before.key(), following(before, wanted)), Map.of());
        }
        file.items(section, SettingsFile.RULE_GROUPS).forEach(this::readGroup);
        if (section != null) {
            findExtras();
        }
        RuleSet after = current.with(edits, groupEdits);
        if (enabled && replicas != null) {
            planReplication(before, defaultRule(after), replicas);
        }
        checkTogether(after);
        boolean early =
                enabled
                        && replicas != null
                        && before != null
                        && before.count() > wanted.count(Setting.MAX_REPLICAS)
                        && defaultRule(after) != null
                        && defaultRule(after).equals(following(defaultRule(after), wanted))
                        && !plan.has(Stage.RESET_DEFAULT_RULE, Stage.STRICT_LABELS);
        planRequest(after, early);
    }

    private static Rule defaultRule(RuleSet rules) {
        return rules.get(RuleSet.DEFAULT_RULE.groupId(), RuleSet.DEFAULT_RULE.id());
    }

    private void readGroup(Located entry) {
        Map<String, Located> fields =
                file.fields(entry, "a rule group", List.of(GROUP_ID, INDEX, OVERRIDE, RULES));
        Object name = file.typed(fields.get(GROUP_ID), GROUP_ID, ValueType.TEXT);
        String id = Objects.toString(name, "");
        Located first = groupSources.put(id, entry);
        if (id.isEmpty()) {
            file.mistake(entry, "the rule group has no group_id", SettingsFile.FORMAT_HINT);
        } else if (first != null) {
            String message = "group " + id + " appears twice, first in line " + first.line();
            file.mistake(entry, message, "merge the two");
        } else if (id.equals(RuleOwner.OPERATOR_GROUP)) {
            // Releases before 0.10.0 exported this group.
            plan.note("the rule group " + id + " is ignored, because TiDB Operator owns it");
        } else if (RuleOwner.programOf(id).isPresent()) {
            file.mistake(
                    entry,
                    RuleOwner.programOf(id).orElseThrow()
                            + " owns the rule group "
                            + id
                            + ", so it cannot be in a settings file",
                    "remove the group; SQL or the operator's resources set these rules");
        } else {
            RuleGroup old = current.groupOrDefault(id);
            Object index = file.typed(fields.get(INDEX), INDEX, ValueType.INTEGER);
            Object override = file.typed(fields.get(OVERRIDE), OVERRIDE, ValueType.SWITCH);
            RuleGroup group =
                    new RuleGroup(
                            id,
                            index == null ? old.index() : Long.parseLong(index.toString()),
                            override == null ? old.override() : override.equals(true));
            if (!group.equals(old)) {
                groupEdits.put(id, group);
            }
            file.items(fields.get(RULES), RULES).forEach(rule -> readRule(id, rule));
        }
    }

    /** An export leaves some fields out of pd/default, so adding one must not clear the others. */
    private RuleEdit completed(RuleEdit rule) {
        boolean own = rule.count() != null && defaultRule(current) != null;
        Rule model = own ? defaultRule(current) : RuleSet.defaultRule(wanted);
        return rule.withDefaults(model.count(), model.locationLabels(), model.isolationLevel());
    }

    private void readRule(String group, Located entry) {
        RuleEdit rule;
        try {
            rule = new RuleFile(file.source()).ruleOfBundle(entry);
        } catch (CtlException e) {
            file.mistake(entry, e);
            return;
        }
        Rule.Key key = new Rule.Key(group, rule.id());

        Located first = ruleSources.put(key, entry);
        if (first != null) {
            String message = name(key) + " appears twice, first in line " + first.line();
            file.mistake(entry, message, "give each its own id, or remove one");
        } else if (RuleOwner.isOfRestore(key)) {
            file.mistake(entry, "BR owns " + name(key) + " during a restore", "remove the rule");
        } else if (rule.count() == null && !key.equals(RuleSet.DEFAULT_RULE)) {
            file.mistake(
                    entry,
                    name(key) + " has no count",
                    "set count to the number of replicas, or to 0 to delete the rule");
        } else {
            try {
                edit(
                        key,
                        (key.equals(RuleSet.DEFAULT_RULE) ? completed(rule) : rule)
                                .rule(group)
                                .input());
            } catch (RuleRefused e) {
                file.mistake(entry, "invalid " + name(key) + ": " + reason(e), hint(e));
            }
        }
    }

    private void edit(Rule.Key key, RuleInput input) {
        Rule rule = input.count() == 0 ? null : input.stored();
        if (Objects.equals(rule, current.get(key.groupId(), key.id()))) {
            return;
        }
        if (rule != null) {
            // The rule must match a store when it is saved, and after labels have been removed.
            input.check(key.groupId(), wanted, storeTable(false));
            input.check(key.groupId(), wanted, storeTable(true));
        }
        edits.put(key, rule);
    }

    private StoreTable storeTable(boolean removals) {
        if (!storeTables.containsKey(removals)) {
            StoreTable table = new StoreTable();
            for (LiveSettings.Store store : live.stores().values()) {
                long id = Long.parseUnsignedLong(store.id());
                Map<String, String> labels = stores.labels(store, removals);
                table.put(new Store(StoreInfo.of(id, store.address(), labels)));
            }
            storeTables.put(removals, table);
        }
        return storeTables.get(removals);
    }

    private static String name(Rule.Key key) {
        return "rule " + key.groupId() + "/" + key.id();
    }

    private static String reason(RuleRefused e) {
        return e.kind() == RuleRefused.Kind.HEX
                ? "start_key and end_key must be hexadecimal"
                : e.getMessage()
                        .replaceFirst("^\\[[^]]*][^,]*, ", "")
                        .replaceFirst("^rule '.*' can", "it can");
    }

    private static String hint(RuleRefused e) {
        String message = e.getMessage();
        if (message.contains("invalid role")) {
            return "role is voter, leader, follower or learner";
        } else if (message.contains("invalid op")) {
            return "op is in, notIn, exists or notExists";
        } else if (message.contains("any store")) {
            return "compare label_constraints with 'pdctl label'";
        }
        return message.matches(".*(Hex|encoded).*") ? "'pdctl key' converts keys" : "";
    }

    private void findExtras() {
        for (RuleGroup group : current.groups()) {
            if (!groupSources.containsKey(group.id())
                    && !group.plain()
                    && plan.prunes("rule group " + group.id(), json(group))) {
                groupEdits.put(group.id(), RuleGroup.plain(group.id()));
            }
        }
        for (Rule rule : current.all()) {
            if (!ruleSources.containsKey(rule.key())
                    && !RuleOwner.isOfRestore(rule.key())
                    && plan.prunes(name(rule.key()), ManagedRules.fields(rule))) {
                edits.put(rule.key(), null);
            }
        }
    }

    /** Plans how the default rule passes through a change of the replication settings. */
    private void planReplication(Rule before, Rule after, Located source) {
        Rule reset = before == null ? null : following(before, replication(live::value));
        boolean edited = !Objects.equals(before, reset);
        if (before == null
                || !before.span().equals(RuleSet.defaultRule(wanted).span())
                || (edited && !ruleSources.containsKey(RuleSet.DEFAULT_RULE))) {
            plan.obstacle(
                    source,
                    "PD rejects a change of max-replicas, location-labels or isolation-level,"
                            + " because the rule pd/default no longer follows these settings",
                    "change the rules instead; 'pdctl config export' prints them");
            return;
        }
        boolean halted =
                live.isOn(Setting.HALT_SCHEDULING) || settings.willBeOn(Setting.HALT_SCHEDULING);
        int last = after == null ? RuleSet.defaultRule(wanted).count() : after.count();
        for (int count : List.of(reset.count(), RuleSet.defaultRule(wanted).count())) {
            if (!halted
                    && (count < Math.min(before.count(), last)
                            || count > Math.max(before.count(), last))) {
                plan.obstacle(
                        source,
                        ("this change would set the count of rule pd/default to %d (max-replicas)"
                                        + " on its way from %d to %d")
                                .formatted(count, before.count(), last),
                        "change only the rule or only the settings, or halt scheduling first");
                return;
            }
        }
        if (edited) {
            Change change =
                    new Change(
                            name(before.key()) + " (PD requires this first)",
                            ManagedRules.fields(before),
                            ManagedRules.fields(reset),
                            source);
            List<Object> body = List.of(operation(reset.key(), reset));
            plan.post(Stage.RESET_DEFAULT_RULE, RuleApi.BATCH, body, List.of(change), false);
        }
    }

    private void checkTogether(RuleSet after) {
        if (file.hasMistakes() || (edits.isEmpty() && groupEdits.isEmpty())) {
            return;
        }
        // Rules that are already incomplete without TiDB's are left to the server's check.
        RuleRefused problem = problem(after);
        if (problem != null && problem(current) == null) {
            boolean one = edits.size() == 1 && groupEdits.isEmpty();
            file.mistake(
                    one
                            ? ruleSources.getOrDefault(edits.keySet().iterator().next(), section)
                            : section,
                    "the rules are invalid together: " + reason(problem),
                    "every key needs a voter or a leader, and may have only one leader");
        }
        Rule rule = edits.get(RuleSet.DEFAULT_RULE);
        long replicas = wanted.count(Setting.MAX_REPLICAS);
        if (rule != null && rule.count() != replicas) {
            plan.note(
                    "the count of rule pd/default (%d) applies, not max-replicas (%d)"
                            .formatted(rule.count(), replicas));
        }
    }

    private static RuleRefused problem(RuleSet rules) {
        try {
            rules.validate();
            return null;
        } catch (RuleRefused e) {
            return e;
        }
    }

    /**
     * Plans a batch. Only whole bundles can change groups together with their rules.
     *
     * @param early whether to send the rules before the replication settings
     */
    private void planRequest(RuleSet after, boolean early) {
        RuleSet sent = after;
        if (early) {
            Rule old = following(defaultRule(after), replication(live::value));
            sent = after.with(Map.of(old.key(), old), Map.of());
        }
        List<Change> changes = new ArrayList<>();
        Set<String> touched = new TreeSet<>(groupEdits.keySet());
        groupEdits.forEach((id, group) ->
                changes.add(
                        new Change(
                                "rule group " + id,
                                current.group(id) == null ? null : json(current.group(id)),
                                after.group(id) == null ? null : json(group),
                                groupSources.getOrDefault(id, section))));
        edits.forEach((key, rule) -> {
            touched.add(key.groupId());
            changes.add(
                    new Change(
                            name(key),
                            ManagedRules.fields(current.get(key.groupId(), key.id())),
                            ManagedRules.fields(rule),
                            ruleSources.getOrDefault(key, section)));
        });
        List<Object> body = new ArrayList<>();
        if (groupEdits.isEmpty()) {
            for (Rule.Key key : edits.keySet()) {
                body.add(operation(key, sent.get(key.groupId(), key.id())));
            }
        } else {
            for (String id : touched) {
                body.add(bundle(sent, id));
            }
        }
        Route<?> route =
                groupEdits.isEmpty() ? RuleApi.BATCH : RuleApi.SET_BUNDLES.query("partial=true");
        boolean independent =
                !plan.has(Stage.LABELS, Stage.STRICT_LABELS, Stage.REPLICATION, Stage.ENABLE_RULES)
                        && !settings.changes(Setting.KEY_TYPE);
        plan.post(early ? Stage.EARLY_RULES : Stage.RULES, route, body, changes, independent);
    }

    private static Map<String, Object> json(RuleGroup group) {
        return new TreeMap<>(Map.of("index", group.index(), "override", group.override()));
    }

    private static Map<String, Object> json(Rule.Key key, Rule rule) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("group_id", key.groupId());
        fields.put("id", key.id());
        fields.putAll(rule == null ? Map.of() : ManagedRules.fields(rule));
        return fields;
    }

    private static Map<String, Object> operation(Rule.Key key, Rule rule) {
        Map<String, Object> fields = json(key, rule);
        fields.put("action", rule == null ? "del" : "add");
        return fields;
    }

    private static Map<String, Object> bundle(RuleSet rules, String id) {
        Map<String, Object> bundle = new LinkedHashMap<>();
        bundle.put("group_id", id);
        bundle.put(INDEX, rules.groupOrDefault(id).index());
        bundle.put(OVERRIDE, rules.groupOrDefault(id).override());
        bundle.put("rules", rules.ofGroup(id).stream().map(one -> json(one.key(), one)).toList());
        return bundle;
    }
}
