package org.pdtoolkit.cluster.operator;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.cluster.record.ConfigDocument;
import org.pdtoolkit.cluster.record.ScheduleRows;
import org.pdtoolkit.cluster.record.SchedulerList;
import org.pdtoolkit.placement.Change;
import org.pdtoolkit.placement.RecordReader;
import org.pdtoolkit.placement.Records;
import org.pdtoolkit.placement.keys.KeyPath;
import org.pdtoolkit.schedule.Scheduling;
import org.pdtoolkit.schedule.cluster.Failures;
import org.pdtoolkit.schedule.scheduler.SchedulerRequestException;
import org.pdtoolkit.schedule.scheduler.SchedulerType;
import org.pdtoolkit.schedule.scheduler.SchedulerValidator;
import org.pdtoolkit.schedule.scheduler.Schedulers;
import org.pdtoolkit.units.PdRelease;
import org.pdtoolkit.wire.ApiException;
import org.pdtoolkit.wire.JsonTree;
import org.pdtoolkit.wire.RequestErrors;

/** Loads and writes the persisted scheduler list and each scheduler's configuration. */
public final class SchedulerRecords implements RecordReader {

    /**
     * Maximum size of a scheduler's stored configuration, in bytes. The size is limited because
     * every change rewrites the whole configuration.
     */
    static final int RECORD_BYTES_MAX = 1 << 20;

    /** The size for balance-range, where one job of TiDB's may exceed {@link #RECORD_BYTES_MAX}. */
    private static final int JOBS_BYTES_MAX = 6 << 20;

    private final SchedulerValidator validator = new SchedulerValidator();

    @Override
    public List<String> paths() {
        return List.of(KeyPath.CONFIG, KeyPath.SCHEDULER_CONFIGS);
    }

    @Override
    public void validate(String path, Bytes value) {
        if (path.startsWith(KeyPath.SCHEDULER_CONFIGS)) {
            parse(path.substring(KeyPath.SCHEDULER_CONFIGS.length()), value);
        }
    }

    /**
     * Applies the persisted scheduler list and configurations. If a scheduler's stored
     * configuration is invalid, the scheduler runs with the arguments that it was created with
     * until it is reconfigured.
     */
    @Override
    public void read(Set<String> changed, Records records, Scheduling into) {
        Failures failures = into.cluster().failures();
        Map<String, Map<String, Object>> configs = new TreeMap<>();
        Set<String> invalid = new TreeSet<>();
        records.under(KeyPath.SCHEDULER_CONFIGS)
                .forEach((path, json) -> {
                    String name = path.substring(KeyPath.SCHEDULER_CONFIGS.length());
                    try {
                        configs.put(name, parse(name, json));
                    } catch (IllegalArgumentException | SchedulerRequestException e) {
                        invalid.add(name);
                        failures.invalidRecord(
                                path,
                                e.getMessage()
                                        + "; set the configuration of "
                                        + name
                                        + " again, or remove the scheduler");
                    }
                });
        List<String> problems =
                into.schedulers()
                        .applyPersisted(
                                SchedulerList.of(ConfigDocument.of(records)), configs, invalid);
        if (!problems.isEmpty() && !failures.isInvalid(KeyPath.CONFIG)) {
            failures.invalidRecord(
                    KeyPath.CONFIG,
                    "schedule.schedulers-v2 lists schedulers that cannot run: "
                            + problems
                            + "; remove them or add them again");
        }
    }

    @SuppressWarnings("unchecked")
    private Map<String, Object> parse(String name, Bytes record) {
        Object json = JsonTree.parse(record);
        if (name.equals(SchedulerType.BALANCE_RANGE.text()) && !(json instanceof Map<?, ?>)) {
            // For balance-range, PD stores a bare array of jobs. Wrap it in an object like the
            // other schedulers' configurations.
            json = Collections.singletonMap("jobs", json);
        }
        if (json == null && PdRelease.SCHEDULERS_WITH_NULL_RECORD.contains(name)) {
            return Map.of();
        }
        if (!(json instanceof Map<?, ?> config)) {
            throw new IllegalArgumentException("expected a JSON object");
        }
        validator.check(name, (Map<String, Object>) config);
        return (Map<String, Object>) config;
    }

    /** Returns the writes that persist a change of the scheduler list and configurations. */
    public static Change.Writes writes(Schedulers.Changes changes, Records records) {
        changes.configs().forEach(SchedulerRecords::checkSize);
        ConfigDocument config = ConfigDocument.of(records);
        ConfigDocument changed = config.with(ScheduleRows.SCHEDULERS_V2, changes.list());
        Change.Writes writes = new Change.Writes();
        if (!changed.encode().equals(config.encode())) {
            writes.put(KeyPath.CONFIG, changed.encode());
        }
        return writes(changes.configs(), writes);
    }

    private static void checkSize(String name, Map<String, Object> config) {
        int bytes = JsonTree.encode(config).size();
        int bytesMax =
                name.equals(SchedulerType.BALANCE_RANGE.text()) ? JOBS_BYTES_MAX : RECORD_BYTES_MAX;
        if (bytes > bytesMax) {
            throw new ApiException(
                    RequestErrors.SCHEDULER_FIELD,
                    "the configuration of %s would take %d bytes, but the limit is %d"
                            .formatted(name, bytes, bytesMax));
        }
    }

    /** Adds the writes for the given configurations. An empty configuration deletes its record. */
    public static Change.Writes writes(
            Map<String, Map<String, Object>> configs, Change.Writes writes) {
        configs.forEach((name, config) -> {
            if (config.isEmpty()) {
                writes.delete(KeyPath.SCHEDULER_CONFIGS + name);
            } else {
                writes.put(KeyPath.SCHEDULER_CONFIGS + name, JsonTree.encode(config));
            }
        });
        return writes;
    }
}
