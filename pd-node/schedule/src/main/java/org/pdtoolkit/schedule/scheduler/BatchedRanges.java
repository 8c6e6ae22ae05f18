package org.pdtoolkit.schedule.scheduler;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.pdtoolkit.schedule.region.KeySpan;
import org.pdtoolkit.schedule.scheduler.Scheduler.ConfigUpdate;

/**
 * The configuration of a scheduler that is restricted to key ranges and has a batch size.
 *
 * @param spans the key ranges to schedule
 * @param batch the maximum number of operators per scheduler run
 */
record BatchedRanges(List<KeySpan> spans, int batch) {
    private static final String RANGES = "ranges";
    private static final String BATCH = "batch";
    private static final int DEFAULT_BATCH = 4;

    static BatchedRanges of(Map<String, Object> config, int batchMax) {
        return new BatchedRanges(
                Ranges.of(config.get(RANGES)),
                ConfigValues.stored(config, BATCH, DEFAULT_BATCH, batchMax));
    }

    Map<String, Object> shown() {
        Map<String, Object> shown = new LinkedHashMap<>();
        shown.put(RANGES, Ranges.plain(spans));
        shown.put(BATCH, (long) batch);
        return shown;
    }

    /**
     * Returns the configuration that results from a client's update request.
     *
     * @param config the scheduler's whole configuration, which includes these settings
     * @param most the maximum batch size
     * @param field the name of the batch field in PD's Go struct, for error messages
     */
    static ConfigUpdate changed(
            Map<String, Object> config, Map<String, Object> input, int most, String field) {
        Object wanted = input.get(BATCH);
        if (wanted != null
                && ConfigValues.integerInRange(wanted, Integer.MIN_VALUE, Integer.MAX_VALUE)
                        == null) {
            throw SchedulerRequestException.wrongType(wanted, field, "int");
        }
        if (wanted != null && ConfigValues.integerInRange(wanted, 1, most) == null) {
            throw SchedulerRequestException.invalid(
                    "invalid batch size which should be an integer between 1 and " + most);
        }
        if (wanted == null && !input.containsKey(RANGES)) {
            throw SchedulerRequestException.invalid("Config item is not found.");
        }
        Map<String, Object> changed = new LinkedHashMap<>(config);
        if (wanted != null) {
            changed.put(BATCH, ((Number) wanted).longValue());
        }
        if (input.containsKey(RANGES)) {
            changed.put(RANGES, Ranges.plain(Ranges.checked(Ranges.of(input.get(RANGES)))));
        }
        return new ConfigUpdate(
                changed,
                changed.equals(config)
                        ? "Config is the same with origin, so do nothing."
                        : "Config is updated.");
    }
}
