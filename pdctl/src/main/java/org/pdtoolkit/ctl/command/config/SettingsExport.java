package org.pdtoolkit.ctl.command.config;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.pdtoolkit.api.Doc;
import org.pdtoolkit.api.MemberApi;
import org.pdtoolkit.api.Named;
import org.pdtoolkit.api.Nullable;
import org.pdtoolkit.api.RecordField;
import org.pdtoolkit.ctl.model.StoreStatus;
import org.pdtoolkit.ctl.render.Colors;
import org.pdtoolkit.ctl.render.SafeText;
import org.pdtoolkit.ctl.render.Screen;
import org.pdtoolkit.ctl.render.View;
import org.pdtoolkit.ctl.render.Yaml;
import org.pdtoolkit.schedule.option.Setting;
import org.pdtoolkit.schedule.option.Settings;
import org.pdtoolkit.schedule.rule.Rule;
import org.pdtoolkit.schedule.rule.RuleGroup;
import org.pdtoolkit.schedule.rule.RuleOwner;
import org.pdtoolkit.schedule.rule.RuleSet;
import org.pdtoolkit.schedule.scheduler.SchedulerType;
import org.pdtoolkit.units.Secrets;

/** A cluster's settings as a file. The same settings give the same bytes, from either program. */
final class SettingsExport implements View {
    private static final Map<String, String> COMMENTS =
            Map.of(
                    SettingsFile.CLUSTER_ID,
                    "# Cluster settings, for 'pdctl config diff' and 'pdctl config apply'.\n",
                    SettingsFile.COMPLETE,
                    """
                    # 'diff' also reports the rules, schedulers and labels that are not listed.
                    # Only 'apply --prune' deletes them.
                    """,
                    SettingsFile.RULE_GROUPS,
                    """
                    # Without the groups of TiDB and TiFlash. A count of 0 deletes a rule.
                    # Without a count, pd/default follows the replication settings.
                    """,
                    SettingsFile.SCHEDULERS,
                    "# The value false removes a scheduler.\n",
                    SettingsFile.STORES,
                    "# Limits are in peers per minute. The value \"\" removes a label.\n");

    @Doc(value = "The settings file. It also has the sections of PD's settings.", open = true)
    record Document(
            @Named(SettingsFile.CLUSTER_ID) String clusterId,
            @Doc(oneOf = "true") boolean complete,
            @Doc("absent while placement rules are disabled")
                    @Named(SettingsFile.RULE_GROUPS)
                    @Nullable
                    List<Map<String, Object>> ruleGroups,
            @Doc("by name: the settings, true, or false for a removed default")
                    Map<String, Object> schedulers,
            @Doc("by id: address, labels, limits and weights") Map<String, Object> stores,
            @Doc("by name: the leader priority, unless it is 0") Map<String, Object> members) {}

    private final LiveSettings live;
    private final Map<String, Object> tree = new LinkedHashMap<>();
    private final List<String> notes = new ArrayList<>();

    SettingsExport(LiveSettings live) {
        this.live = live;
        tree.put(SettingsFile.CLUSTER_ID, live.clusterId());
        tree.put(SettingsFile.COMPLETE, true);
        Map<String, Object> values = new TreeMap<>();
        for (String path : live.settings().keySet()) {
            if (!live.value(path).equals(Secrets.hideInUrls(live.value(path)))) {
                notes.add(path + " is left out, because its URL contains credentials");
            } else {
                values.put(path, live.value(path));
            }
        }
        tree.putAll(SettingValues.nest(values));
        List<Map<String, Object>> groups =
                live.isOn(Setting.ENABLE_PLACEMENT_RULES)
                        ? live.rules().groups().stream().map(this::group).toList()
                        : null;
        Map<String, Object> schedulers = schedulers();
        Map<String, Object> stores = new LinkedHashMap<>();
        live.stores().forEach((id, store) -> stores.put(id, store(store)));
        // The sections stay after the first two fields, which the map already has.
        tree.putAll(
                RecordField.valuesOf(
                        new Document(
                                live.clusterId(), true, groups, schedulers, stores, members())));
        notes.addAll(live.schedulers().notes());
    }

    /** Returns what the file leaves out. */
    List<String> notes() {
        return notes;
    }

    private Map<String, Object> members() {
        Map<String, Object> all = new TreeMap<>();
        for (MemberApi.Member member : live.members().members()) {
            if (member.leaderPriority() != 0) {
                all.put(member.name(), Map.of(MemberChanges.PRIORITY, member.leaderPriority()));
            }
        }
        return all;
    }

    private Map<String, Object> group(RuleGroup group) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("group_id", group.id());
        fields.put("group_index", group.index());
        fields.put("group_override", group.override());
        fields.put(
                "rules",
                live.rules().ofGroup(group.id()).stream()
                        .filter(rule -> !RuleOwner.isOfRestore(rule.key()))
                        .map(this::rule)
                        .toList());
        return fields;
    }

    private Map<String, Object> rule(Rule rule) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("id", rule.id());
        fields.putAll(ManagedRules.fields(rule));
        if (rule.key().equals(RuleSet.DEFAULT_RULE)) {
            Settings settings = PlacementChanges.replication(live::value);
            if (rule.equals(PlacementChanges.following(rule, settings))) {
                List.of("count", "location_labels", "isolation_level").forEach(fields::remove);
            } else {
                // A field that is left out would keep its value in the cluster that the file is
                // applied to.
                fields.putIfAbsent("location_labels", List.of());
                fields.putIfAbsent("isolation_level", "");
            }
        }
        return fields;
    }

    private Map<String, Object> schedulers() {
        Map<String, Object> all = new TreeMap<>();
        // A new cluster runs these, so the file must say if one was removed.
        SchedulerType.DEFAULTS.forEach(type -> all.put(type.text(), false));
        live.schedulers()
                .running()
                .forEach((name, shown) -> {
                    Map<String, Object> settings = new TreeMap<>(shown);
                    settings.replaceAll(ValueType::canonical);
                    all.put(name, settings.isEmpty() ? Boolean.TRUE : settings);
                });
        return all;
    }

    private Map<String, Object> store(LiveSettings.Store store) {
        Map<String, Object> labels = new TreeMap<>();
        labels.putAll(store.labels());
        labels.keySet().removeAll(StoreStatus.RESERVED_LABELS);
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put(StoreChanges.ADDRESS, store.address());
        fields.put(StoreChanges.LABELS, labels);
        fields.putAll(store.numbers());
        fields.values().removeIf(Objects::isNull);
        boolean unused = "v2".equals(live.value(Setting.STORE_LIMIT_VERSION));
        if (unused) {
            fields.remove(LiveSettings.ADD_PEER);
        }
        // PD lifts this limit while a store is Offline.
        if (unused || store.offline()) {
            fields.remove(LiveSettings.REMOVE_PEER);
        }
        return fields;
    }

    @Override
    public String raw() {
        List<String> sections = new ArrayList<>();
        tree.forEach((key, value) ->
                sections.add(COMMENTS.getOrDefault(key, "") + Yaml.text(Map.of(key, value))));
        return String.join("\n", sections);
    }

    @Override
    public Object tree() {
        return tree;
    }

    @Override
    public String render(Screen screen, Colors paint) {
        return SafeText.lines(raw());
    }
}
