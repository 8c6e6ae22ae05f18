package org.pdtoolkit.tools.snapshot;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.cluster.record.ConfigDocument;
import org.pdtoolkit.cluster.record.ScheduleRows;
import org.pdtoolkit.cluster.record.SchedulerList;
import org.pdtoolkit.kv.KeyValue;
import org.pdtoolkit.placement.keys.KeyPath;
import org.pdtoolkit.schedule.scheduler.SchedulerType;
import org.pdtoolkit.schedule.scheduler.Schedulers;
import org.pdtoolkit.schedule.scheduler.Schedulers.Entry;
import org.pdtoolkit.units.PdRelease;
import org.pdtoolkit.units.PdRelease.Trait;
import org.pdtoolkit.wire.JsonTree;

/** Translates schedulers and their settings between pd-node and a release of pd-server. */
record ReleaseScheduling(PdRecords records, KeyPath keys) {
    private static final String WITNESS_INTERVAL = "schedule.switch-witness-interval";
    private static final String OLD_WITNESS_INTERVAL =
            PdRelease.OLD_SETTING_NAMES.get(WITNESS_INTERVAL);

    /** Translates the schedulers' records for pd-node, and returns the new configuration. */
    ConfigDocument fromRelease(ConfigDocument config) {
        forEachRecord((name, fields) -> {
            if (fields.get("range-name") instanceof String range) {
                rename(name, SchedulerType.SCATTER_RANGE.text() + "-" + range);
            } else if (name.startsWith("evict-slow-") && !fields.containsKey("recovery-duration")) {
                // Releases without this setting end an eviction as soon as the store
                // recovers.
                fields.put("recovery-duration", 0L);
            }
        });
        ConfigDocument renamed = renameSetting(config, OLD_WITNESS_INTERVAL, WITNESS_INTERVAL);
        if (!config.isSet(ScheduleRows.SCHEDULERS_V2)
                || config.needsCorrection(ScheduleRows.SCHEDULERS_V2)) {
            return renamed;
        }
        List<Entry> listed = config.get(ScheduleRows.SCHEDULERS_V2);
        List<Entry> kept =
                withDisabled(
                        listed,
                        SchedulerType.DEFAULTS.stream().map(SchedulerType::listed).toList());
        return listed.isEmpty() || kept.equals(listed)
                ? renamed
                : renamed.with(ScheduleRows.SCHEDULERS_V2, kept);
    }

    /** Translates the schedulers' records for a release, and returns the new configuration. */
    ConfigDocument toRelease(ConfigDocument config, PdRelease release, Consumer<String> warnings) {
        forEachRecord((name, fields) -> translateRecord(name, fields, release));
        List<Entry> listed = SchedulerList.of(config);
        List<Entry> kept = new ArrayList<>();
        for (Entry entry : listed.isEmpty() ? Schedulers.defaultEntries() : listed) {
            if (entry.disabled()
                    ? release.defaultSchedulers().contains(entry.type())
                    : release.hasScheduler(entry.type())) {
                kept.add(entry);
            } else if (!entry.disabled()) {
                warnings.accept(
                        "the scheduler "
                                + entry.type()
                                + " will stop, because pd-server "
                                + release
                                + " lacks it");
                // Builds of master with the version of a release have the scheduler after all.
                if (release.has(Trait.SKIPS_UNKNOWN_SCHEDULERS)) {
                    kept.add(entry);
                }
            }
        }
        ConfigDocument result =
                config.with(
                        ScheduleRows.SCHEDULERS_V2,
                        withDisabled(kept, release.defaultSchedulers()));
        return release.has(Trait.MISSPELLED_WITNESS_INTERVAL)
                ? renameSetting(result, WITNESS_INTERVAL, OLD_WITNESS_INTERVAL)
                : result;
    }

    private void translateRecord(String name, Map<Object, Object> fields, PdRelease release) {
        String type = SchedulerType.of(name).map(SchedulerType::listed).orElse("");
        if (!release.hasScheduler(type) && !release.has(Trait.SKIPS_UNKNOWN_SCHEDULERS)) {
            records.delete(key(name));
        } else if (fields.get("range-name") instanceof String range
                && release.has(Trait.SHORT_SCATTER_RANGE_NAME)) {
            rename(name, SchedulerType.SCATTER_RANGE.listed() + "-" + range);
        } else if (PdRelease.SCHEDULERS_WITH_STORED_NAME.contains(type)
                && release.has(Trait.NAME_IN_SCHEDULER_RECORD)) {
            fields.put("name", name);
        } else if (fields.get("read-priorities") instanceof List<?> priorities
                && !release.has(Trait.CPU_PRIORITY)) {
            String substitute = priorities.contains("query") ? "byte" : "query";
            fields.put(
                    "read-priorities",
                    priorities.stream().map(one -> "cpu".equals(one) ? substitute : one).toList());
        }
    }

    /** Lists absent default schedulers as disabled, because either server would start them. */
    private static List<Entry> withDisabled(List<Entry> entries, List<String> defaults) {
        List<Entry> all = new ArrayList<>(entries);
        for (String type : defaults) {
            if (entries.stream().noneMatch(entry -> entry.type().equals(type))) {
                all.add(new Entry(type, List.of(), true));
            }
        }
        return all;
    }

    /** Passes each scheduler's name and fields to the editor, and stores changed fields. */
    private void forEachRecord(BiConsumer<String, Map<Object, Object>> editor) {
        for (KeyValue record : records.under(key(""))) {
            if (parse(record.value()) instanceof Map<?, ?> stored) {
                Map<Object, Object> fields = new LinkedHashMap<>(stored);
                editor.accept(
                        keys.path(record.key()).substring(KeyPath.SCHEDULER_CONFIGS.length()),
                        fields);
                if (!fields.equals(stored)) {
                    records.put(record.key(), JsonTree.encode(fields), 0);
                }
            }
        }
    }

    /** Returns null for a damaged record, which stays as it is for the server to report. */
    private static Object parse(Bytes json) {
        try {
            return JsonTree.parse(json);
        } catch (IllegalArgumentException e) {
            return null;
        }
    }

    /**
     * Renames a record. If an upgrade has left both names, the longer one is the current record.
     */
    private void rename(String from, String to) {
        if (to.length() > from.length() && records.get(key(to)) != null) {
            records.delete(key(from));
        } else if (!from.equals(to)) {
            records.move(key(from), key(to));
        }
    }

    private Bytes key(String name) {
        return keys.of(KeyPath.SCHEDULER_CONFIGS + name);
    }

    private static ConfigDocument renameSetting(ConfigDocument config, String from, String to) {
        int dot = from.indexOf('.');
        String section = from.substring(0, dot);
        if (!(config.section(section) instanceof Map<?, ?> stored)
                || !stored.containsKey(from.substring(dot + 1))) {
            return config;
        }
        Map<Object, Object> fields = new LinkedHashMap<>(stored);
        fields.put(to.substring(dot + 1), fields.remove(from.substring(dot + 1)));
        return config.withSection(section, fields);
    }
}
