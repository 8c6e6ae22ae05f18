package org.pdtoolkit.ctl.command.config;

import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.pdtoolkit.api.AuditApi;
import org.pdtoolkit.api.JsonNumber;
import org.pdtoolkit.api.RuleApi;
import org.pdtoolkit.api.SchedulingApi;
import org.pdtoolkit.api.StoreApi;
import org.pdtoolkit.ctl.cli.CommandNode;
import org.pdtoolkit.ctl.cli.Invocation;
import org.pdtoolkit.ctl.cli.JsonFile;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.Json;
import org.pdtoolkit.ctl.timeline.RecordedChange;
import org.pdtoolkit.ctl.timeline.RecordedChange.Kind;
import org.pdtoolkit.schedule.option.Setting;
import org.pdtoolkit.schedule.rule.Rule;
import org.pdtoolkit.schedule.rule.RuleGroup;
import org.pdtoolkit.schedule.rule.RuleOwner;
import org.pdtoolkit.schedule.rule.RuleSet;
import org.pdtoolkit.units.Located;
import org.pdtoolkit.units.Secrets;

/**
 * {@code audit undo}: turns an audit record into a settings file with the earlier values, and
 * applies that file. A value that is back at its earlier state passes, so that an interrupted undo
 * can be repeated.
 */
public final class SettingsUndo {
    private static final String FROM_BACKUP =
            "take the earlier values from a backup with 'pdctl config export"
                    + " --snapshot FILE', and use 'pdctl config apply'";

    private final AuditApi.Entry record;
    private final LiveSettings live;
    private final List<RecordedChange> changes;
    private final Map<String, Object> file = new LinkedHashMap<>();
    private final Map<String, Object> settings = new TreeMap<>();
    private final Map<String, Map<String, Object>> groups = new TreeMap<>();

    private SettingsUndo(AuditApi.Entry record, LiveSettings live) {
        this.record = record;
        this.live = live;
        this.changes = RecordedChange.of(record);
    }

    /**
     * Returns the command.
     *
     * @param reader fetches the record that the command's argument names
     */
    public static CommandNode node(Function<Invocation, AuditApi.Entry> reader) {
        return CommandNode.command(
                        "undo",
                        "Reverses the change of one record.",
                        call -> run(call, reader.apply(call)))
                .needsCluster()
                .schema(SettingsReport.Applied.class)
                .confirmable()
                .argument("NUMBER", "the record number")
                .about(
                        "Restores a setting, placement rule, store label, limit or"
                                + " weight, leader priority or scheduler, with the preview"
                                + " and confirmation of 'config apply'.",
                        "Refuses if the value has changed since, if the record is"
                                + " incomplete, or if TiDB owns the rule. Regions that have"
                                + " moved meanwhile are scheduled again by the restored"
                                + " settings.")
                .example("pdctl audit undo 12 --dry-run", "pdctl audit undo 12");
    }

    private static void run(Invocation call, AuditApi.Entry record) {
        SettingsUndo undo = new SettingsUndo(record, new LiveSettings(call.client()));
        undo.requireReversible();
        new SettingsApply(
                        call,
                        new JsonFile("audit record " + record.number(), "", located(undo.file())))
                .run();
    }

    private CtlException refusal(String reason, String hint) {
        return CtlException.refused(
                "cannot undo audit record "
                        + record.number()
                        + ": "
                        + reason
                        + "; nothing was changed",
                hint);
    }

    private CtlException incomplete(String reason) {
        return refusal("the record is incomplete (" + reason + ")", FROM_BACKUP);
    }

    private CtlException unsupported(String what) {
        return refusal(
                what + " is not part of a settings file",
                "'pdctl audit show "
                        + record.number()
                        + "' lists the earlier values; set them with the command"
                        + " that made the change");
    }

    private void requireReversible() {
        if (!record.intact()) {
            throw refusal("the record was altered", "run 'pdctl audit verify'");
        } else if (record.query().matches("(?s)(.*&)?ttlSecond=.*")) {
            throw refusal(
                    "it set temporary values",
                    "they expire by themselves, and 'pdctl config delete temporary NAME' ends one");
        }
        changes.stream()
                .filter(change -> change.kind() == Kind.RULE || change.kind() == Kind.GROUP)
                .forEach(this::requireOurs);
        if (!record.note().isEmpty()) {
            throw incomplete(record.note());
        } else if (record.changes().isEmpty()) {
            throw refusal(
                    "it lists no changed value", "'pdctl audit' shows what each record changed");
        } else if (record.subject().isEmpty()) {
            throw incomplete("an older release wrote it");
        } else if (Json.compact(record.changes()).contains(Secrets.HIDDEN)) {
            throw incomplete("it hides a secret");
        }
    }

    private void requireOurs(RecordedChange change) {
        Rule.Key key = new Rule.Key(change.owner(), change.rule());
        String program =
                RuleOwner.isOfRestore(key)
                        ? "BR"
                        : RuleOwner.programOf(change.owner()).orElse(null);
        if (program != null) {
            throw refusal(
                    program + " owns " + change.name(),
                    RuleOwner.of(key)
                            .map(RuleOwner::remedy)
                            .orElse("change it through " + program));
        }
    }

    private Map<String, Object> file() {
        for (RecordedChange change : changes) {
            switch (change.kind()) {
                case SETTING -> setting(change);
                case LABEL -> label(change);
                case LIMIT, WEIGHT -> storeNumber(change);
                case PRIORITY -> priority(change);
                case SCHEDULER -> scheduler(change);
                case SCHEDULER_SETTING -> schedulerSetting(change);
                case GROUP -> group(change);
                case RULE -> {}
                case OTHER -> throw unsupported(record.request());
            }
        }
        changes.stream()
                .filter(change -> change.kind() == Kind.RULE)
                .collect(
                        Collectors.groupingBy(
                                change -> new Rule.Key(change.owner(), change.rule()),
                                TreeMap::new,
                                Collectors.toList()))
                .forEach(this::rule);
        file.putAll(SettingValues.nest(settings));
        if (!groups.isEmpty()) {
            file.put(SettingsFile.RULE_GROUPS, groups.values());
        }
        if (file.isEmpty()) {
            throw unsupported(record.request());
        }
        return file;
    }

    /** Returns the earlier value, unless a later change has replaced the recorded one. */
    private Object earlier(RecordedChange change, Object current, UnaryOperator<Object> canonical) {
        Object before = canonical.apply(change.before());
        requireUnchanged(change.name(), current, before, canonical.apply(change.after()));
        return before;
    }

    private void requireUnchanged(String name, Object current, Object before, Object after) {
        if (!Objects.equals(current, after) && !Objects.equals(current, before)) {
            throw refusal(
                    "%s has changed since, from %s to %s"
                            .formatted(name, shown(after), shown(current)),
                    "undo the later records first, which 'pdctl audit' lists, or"
                            + " set the value yourself; it was "
                            + shown(before));
        }
    }

    private static String shown(Object value) {
        return value == null ? "none" : Json.compact(value);
    }

    private void setting(RecordedChange change) {
        String path = change.key();
        if (!live.settings().containsKey(path)) {
            throw unsupported(path);
        }
        if (path.equals(Setting.REJECT_LEADER_LABELS.path())) {
            settings.put(path, earlier(change, live.value(path), SettingsUndo::labels));
        } else if (path.equals(Setting.MAX_MERGE_REGION_KEYS.path())) {
            mergeKeys(change);
        } else {
            Object zero = omitted(change);
            settings.put(
                    path,
                    earlier(
                            change,
                            live.value(path),
                            value -> ValueType.canonical(path, value == null ? zero : value)));
        }
    }

    /** Returns the value that PD omits, or shows as null: the zero value of the setting's type. */
    private static Object omitted(RecordedChange change) {
        Object shown = change.before() == null ? change.after() : change.before();
        return switch (ValueType.of(change.key(), shown)) {
            case SWITCH -> "false";
            case COUNT, INTEGER, MIB, NUMBER -> new JsonNumber("0");
            case DURATION -> "0s";
            case LIST -> List.of();
            case TEXT -> "";
        };
    }

    private static Object labels(Object recorded) {
        return Json.readList(StoreApi.Label.class, recorded == null ? "[]" : Json.compact(recorded))
                .stream()
                .map(label -> label.key() + "=" + label.value())
                .sorted()
                .toList();
    }

    /**
     * PD shows a max-merge-region-keys of 0 as a multiple of the size, which it must follow again.
     */
    private void mergeKeys(RecordedChange change) {
        Object zero = new JsonNumber("0");
        Object current =
                zero.equals(live.value(change.key()))
                        ? live.derivedMergeKeys()
                        : live.value(change.key());
        Object before = earlier(change, current, ValueType.NUMBER::parse);
        Object size =
                changes.stream()
                        .filter(other -> other.key().equals(Setting.MAX_MERGE_REGION_SIZE.path()))
                        .map(RecordedChange::before)
                        .findFirst()
                        .orElse(live.value(Setting.MAX_MERGE_REGION_SIZE));
        settings.put(change.key(), before.equals(LiveSettings.mergeKeysOf(size)) ? zero : before);
    }

    private LiveSettings.Store store(RecordedChange change) {
        LiveSettings.Store store = live.stores().get(change.owner());
        if (store == null) {
            throw refusal(
                    "store " + change.owner() + " has been removed since",
                    "set the values of the other stores with 'pdctl store'");
        }
        return store;
    }

    private void label(RecordedChange change) {
        Object current = store(change).labels().getOrDefault(change.key(), "");
        section(file, SettingsFile.STORES, change.owner(), StoreChanges.LABELS)
                .put(change.key(), earlier(change, current, value -> Objects.toString(value, "")));
    }

    private void storeNumber(RecordedChange change) {
        String key = change.key() + (change.kind() == Kind.LIMIT ? "-limit" : "-weight");
        Object before = earlier(change, store(change).numbers().get(key), ValueType.NUMBER::parse);
        if (before == null) {
            throw incomplete("it has no earlier " + change.name());
        }
        section(file, SettingsFile.STORES, change.owner()).put(key, before);
    }

    private void priority(RecordedChange change) {
        Object current = Long.toString(live.members().priorityOf(change.owner()));
        section(file, SettingsFile.MEMBERS, change.owner())
                .put(
                        MemberChanges.PRIORITY,
                        earlier(change, current, value -> Objects.toString(value, "0")));
    }

    private void requireLasting(String scheduler) {
        if (LiveSchedulers.isTask(scheduler)) {
            throw refusal(
                    scheduler + " acts on given stores or keys, and is not part of a settings file",
                    "use 'pdctl scheduler add' or 'pdctl scheduler remove'");
        }
    }

    private void scheduler(RecordedChange change) {
        requireLasting(change.owner());
        Map<String, Object> running = live.schedulers().running().get(change.owner());
        if (change.before().equals(false) && running != null) {
            live.schedulers()
                    .initial(change.owner())
                    .forEach((key, value) -> {
                        if (!Objects.equals(value, ValueType.canonical(key, running.get(key)))) {
                            throw refusal(
                                    "%s.%s differs from its default".formatted(change.owner(), key),
                                    "undo any later change of it first, or use"
                                            + " 'pdctl scheduler remove'");
                        }
                    });
        }
        section(file, SettingsFile.SCHEDULERS)
                .put(change.owner(), change.before().equals(true) ? new TreeMap<>() : false);
    }

    private void schedulerSetting(RecordedChange change) {
        requireLasting(change.owner());
        String key = change.key();
        Map<String, Object> running = live.schedulers().running().get(change.owner());
        boolean removal = record.is(SchedulingApi.REMOVE_SCHEDULER);
        if (running == null && !removal) {
            throw refusal(
                    change.owner() + " has been removed since",
                    "undo that record first; 'pdctl audit' lists it");
        }
        Map<String, Object> initial = live.schedulers().initial(change.owner());
        if (initial.containsKey(key)) {
            // PD omits a default, and a scheduler that is added again starts with the defaults.
            UnaryOperator<Object> canonical =
                    value -> value == null ? initial.get(key) : ValueType.canonical(key, value);
            Object current = canonical.apply(running == null ? null : running.get(key));
            earlier(
                    change,
                    current,
                    value -> live.schedulers().inEffect(key, canonical.apply(value)));
            section(file, SettingsFile.SCHEDULERS, change.owner())
                    .put(key, canonical.apply(change.before()));
        } else if (!removal || (key.startsWith("ranges.") && !"".equals(change.before()))) {
            throw unsupported(change.name());
        }
    }

    private RuleSet rules() {
        if (!live.isOn(Setting.ENABLE_PLACEMENT_RULES)) {
            throw refusal(
                    "placement rules have been disabled since",
                    "undo that record first; 'pdctl audit' lists it");
        }
        return live.rules();
    }

    private Map<String, Object> groupEntry(String id) {
        return groups.computeIfAbsent(
                id, absent -> new LinkedHashMap<>(Map.of(PlacementChanges.GROUP_ID, id)));
    }

    private void group(RecordedChange change) {
        RuleGroup group = rules().groupOrDefault(change.owner());
        boolean index = change.key().equals("index");
        Object current = index ? Long.toString(group.index()) : Boolean.toString(group.override());
        groupEntry(change.owner())
                .put(
                        "group_" + change.key(),
                        earlier(
                                change,
                                current,
                                value -> Objects.toString(value, index ? "0" : "false")));
    }

    /** A record has only the changed fields, so the others come from the rule as it is now. */
    @SuppressWarnings("unchecked")
    private void rule(Rule.Key key, List<RecordedChange> fields) {
        Rule current = rules().get(key.groupId(), key.id());
        String name = fields.getFirst().name();
        RecordedChange id =
                fields.stream().filter(field -> field.key().equals("id")).findFirst().orElse(null);
        if (id == null && current == null) {
            throw refusal(
                    name + " has been deleted since",
                    "undo that record first; 'pdctl audit' lists it");
        }
        Rule rest = id == null ? current : null;
        Map<String, Object> before =
                id != null && id.before() == null
                        ? null
                        : with(rest, fields, RecordedChange::before);
        Map<String, Object> after =
                id != null && id.after() == null ? null : with(rest, fields, RecordedChange::after);
        requireUnchanged(name, ManagedRules.fields(current), before, after);

        // A field that is left out of pd/default would keep its value.
        Map<String, Object> entry =
                new LinkedHashMap<>(
                        Map.of(
                                "id",
                                key.id(),
                                "location_labels",
                                List.of(),
                                "isolation_level",
                                ""));
        entry.putAll(before == null ? Map.of("count", 0) : before);
        ((List<Object>)
                        groupEntry(key.groupId())
                                .computeIfAbsent(PlacementChanges.RULES, none -> new ArrayList<>()))
                .add(entry);
    }

    private static Map<String, Object> with(
            Rule rest, List<RecordedChange> fields, Function<RecordedChange, Object> value) {
        Map<String, Object> json = new TreeMap<>();
        if (rest != null) {
            json.putAll(Json.fields(Json.tree(RuleApi.PlacementRule.of(rest))));
        }
        fields.forEach(field -> json.put(field.key(), value.apply(field)));
        json.values().removeIf(Objects::isNull);
        return ManagedRules.fields(
                Json.convert(RuleApi.PlacementRule.class, json).input().stored());
    }

    @SuppressWarnings("unchecked")
    private static Map<String, Object> section(Map<String, Object> root, String... path) {
        Map<String, Object> section = root;
        for (String name : path) {
            section =
                    (Map<String, Object>) section.computeIfAbsent(name, absent -> new TreeMap<>());
        }
        return section;
    }

    /** Converts a value to what reading a YAML file gives, but without line numbers. */
    private static Located located(Object value) {
        if (value instanceof Map<?, ?> fields) {
            Map<Object, Located> content = new LinkedHashMap<>();
            fields.forEach((name, field) -> content.put(name, located(field)));
            return new Located(content, 0);
        }
        return new Located(
                value instanceof Collection<?> items
                        ? items.stream().map(SettingsUndo::located).toList()
                        : value.toString(),
                0);
    }
}
