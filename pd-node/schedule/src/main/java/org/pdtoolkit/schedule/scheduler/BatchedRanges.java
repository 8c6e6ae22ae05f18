package org.pdtoolkit.schedule.scheduler;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.pdtoolkit.schedule.region.KeySpan;
import org.pdtoolkit.schedule.scheduler.Scheduler.Change;

/**
 * The settings of a scheduler that may only touch some ranges of keys, and so many regions at once.
 *
 * @param spans which keys
 * @param batch how many operators a round makes at most
 */
record BatchedRanges(List<KeySpan> spans, int batch) {
    private static final String RANGES = "ranges";
    private static final String BATCH = "batch";
    private static final int STANDARD = 4;

    static BatchedRanges of(Map<String, Object> config, int batchMax) {
        return new BatchedRanges(
                Ranges.of(config.get(RANGES)), Values.stored(config, BATCH, STANDARD, batchMax));
    }

    Map<String, Object> shown() {
        Map<String, Object> shown = new LinkedHashMap<>();
        shown.put(RANGES, Ranges.plain(spans));
        shown.put(BATCH, (long) batch);
        return shown;
    }

    /**
     * What a client's request makes of a configuration.
     *
     * @param config all of it, these settings among others
     * @param most the largest batch
     * @param field what Go calls the batch
     */
    static Change changed(
            Map<String, Object> config, Map<String, Object> input, int most, String field) {
        Object wanted = input.get(BATCH);
        if (wanted != null && Values.whole(wanted, Integer.MIN_VALUE, Integer.MAX_VALUE) == null) {
            throw SchedulerRefused.wrongType(wanted, field, "int");
        }
        if (wanted != null && Values.whole(wanted, 1, most) == null) {
            throw SchedulerRefused.invalid(
                    "invalid batch size which should be an integer between 1 and " + most);
        }
        if (wanted == null && !input.containsKey(RANGES)) {
            throw SchedulerRefused.invalid("Config item is not found.");
        }
        Map<String, Object> changed = new LinkedHashMap<>(config);
        if (wanted != null) {
            changed.put(BATCH, ((Number) wanted).longValue());
        }
        if (input.containsKey(RANGES)) {
            changed.put(RANGES, Ranges.plain(Ranges.checked(Ranges.of(input.get(RANGES)))));
        }
        return new Change(
                changed,
                changed.equals(config)
                        ? "Config is the same with origin, so do nothing."
                        : "Config is updated.");
    }
}
