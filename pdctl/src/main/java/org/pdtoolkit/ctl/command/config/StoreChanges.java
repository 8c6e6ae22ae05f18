package org.pdtoolkit.ctl.command.config;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.pdtoolkit.api.JsonNumber;
import org.pdtoolkit.api.StoreApi;
import org.pdtoolkit.ctl.command.config.LiveSettings.Store;
import org.pdtoolkit.ctl.command.config.SettingsPlan.Change;
import org.pdtoolkit.ctl.command.config.SettingsPlan.Stage;
import org.pdtoolkit.ctl.model.StoreStatus;
import org.pdtoolkit.schedule.option.Setting;
import org.pdtoolkit.units.Located;

/** Validates the stores in a settings file, and plans the changes of labels, limits and weights. */
final class StoreChanges {
    static final String LABEL_KEY = "[$]?[A-Za-z0-9]([-A-Za-z0-9_./]*[A-Za-z0-9])?";
    static final String LABEL_VALUE = "[-A-Za-z0-9_./]*";
    static final String ADDRESS = "address";
    static final String LABELS = "labels";

    private static final List<String> KEYS =
            List.of(
                    ADDRESS,
                    LABELS,
                    LiveSettings.ADD_PEER,
                    LiveSettings.REMOVE_PEER,
                    LiveSettings.LEADER_WEIGHT,
                    LiveSettings.REGION_WEIGHT);

    private final SettingsFile file;
    private final LiveSettings live;
    private final SettingsPlan plan;
    private final SettingChanges settings;
    private final boolean byAddress;

    /** The line of each store that the file names. */
    private final Map<String, Integer> lines = new HashMap<>();

    /** The labels that change, by store id. An empty value removes the label. */
    private final Map<String, Map<String, String>> edits = new HashMap<>();

    StoreChanges(
            SettingsFile file,
            LiveSettings live,
            SettingsPlan plan,
            SettingChanges settings,
            boolean byAddress) {
        this.file = file;
        this.live = live;
        this.plan = plan;
        this.settings = settings;
        this.byAddress = byAddress;
        Located section = file.root().get(SettingsFile.STORES);
        file.fields(section, SettingsFile.STORES).forEach(this::planStore);
        if (section != null && plan.complete()) {
            List<String> others =
                    live.stores().keySet().stream().filter(id -> !lines.containsKey(id)).toList();
            if (!others.isEmpty()) {
                plan.note("stores that are not in the file: " + String.join(", ", others));
            }
        }
        Located strict =
                settings.sourceOfChange(Setting.STRICTLY_MATCH_LABEL, Setting.LOCATION_LABELS);
        if (strict != null && settings.willBeOn(Setting.STRICTLY_MATCH_LABEL)) {
            live.stores().values().forEach(store -> checkStrictly(store, strict));
        }
    }

    /**
     * Returns a store's labels after the changes.
     *
     * @param removals whether the labels that are removed last are gone already
     */
    Map<String, String> labels(Store store, boolean removals) {
        Map<String, String> labels = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        labels.putAll(store.labels());
        edits.getOrDefault(store.id(), Map.of())
                .forEach((key, value) -> {
                    if (!value.isEmpty()) {
                        labels.put(key, value);
                    } else if (removals || staysStrict()) {
                        labels.remove(key);
                    }
                });
        return labels;
    }

    private boolean staysStrict() {
        return live.isOn(Setting.STRICTLY_MATCH_LABEL)
                && settings.willBeOn(Setting.STRICTLY_MATCH_LABEL);
    }

    private void planStore(String name, Located entry) {
        Map<String, Located> fields = file.fields(entry, "store " + name, KEYS);
        Store store = find(name, entry, fields.get(ADDRESS));
        if (store == null) {
            return;
        }
        Integer first = lines.put(store.id(), entry.line());
        if (first != null) {
            String message = "store " + store.id() + " appears twice, first in line " + first;
            file.mistake(entry, message, "merge the two");
            return;
        }
        if (fields.containsKey(LABELS)) {
            planLabels(store, fields.get(LABELS));
        }
        planLimit(store, LiveSettings.ADD_PEER, fields);
        planLimit(store, LiveSettings.REMOVE_PEER, fields);
        Change leader = number(store, LiveSettings.LEADER_WEIGHT, fields);
        Change region = number(store, LiveSettings.REGION_WEIGHT, fields);
        Map<String, Object> body = new TreeMap<>();
        body.put("leader", store.numbers().get(LiveSettings.LEADER_WEIGHT));
        body.put("region", store.numbers().get(LiveSettings.REGION_WEIGHT));
        List<Change> changes = new ArrayList<>();
        if (leader != null) {
            body.put("leader", leader.effect().after());
            changes.add(leader);
        }
        if (region != null) {
            body.put("region", region.effect().after());
            changes.add(region);
        }
        plan.post(
                Stage.DEPENDENT_SETTINGS, StoreApi.SET_WEIGHT.at(store.id()), body, changes, true);
    }

    /** Finds a store by its id or address. The ids of another cluster mean nothing here. */
    private Store find(String name, Located entry, Located addressField) {
        boolean id = name.matches("\\d+");
        Object given = file.typed(addressField, ADDRESS, ValueType.TEXT);
        Object address = given == null && !id ? name : given;
        if (id && !byAddress) {
            Store store = live.stores().get(name);
            if (store == null) {
                file.mistake(
                        entry,
                        "store " + name + " does not exist, or is Tombstone",
                        "remove its entry; 'pdctl store' lists the stores");
            } else if (address != null && !address.equals(store.address())) {
                file.mistake(
                        addressField,
                        "store " + name + " is at " + store.address() + ", not at " + address,
                        "correct the id or the address");
            }
            return store;
        }
        // A destroyed store is still Offline when its replacement takes the address.
        Store found = null;
        for (Store store : live.stores().values()) {
            if (store.address().equals(address) && (found == null || found.offline())) {
                found = store;
            }
        }
        if (found == null) {
            file.mistake(
                    Objects.requireNonNullElse(addressField, entry),
                    address == null
                            ? "store " + name + " has no address, which --other-cluster needs"
                            : "no store has the address " + address,
                    "give an address that 'pdctl store' lists, or remove the entry");
        }
        return found;
    }

    private void planLabels(Store store, Located section) {
        Map<String, Located> named = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        named.putAll(file.fields(section, "the labels of store " + store.id()));
        Map<String, String> edited = new TreeMap<>();
        named.forEach((key, source) -> {
            Object value = file.typed(source, "label " + key, ValueType.TEXT);
            if (value != null && !value.equals(store.labels().getOrDefault(key, ""))) {
                checkLabel(key, value.toString(), source);
                edited.put(key, value.toString());
            }
        });
        store.labels()
                .forEach((key, value) -> {
                    if (!named.containsKey(key)
                            && !StoreStatus.RESERVED_LABELS.contains(key)
                            && plan.prunes(labelName(store, key), value)) {
                        edited.put(key, "");
                    }
                });
        edits.put(store.id(), edited);
        Map<Stage, Map<String, String>> bodies = new TreeMap<>();
        edited.forEach((key, value) -> {
            Stage usual = value.isEmpty() ? Stage.REMOVE_LABELS : Stage.LABELS;
            Stage stage = staysStrict() ? Stage.STRICT_LABELS : usual;
            bodies.computeIfAbsent(stage, unused -> new TreeMap<>()).put(key, value);
        });
        bodies.forEach((stage, body) -> {
            List<Change> changes = new ArrayList<>();
            body.forEach((key, value) ->
                    changes.add(
                            new Change(
                                    labelName(store, key),
                                    store.labels().get(key),
                                    value.isEmpty() ? null : value,
                                    named.getOrDefault(key, section))));
            boolean independent = !live.isOn(Setting.STRICTLY_MATCH_LABEL);
            plan.post(stage, StoreApi.SET_LABELS.at(store.id()), body, changes, independent);
        });
        if (!edited.isEmpty() && staysStrict() && !settings.changes(Setting.LOCATION_LABELS)) {
            checkStrictly(store, section);
        }
    }

    private static String labelName(Store store, String key) {
        return "store " + store.id() + " label " + key;
    }

    private void checkLabel(String key, String value, Located source) {
        if (StoreStatus.RESERVED_LABELS.contains(SettingValues.name(key))) {
            file.mistake(source, "only the store itself sets the label " + key, "remove the line");
        } else if (!key.matches(LABEL_KEY) || !value.matches(LABEL_VALUE)) {
            file.mistake(
                    source,
                    "invalid label '" + key + "=" + value + "'",
                    "use letters, digits and - _ . /");
        }
    }

    /** Requires the labels without which PD would reject the store, also when it restarts. */
    private void checkStrictly(Store store, Located source) {
        Set<String> keys = new TreeSet<>(labels(store, true).keySet());
        keys.removeAll(StoreStatus.RESERVED_LABELS);
        List<?> expected = (List<?>) settings.wanted(Setting.LOCATION_LABELS);
        if (!keys.equals(Set.copyOf(expected))) {
            plan.obstacle(
                    source,
                    "strictly-match-label requires the labels %s, but store %s would have %s"
                            .formatted(expected, store.id(), keys),
                    "give the store exactly these labels; the value \"\" removes a label");
        }
    }

    private void planLimit(Store store, String key, Map<String, Located> fields) {
        Change change = number(store, key, fields);
        if (change == null) {
            return;
        }
        if (store.offline() && key.equals(LiveSettings.REMOVE_PEER)) {
            plan.note("store " + store.id() + " is Offline, so PD decides its " + key);
            return;
        }
        boolean settable = !"v2".equals(live.value(Setting.STORE_LIMIT_VERSION));
        if (!settable && "v2".equals(settings.wanted(Setting.STORE_LIMIT_VERSION))) {
            plan.obstacle(
                    change.source(),
                    key + " cannot be changed while store-limit-version is v2",
                    "remove the line, or set store-limit-version to v1");
        }
        Map<String, Object> body = new TreeMap<>();
        body.put("type", key.replace("-limit", ""));
        body.put("rate", change.effect().after());

        plan.post(
                Stage.STORE_LIMITS,
                StoreApi.SET_LIMIT.at(store.id()),
                body,
                List.of(change),
                settable);
    }

    /** Returns the change of a limit or weight, or null if there is none. */
    private Change number(Store store, String key, Map<String, Located> fields) {
        Located source = fields.get(key);
        Object current = store.numbers().get(key);
        if (!(file.typed(source, key, ValueType.NUMBER) instanceof JsonNumber value)
                || value.equals(current)) {
            return null;
        }
        boolean limit = key.endsWith("-limit");
        if (value.text().startsWith("-") || (limit && value.text().equals("0"))) {
            String expected = limit ? "a number above 0" : "a number, 0 or more";
            file.mistake(
                    source,
                    "invalid value '" + value + "' for " + key + ": expected " + expected,
                    "");
        }
        return new Change("store " + store.id() + " " + key, current, value, source);
    }
}
