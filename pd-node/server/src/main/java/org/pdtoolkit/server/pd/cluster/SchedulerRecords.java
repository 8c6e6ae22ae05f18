package org.pdtoolkit.server.pd.cluster;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;
import org.pdtoolkit.placement.Change;
import org.pdtoolkit.placement.RecordReader;
import org.pdtoolkit.placement.Records;
import org.pdtoolkit.schedule.Scheduling;
import org.pdtoolkit.schedule.scheduler.Schedulers;
import org.pdtoolkit.server.rest.JsonTree;

/** Lets the schedulers follow the stored list of them and what each of them keeps for itself. */
public final class SchedulerRecords implements RecordReader {
    private static final Logger LOG = LogManager.getLogger(SchedulerRecords.class);

    /** Prefix of what schedulers keep, JSON, by their names. */
    private static final String CONFIGS = "scheduler_config/";

    private final EvictionLog evictions = new EvictionLog();
    private List<String> told = List.of();

    @Override
    public List<String> paths() {
        return List.of(Records.CONFIG, CONFIGS);
    }

    @Override
    public void read(Set<String> changed, Records records, Scheduling into) {
        List<String> problems =
                into.schedulers()
                        .follow(SchedulerList.of(ConfigDocument.of(records)), configs(records));
        if (!problems.equals(told)) {
            problems.forEach(problem -> LOG.warn("a scheduler does not run: {}", problem));
            told = problems;
        }
        evictions.update(into.schedulers());
    }

    private static Map<String, Map<String, Object>> configs(Records records) {
        Map<String, Map<String, Object>> configs = new TreeMap<>();
        records.under(CONFIGS)
                .forEach(
                        (path, json) -> {
                            Map<String, Object> config = new TreeMap<>();
                            if (JsonTree.parse(json) instanceof Map<?, ?> fields) {
                                fields.forEach((name, value) -> config.put((String) name, value));
                            }
                            configs.put(path.substring(CONFIGS.length()), config);
                        });
        return configs;
    }

    /** What has to be written for changed schedulers. */
    public static Change.Writes writes(Schedulers.Changes changes, Records records) {
        ConfigDocument config = ConfigDocument.of(records);
        Object list = SchedulerList.toJson(changes.list());
        Change.Writes writes = new Change.Writes();
        if (!list.equals(config.get(SchedulerList.PATH))) {
            writes.put(Records.CONFIG, config.with(list, SchedulerList.PATH).encode());
        }
        return writes(changes.configs(), writes);
    }

    /** Adds what schedulers want to keep; what is empty is deleted. */
    public static Change.Writes writes(
            Map<String, Map<String, Object>> configs, Change.Writes writes) {
        configs.forEach(
                (name, config) -> {
                    if (config.isEmpty()) {
                        writes.delete(CONFIGS + name);
                    } else {
                        writes.put(CONFIGS + name, JsonTree.encode(config));
                    }
                });
        return writes;
    }
}
