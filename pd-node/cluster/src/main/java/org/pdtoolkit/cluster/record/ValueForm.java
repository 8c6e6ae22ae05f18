package org.pdtoolkit.cluster.record;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.pdtoolkit.units.GoDuration;
import org.pdtoolkit.wire.JsonTree;

/**
 * The JSON form of a setting. Decodes the values of requests, given as {@link JsonTree} values,
 * with the error messages of Go's decoder.
 */
public enum ValueForm {
    UINT64("uint64"),
    INT64("int64"),
    INT("int"),
    FLOAT64("float64"),
    /** A boolean as a string: {@code "true"} or {@code "false"}. */
    SWITCH("bool"),
    BOOL("bool"),
    STRING("string"),
    /** A duration in Go's format, such as {@code "1h30m"}. */
    DURATION(""),
    /** A comma-separated list in one string. */
    WORDS(""),
    STRINGS("[]string"),
    LABELS("[]config.StoreLabel"),
    STRING_MAP("map[string]string"),
    /** Store limits by store id. */
    LIMITS("map[uint64]config.StoreLimitConfig"),
    SCHEDULERS("config.SchedulerConfigs");

    private final String goType;

    ValueForm(String goType) {
        this.goType = goType;
    }

    /**
     * Decodes a value into the form in which it is stored.
     *
     * @param field the setting's name in error messages
     * @param old the current value; it is kept if {@code json} is null, and a map in {@code json}
     *     is merged into it
     * @throws InvalidSettingException if the value has the wrong type or syntax
     */
    public Object read(Object json, String field, Object old) {
        if (json == null && this != DURATION && this != WORDS) {
            return old;
        }
        return switch (this) {
            case UINT64 -> integer(json, field, 0);
            case INT64 -> integer(json, field, Long.MIN_VALUE);
            case INT -> integer(json, field, Integer.MIN_VALUE);
            case FLOAT64 -> json instanceof Number number ? number : typeMismatch(json, field);
            case SWITCH -> flag(json);
            case BOOL -> json instanceof Boolean ? json : typeMismatch(json, field);
            case STRING -> json instanceof String ? json : typeMismatch(json, field);
            case DURATION -> time(json);
            case WORDS -> text(json);
            case STRINGS, LABELS, SCHEDULERS ->
                    json instanceof List<?> ? list(json) : typeMismatch(json, field);
            case STRING_MAP -> texts(json, field, old);
            case LIMITS -> limits(json, field, old);
        };
    }

    private Object typeMismatch(Object json, String field) {
        throw new InvalidSettingException(
                "json: cannot unmarshal %s into Go struct field %s of type %s"
                        .formatted(kind(json), field, goType),
                true);
    }

    /** Returns the name that Go's decoder uses for the type of a JSON value. */
    public static String kind(Object json) {
        if (json instanceof Number number) {
            return "number " + number;
        }
        if (json instanceof String) {
            return "string";
        }
        if (json instanceof Boolean) {
            return "bool";
        }
        return json instanceof Map<?, ?> ? "object" : "array";
    }

    private Object integer(Object json, String field, long min) {
        Object number = json;
        if (json instanceof BigDecimal decimal
                && Math.abs(decimal.doubleValue()) <= Long.MAX_VALUE
                && decimal.stripTrailingZeros().scale() <= 0) {
            BigInteger exact = decimal.toBigInteger();
            number = exact.bitLength() < Long.SIZE ? (Object) exact.longValue() : exact;
        }
        long max = this == INT ? Integer.MAX_VALUE : Long.MAX_VALUE;
        return number instanceof Long value && value >= min && value <= max
                ? value
                : typeMismatch(json, field);
    }

    private static Object flag(Object json) {
        if (json instanceof String text) {
            if (text.equals("true") || text.equals("false")) {
                return text;
            }
            throw new InvalidSettingException(
                    "json: invalid use of ,string struct tag, trying to unmarshal \""
                            + text
                            + "\" into bool",
                    false);
        }
        throw new InvalidSettingException(
                "json: invalid use of ,string struct tag, trying to unmarshal unquoted value into"
                        + " bool",
                false);
    }

    private static String text(Object json) {
        if (json instanceof String text) {
            return text;
        }
        throw new InvalidSettingException("invalid syntax", false);
    }

    private static Object time(Object json) {
        String text = text(json);
        long nanos;
        try {
            nanos = GoDuration.parseNanos(text);
        } catch (IllegalArgumentException e) {
            throw new InvalidSettingException(e.getMessage(), false);
        }
        if (nanos < 0) {
            // Reject a negative duration. PD accepts one, and then crashes when a timer uses it.
            throw new InvalidSettingException("time: invalid duration \"" + text + "\"", false);
        }
        return GoDuration.formatNanos(nanos);
    }

    private Object list(Object json) {
        if (this == SCHEDULERS) {
            try {
                return SchedulerList.toJson(SchedulerList.ofJson(json));
            } catch (IllegalArgumentException e) {
                throw new InvalidSettingException("json: " + e.getMessage(), true);
            }
        }
        return json;
    }

    /** Merges the entries of a JSON object into the current value of a string-map setting. */
    private Object texts(Object json, String field, Object old) {
        Map<String, Object> texts = new TreeMap<>();
        if (old instanceof Map<?, ?> known) {
            known.forEach((name, text) -> texts.put((String) name, text));
        }
        if (!(json instanceof Map<?, ?> given)) {
            return typeMismatch(json, field);
        }
        given.forEach((name, text) -> texts.put((String) name, text));
        return texts;
    }

    /**
     * Merges the store limits in a JSON object into the current limits. A missing rate is read as
     * 0.
     */
    private Object limits(Object json, String field, Object old) {
        Map<String, Object> limits = new TreeMap<>();
        if (old instanceof Map<?, ?> known) {
            known.forEach((id, limit) -> limits.put((String) id, limit));
        }
        if (!(json instanceof Map<?, ?> stores)) {
            return typeMismatch(json, field);
        }
        stores.forEach((id, limit) -> {
            if ((limit != null && !(limit instanceof Map<?, ?>))
                    || !((String) id).matches("\\d{1,20}")) {
                typeMismatch(limit, field);
                return;
            }
            Map<String, Object> rates = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
            if (limit instanceof Map<?, ?> given) {
                given.forEach((name, rate) -> rates.put((String) name, rate));
            }
            Map<String, Object> kept = new LinkedHashMap<>();
            for (String name : List.of("add-peer", "remove-peer")) {
                Object rate = rates.get(name);
                kept.put(name, FLOAT64.read(rate, field + "." + name, 0L));
            }
            limits.put((String) id, kept);
        });
        return limits;
    }
}
