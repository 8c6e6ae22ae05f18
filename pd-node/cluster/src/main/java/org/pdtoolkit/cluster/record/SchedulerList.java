package org.pdtoolkit.cluster.record;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.pdtoolkit.schedule.scheduler.Schedulers;
import org.pdtoolkit.wire.JsonTree;

/**
 * Encodes and decodes {@code schedule.schedulers-v2}, the list of schedulers and their arguments.
 */
public final class SchedulerList {

    private SchedulerList() {}

    /** Returns the list as a {@link JsonTree} value. */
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
     * Returns the configured schedulers, or an empty list if the setting is unset and the default
     * schedulers apply. Adds any default scheduler that the stored list omits: omission does not
     * mean removal, because a removed default scheduler stays in the list as disabled.
     */
    public static List<Schedulers.Entry> of(ConfigDocument config) {
        List<Schedulers.Entry> entries =
                config.isSet(ScheduleRows.SCHEDULERS_V2)
                        ? config.get(ScheduleRows.SCHEDULERS_V2)
                        : new ArrayList<>();
        Set<String> named = new HashSet<>();
        entries.forEach(entry -> named.add(entry.type()));
        if (!named.isEmpty()) {
            Schedulers.defaultEntries().stream()
                    .filter(entry -> !named.contains(entry.type()))
                    .forEach(entries::add);
        }
        return entries;
    }

    /**
     * Decodes the list.
     *
     * @throws IllegalArgumentException if the value is not a list of schedulers
     */
    static List<Schedulers.Entry> ofJson(Object json) {
        List<Schedulers.Entry> entries = new ArrayList<>();
        if (json == null) {
            return entries;
        }
        if (!(json instanceof List<?> list)) {
            throw new IllegalArgumentException("schedulers-v2 must be a list, got " + json);
        }
        for (Object item : list) {
            if (!(item instanceof Map<?, ?> fields)
                    || !(fields.get("type") instanceof String type)) {
                throw new IllegalArgumentException(
                        "a scheduler must be an object with a type, got " + item);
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
