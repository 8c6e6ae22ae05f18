package org.pdtoolkit.cluster.record;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.pdtoolkit.schedule.option.Setting;
import org.pdtoolkit.units.GoDuration;
import org.pdtoolkit.wire.JsonTree;

/**
 * How PD writes settings in JSON: switches and durations as text, words with commas between them,
 * labels as objects.
 */
public final class SettingForm {
    private static final long NANOS_PER_MILLI = 1_000_000;

    private SettingForm() {}

    /** The form in {@link JsonTree}. */
    public static Object toJson(Setting setting, Object value) {
        return switch (setting.kind()) {
            case COUNT, RATIO, TEXT -> value;
            case SWITCH -> value.toString();
            case DURATION -> GoDuration.formatMillis((Long) value);
            case WORDS -> labels(setting) ? objects((List<?>) value) : joined((List<?>) value);
        };
    }

    /**
     * The value for {@link org.pdtoolkit.schedule.option.Settings}.
     *
     * @throws IllegalArgumentException it is of another kind
     */
    public static Object ofJson(Setting setting, Object json) {
        Object value =
                switch (setting.kind()) {
                    case COUNT -> json instanceof Long ? json : null;
                    case RATIO -> json instanceof Number number ? number.doubleValue() : null;
                    case TEXT -> json instanceof String ? json : null;
                    case SWITCH -> flag(json);
                    case DURATION -> json instanceof String text ? millis(text) : null;
                    case WORDS -> words(json);
                };
        if (value == null) {
            throw new IllegalArgumentException(
                    setting.path() + " is a " + setting.kind() + ", not " + json);
        }
        return value;
    }

    private static Boolean flag(Object json) {
        return switch (String.valueOf(json)) {
            case "true" -> true;
            case "false" -> false;
            default -> null;
        };
    }

    /**
     * A duration as it is stored. Less than a millisecond counts as one, which is all that timers
     * here can do.
     *
     * @throws IllegalArgumentException it is none
     */
    public static long millis(String text) {
        long nanos = GoDuration.parseNanos(text);
        return nanos > 0 ? Math.max(1, nanos / NANOS_PER_MILLI) : 0;
    }

    private static boolean labels(Setting setting) {
        return setting.path().startsWith("label-property.");
    }

    private static String joined(List<?> words) {
        return String.join(",", words.stream().map(String::valueOf).toList());
    }

    private static List<Object> objects(List<?> labels) {
        List<Object> objects = new ArrayList<>();
        for (Object label : labels) {
            String[] parts = label.toString().split("=", 2);
            Map<String, Object> object = new LinkedHashMap<>();
            object.put("key", parts[0]);
            object.put("value", parts.length == 1 ? "" : parts[1]);
            objects.add(object);
        }
        return objects;
    }

    private static List<String> words(Object json) {
        if (json instanceof String text) {
            return text.isEmpty() ? List.of() : List.of(text.split(","));
        }
        if (!(json instanceof List<?> items)) {
            return null;
        }
        List<String> words = new ArrayList<>();
        for (Object item : items) {
            words.add(
                    item instanceof Map<?, ?> label
                            ? label.get("key") + "=" + label.get("value")
                            : String.valueOf(item));
        }
        return words;
    }
}
