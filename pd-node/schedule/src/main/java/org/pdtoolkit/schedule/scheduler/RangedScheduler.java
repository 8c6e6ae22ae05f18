package org.pdtoolkit.schedule.scheduler;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.pdtoolkit.schedule.region.KeySpan;

/** A scheduler whose only setting is the key ranges that it schedules. */
abstract class RangedScheduler implements Scheduler {
    private List<KeySpan> spans;

    RangedScheduler(Map<String, Object> config) {
        spans = Ranges.of(config.get("ranges"));
    }

    final List<KeySpan> spans() {
        return spans;
    }

    @Override
    public final void applyConfig(Map<String, Object> config) {
        spans = Ranges.of(config.get("ranges"));
    }

    @Override
    public Map<String, Object> config() {
        Map<String, Object> config = new LinkedHashMap<>();
        config.put("ranges", Ranges.plain(spans));
        return config;
    }
}
