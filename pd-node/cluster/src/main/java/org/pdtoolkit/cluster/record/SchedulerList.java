package org.pdtoolkit.cluster.record;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.pdtoolkit.schedule.scheduler.Schedulers;
import org.pdtoolkit.wire.JsonTree;

/** The setting {@code schedule.schedulers-v2}: which schedulers run, with what arguments. */
public final class SchedulerList {

    private SchedulerList() {}

    /** In the form of {@link JsonTree}. */
    static Object toJson(List<Schedulers.Entry> entries) {
        List<Object> list = new ArrayList<>();
        for (Schedulers.Entry entry : entries) {
            Map<String, Object> fields = new LinkedHashMap<>();
            fields.put("type", entry.type());
            fields.put("args", entry.arguments().isEmpty() ? null : entry.arguments());
            fields.put("disable", entry.disabled());
            fields.put("args-payload", "");
            list.add(fields);
        }
        return list;
    }

    /**
     * Empty when the settings say nothing, which means the standard ones. Those run, too, where the
     * list does not name them: one that was removed is in it, as disabled.
     */
    public static List<Schedulers.Entry> of(ConfigDocument config) {
        List<Schedulers.Entry> entries =
                config.isSet(ScheduleRows.SCHEDULERS_V2)
                        ? config.get(ScheduleRows.SCHEDULERS_V2)
                        : new ArrayList<>();
        Set<String> named = new HashSet<>();
        entries.forEach(entry -> named.add(entry.type()));
        if (!named.isEmpty()) {
            Schedulers.standard().stream()
                    .filter(entry -> !named.contains(entry.type()))
                    .forEach(entries::add);
        }
        return entries;
    }

    /**
     * @throws IllegalArgumentException it is no such list
     */
    static List<Schedulers.Entry> ofJson(Object json) {
        List<Schedulers.Entry> entries = new ArrayList<>();
        if (json == null) {
            return entries;
        }
        if (!(json instanceof List<?> list)) {
            throw new IllegalArgumentException("schedulers-v2 is a list, not " + json);
        }
        for (Object item : list) {
            if (!(item instanceof Map<?, ?> fields)
                    || !(fields.get("type") instanceof String type)) {
                throw new IllegalArgumentException("not a scheduler: " + item);
            }
            List<String> arguments = new ArrayList<>();
            if (fields.get("args") instanceof List<?> given) {
                given.forEach(argument -> arguments.add(String.valueOf(argument)));
            }
            entries.add(
                    new Schedulers.Entry(
                            type, arguments, Boolean.TRUE.equals(fields.get("disable"))));
        }
        return entries;
    }
}
