package org.pdtoolkit.cluster.dryrun;

import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.pdtoolkit.api.ApiJson;
import org.pdtoolkit.api.RuleApi;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.cluster.record.ConfigDocument;
import org.pdtoolkit.cluster.record.ConfigTable;
import org.pdtoolkit.cluster.record.ScheduleRows;
import org.pdtoolkit.cluster.record.SchedulerList;
import org.pdtoolkit.cluster.record.StoreLimitConfig;
import org.pdtoolkit.cluster.settings.ConfigEdit;
import org.pdtoolkit.cluster.store.MaintenanceRecords;
import org.pdtoolkit.cluster.store.StoreRecords;
import org.pdtoolkit.placement.Records;
import org.pdtoolkit.placement.keys.KeyPath;
import org.pdtoolkit.schedule.rule.RuleSet;
import org.pdtoolkit.schedule.scheduler.SchedulerType;
import org.pdtoolkit.schedule.scheduler.Schedulers;
import org.pdtoolkit.schedule.store.StoreInfo;
import org.pdtoolkit.wire.JsonTree;

/** Describes changed cluster metadata by the names that the API uses, not by storage paths. */
final class RecordDiff {
    private RecordDiff() {}

    /**
     * Compares two versions of the metadata. The result may include values that are equal.
     *
     * @param paths the paths that may differ
     */
    static List<Effect> between(Records before, Records after, Set<String> paths) {
        List<Effect> effects = new ArrayList<>();
        if (paths.contains(KeyPath.CONFIG)) {
            effects.addAll(settings(ConfigDocument.of(before), ConfigDocument.of(after)));
        }
        if (paths.stream()
                .anyMatch(path ->
                        path.equals(KeyPath.CONFIG)
                                || path.startsWith(KeyPath.STORES)
                                || path.startsWith(KeyPath.STORE_WEIGHTS))) {
            compare(stores(before), stores(after), effects);
        }
        compare(maintenance(before), maintenance(after), effects);
        compare(schedulers(before), schedulers(after), effects);
        compare(rules(before, paths), rules(after, paths), effects);
        return effects;
    }

    /** Compares the settings, except those that are reported by store or by scheduler. */
    static List<Effect> settings(ConfigDocument before, ConfigDocument after) {
        List<Effect> effects = new ArrayList<>();
        for (ConfigTable.Row<?> row : ConfigTable.rows()) {
            if (!row.equals(ScheduleRows.STORE_LIMIT)
                    && !row.equals(ScheduleRows.SCHEDULERS_V2)
                    && !ConfigEdit.same(before.json(row), after.json(row))) {
                effects.add(new Effect(row.path(), before.json(row), after.json(row)));
            }
        }
        return effects;
    }

    private static void compare(
            Map<String, Object> before, Map<String, Object> after, List<Effect> into) {
        Set<String> names = new LinkedHashSet<>(before.keySet());
        names.addAll(after.keySet());
        names.forEach(name -> into.add(new Effect(name, before.get(name), after.get(name))));
    }

    private static Map<String, Object> stores(Records records) {
        StoreLimitConfig limits = new StoreLimitConfig(ConfigDocument.of(records));
        Map<String, Object> stores = new LinkedHashMap<>();
        for (StoreInfo store : StoreRecords.infos(records.under(KeyPath.STORES))) {
            Map<String, Object> fields = new LinkedHashMap<>();
            fields.put(
                    "state",
                    switch (store.state()) {
                        case PREPARING, SERVING -> "Up";
                        case REMOVING -> "Offline";
                        case REMOVED -> "Tombstone";
                    });
            store.labels().forEach((key, value) -> fields.put("label " + key, value));
            fields.put("leader weight", weight(records, store.id(), true));
            fields.put("region weight", weight(records, store.id(), false));
            ConfigDocument.StoreLimit limit = limits.of(store);
            if (limit != null) {
                limit.toJson().forEach((type, rate) -> fields.put(type + " limit", rate));
            }
            stores.put("store " + Long.toUnsignedString(store.id()), fields);
        }
        return stores;
    }

    private static Map<String, Object> maintenance(Records records) {
        Map<String, Object> stores = new LinkedHashMap<>();
        MaintenanceRecords.decodeAll(records.under(KeyPath.STORE_MAINTENANCE))
                .forEach((id, one) ->
                        stores.put(
                                "maintenance of store " + Long.toUnsignedString(id),
                                "until " + Instant.ofEpochSecond(one.expiresMillis() / 1_000)));
        return stores;
    }

    private static Object weight(Records records, long store, boolean leader) {
        Bytes text = records.get(KeyPath.storeWeightPath(store, leader));
        Object weight = text == null ? (Object) 1.0 : json(text);
        return weight instanceof Number number ? (Object) number.doubleValue() : weight;
    }

    /** Returns the configuration of each enabled scheduler. */
    private static Map<String, Object> schedulers(Records records) {
        List<Schedulers.Entry> listed = SchedulerList.of(ConfigDocument.of(records));
        Map<String, Object> schedulers = new LinkedHashMap<>();
        for (Schedulers.Entry entry : listed.isEmpty() ? Schedulers.defaultEntries() : listed) {
            if (!entry.disabled()) {
                SchedulerType.ofListed(entry.type())
                        .ifPresent(type ->
                                schedulers.put(
                                        "scheduler " + Schedulers.name(type, entry), Map.of()));
            }
        }
        records.under(KeyPath.SCHEDULER_CONFIGS)
                .forEach((path, config) ->
                        schedulers.replace(
                                "scheduler " + path.substring(KeyPath.SCHEDULER_CONFIGS.length()),
                                json(config)));
        return schedulers;
    }

    private static Map<String, Object> rules(Records records, Set<String> paths) {
        Map<String, Object> rules = new LinkedHashMap<>();
        for (String path : paths) {
            Bytes stored = records.get(path);
            if (stored != null && path.startsWith(KeyPath.RULE_GROUPS)) {
                rules.put(
                        "rule group " + path.substring(KeyPath.RULE_GROUPS.length()), json(stored));
            } else if (stored != null && path.startsWith(KeyPath.RULES)) {
                putRule(path, json(stored), rules);
            }
        }
        boolean ruleWritten = paths.stream().anyMatch(path -> path.startsWith(KeyPath.RULES));
        if (ruleWritten && records.under(KeyPath.RULES).isEmpty()) {
            // The default rule applies even though it is stored only with the first rule change.
            Bytes derived =
                    Bytes.utf8(
                            ApiJson.write(
                                    RuleApi.PlacementRule.of(
                                            RuleSet.defaultRule(
                                                    ConfigDocument.of(records).settings()))));
            putRule("", json(derived), rules);
        }
        return rules;
    }

    private static void putRule(String path, Object json, Map<String, Object> rules) {
        if (json instanceof Map<?, ?> stored) {
            Map<Object, Object> fields = new LinkedHashMap<>(stored);
            String name = "rule " + fields.get("group_id") + "/" + fields.get("id");
            fields.keySet().removeAll(Set.of("group_id", "id", "version", "create_timestamp"));
            rules.put(name, fields);
        } else {
            rules.put(path, json);
        }
    }

    /** Parses a record. An invalid one, which a request may overwrite, is shown as a string. */
    static Object json(Bytes stored) {
        try {
            return JsonTree.parse(stored);
        } catch (IllegalArgumentException e) {
            return stored.toUtf8();
        }
    }
}
