package org.pdtoolkit.cluster.record;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import org.pdtoolkit.cluster.record.ConfigDocument.StoreLimit;
import org.pdtoolkit.schedule.scheduler.Schedulers;
import org.pdtoolkit.units.GoDuration;
import org.pdtoolkit.wire.JsonTree;

/**
 * Converts a setting between its Java value and PD's JSON representation, given as a {@link
 * JsonTree} value.
 *
 * @param form the JSON format of the setting, used to decode values in requests
 * @param fromJson converts JSON to the Java value; its argument must be within the setting's range,
 *     or be the default
 */
public record SettingType<T>(
        ValueForm form, Function<Object, T> fromJson, Function<T, Object> toJson) {
    private static final long NANOS_PER_MILLI = 1_000_000;

    static final SettingType<Long> UINT64 = plain(ValueForm.UINT64, Long.class);
    static final SettingType<Long> INT64 = plain(ValueForm.INT64, Long.class);
    static final SettingType<Long> INT = plain(ValueForm.INT, Long.class);
    static final SettingType<Boolean> BOOL = plain(ValueForm.BOOL, Boolean.class);
    static final SettingType<String> STRING = plain(ValueForm.STRING, String.class);
    static final SettingType<Double> FLOAT64 =
            new SettingType<>(ValueForm.FLOAT64, json -> ((Number) json).doubleValue(), n -> n);

    /** A boolean that PD writes as a string. */
    static final SettingType<Boolean> SWITCH =
            new SettingType<>(ValueForm.SWITCH, "true"::equals, String::valueOf);

    /** A duration in milliseconds, written in Go's format. */
    static final SettingType<Long> DURATION =
            new SettingType<>(ValueForm.DURATION, SettingType::millis, GoDuration::formatMillis);

    /** A list that PD writes as one comma-separated string. */
    static final SettingType<List<String>> WORDS =
            new SettingType<>(
                    ValueForm.WORDS,
                    json -> json.equals("") ? List.of() : List.of(((String) json).split(",")),
                    words -> String.join(",", words));

    static final SettingType<List<String>> STRINGS =
            new SettingType<>(
                    ValueForm.STRINGS,
                    json ->
                            json instanceof List<?> items
                                    ? items.stream().map(String::valueOf).toList()
                                    : List.of(),
                    items -> items);

    /**
     * A list of store labels. Each is a {@code key=value} string in Java and an object in PD's
     * JSON.
     */
    static final SettingType<List<String>> LABELS =
            new SettingType<>(
                    ValueForm.LABELS,
                    json ->
                            StoredJson.objects((List<?>) json).stream()
                                    .map(label -> label.get("key") + "=" + label.get("value"))
                                    .toList(),
                    labels -> labels.stream().map(SettingType::label).toList());

    static final SettingType<Map<String, String>> STRING_MAP =
            new SettingType<>(
                    ValueForm.STRING_MAP,
                    json -> convert((Map<?, ?>) json, String::valueOf, String::valueOf),
                    map -> map);

    static final SettingType<Map<Long, StoreLimit>> LIMITS =
            new SettingType<>(
                    ValueForm.LIMITS,
                    json ->
                            convert(
                                    (Map<?, ?>) json,
                                    id -> Long.parseUnsignedLong((String) id),
                                    StoreLimit::fromJson),
                    limits -> convert(limits, Long::toUnsignedString, StoreLimit::toJson));

    static final SettingType<List<Schedulers.Entry>> SCHEDULERS =
            new SettingType<>(ValueForm.SCHEDULERS, SchedulerList::ofJson, SchedulerList::toJson);

    private static <T> SettingType<T> plain(ValueForm form, Class<T> type) {
        return new SettingType<>(form, type::cast, value -> value);
    }

    /**
     * Converts a duration to milliseconds. Rounds a positive duration below 1 ms up to 1 ms, which
     * is the resolution of the timers.
     */
    private static long millis(Object json) {
        long nanos = GoDuration.parseNanos((String) json);
        return nanos > 0 ? Math.max(1, nanos / NANOS_PER_MILLI) : 0;
    }

    private static Map<String, Object> label(String label) {
        String[] parts = label.split("=", 2);
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("key", parts[0]);
        json.put("value", parts.length == 1 ? "" : parts[1]);
        return json;
    }

    /** Returns a mutable, sorted copy with converted keys and values; empty for null. */
    private static <A, B, K, V> Map<K, V> convert(
            Map<A, B> map, Function<A, K> key, Function<B, V> value) {
        Map<K, V> converted = new TreeMap<>();
        if (map != null) {
            map.forEach((a, b) -> converted.put(key.apply(a), value.apply(b)));
        }
        return converted;
    }
}
