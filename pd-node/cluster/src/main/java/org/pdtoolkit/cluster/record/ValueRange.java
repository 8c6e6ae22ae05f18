package org.pdtoolkit.cluster.record;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import org.pdtoolkit.schedule.rule.RuleLimits;
import org.pdtoolkit.schedule.scheduler.SchedulerType;
import org.pdtoolkit.units.GoDuration;
import org.pdtoolkit.units.PdRelease;
import org.pdtoolkit.wire.ApiException;
import org.pdtoolkit.wire.ConfigErrors;
import org.pdtoolkit.wire.JsonTree;

/**
 * The allowed values of a setting, as {@link JsonTree} values.
 *
 * @param description completes the sentence "it must be ..."
 * @param test returns whether a value is allowed; takes any object, including one of the wrong type
 * @param nearest maps an invalid stored value to the closest valid one, or to null if there is none
 */
public record ValueRange(
        String description, Predicate<Object> test, UnaryOperator<Object> nearest) {
    private static final int STRING_CHARS_MAX = 4_096;
    private static final int LABELS_MAX = RuleLimits.LABELS_MAX;
    private static final int SHOWN_CHARS_MAX = 100;
    private static final Pattern KEYSPACE_NAME = Pattern.compile("[-A-Za-z0-9_]{1,255}");
    private static final Pattern MODE = Pattern.compile("(?i)majority|dr[-_]auto[-_]sync");
    private static final String LABEL = "letters, digits and the characters - _ . /";

    /** Peers per minute that a store may add or remove. */
    public static final ValueRange STORE_RATE = number("0", "1e12");

    /** The leader weight or region weight of a store. */
    public static final ValueRange STORE_WEIGHT = number("0", "1e12");

    static final ValueRange NON_NEGATIVE = whole(0, Long.MAX_VALUE);
    static final ValueRange ANY_DURATION = duration("0s", "2000000h");
    static final ValueRange BOOLEAN = only("true or false", Boolean.class::isInstance);
    static final ValueRange QUOTED_BOOLEAN = quotedBoolean();
    static final ValueRange SHORT_STRING =
            string("at most " + STRING_CHARS_MAX + " characters", any -> true);
    static final ValueRange REPLICATION_MODE_NAME =
            string("majority or dr-auto-sync", MODE.asMatchPredicate());
    static final ValueRange VERSION =
            string("a version such as 8.5.0", parses(StoreVersion::parse));
    static final ValueRange LABEL_KEY =
            string(
                    "empty or a label key made of " + LABEL,
                    key -> key.isEmpty() || LabelFormat.isKey(key));
    static final ValueRange LABEL_VALUE =
            string("a label value made of " + LABEL, LabelFormat::isValue);
    static final ValueRange LABEL_KEYS =
            string(
                    "at most " + LABELS_MAX + " label keys made of " + LABEL,
                    ValueRange::areLabelKeys);
    static final ValueRange STORE_LABELS =
            list("a list of labels whose key and value are made of " + LABEL, ValueRange::isLabel);
    static final ValueRange KEYSPACE_NAMES =
            list(
                    "a list of names with 1 to 255 letters, digits, - and _",
                    name -> name instanceof String text && KEYSPACE_NAME.matcher(text).matches());
    static final ValueRange SCHEDULER_LIST =
            list("a list of schedulers of the types " + schedulerTypes(), ValueRange::isScheduler);
    static final ValueRange GROUP_ADDRESSES =
            map(
                    "a map from group id to addresses, where both are non-empty and the"
                            + " id has no slash",
                    (id, addresses) -> isMetaServiceGroup(id, addresses) ? addresses : null);
    static final ValueRange STORE_LIMITS =
            map(
                    "a map of add-peer and remove-peer rates by store id, each "
                            + STORE_RATE.description,
                    ValueRange::nearestStoreLimit);

    public boolean contains(Object value) {
        return test.test(value);
    }

    /**
     * Validates a value.
     *
     * @throws ApiException naming the setting, the value and this range
     */
    public void check(String name, Object value) {
        if (!contains(value)) {
            throw new ApiException(ConfigErrors.OUT_OF_RANGE, name, shown(value), description);
        }
    }

    /** Returns the message of the exception that {@link #check} throws for the value. */
    public String violation(String name, Object value) {
        return ConfigErrors.OUT_OF_RANGE.text(name, shown(value), description);
    }

    /** Returns a value as JSON, shortened for a message. */
    public static String shown(Object value) {
        String text = value instanceof Number ? value.toString() : JsonTree.encode(value).toUtf8();
        return text.length() > SHOWN_CHARS_MAX ? text.substring(0, SHOWN_CHARS_MAX) + "..." : text;
    }

    /** Returns the range of integers between two inclusive bounds. */
    public static ValueRange whole(long min, long max) {
        return new ValueRange(
                "a whole number from " + min + " to " + max,
                value -> value instanceof Long number && number >= min && number <= max,
                value ->
                        value instanceof Number number
                                ? (Object) Math.max(min, Math.min(max, (long) number.doubleValue()))
                                : null);
    }

    /** Returns the range of numbers between two inclusive bounds, given as decimal strings. */
    public static ValueRange number(String from, String to) {
        double min = Double.parseDouble(from);
        double max = Double.parseDouble(to);
        return new ValueRange(
                "a number from " + from + " to " + to,
                value ->
                        value instanceof Number number
                                && number.doubleValue() >= min
                                && number.doubleValue() <= max,
                value ->
                        value instanceof Number number
                                ? (Object) Math.max(min, Math.min(max, number.doubleValue()))
                                : null);
    }

    static ValueRange duration(String from, String to) {
        long min = GoDuration.parseNanos(from);
        long max = GoDuration.parseNanos(to);
        Predicate<Object> readable = string("", parses(GoDuration::parseNanos)).test;
        return new ValueRange(
                "a duration from " + from + " to " + to,
                value -> readable.test(value) && nanos(value) >= min && nanos(value) <= max,
                value ->
                        readable.test(value)
                                ? GoDuration.formatNanos(Math.max(min, Math.min(max, nanos(value))))
                                : null);
    }

    private static long nanos(Object duration) {
        return GoDuration.parseNanos((String) duration);
    }

    static ValueRange words(List<String> words) {
        return new ValueRange(
                "one of " + String.join(", ", words),
                value -> value != null && words.contains(value),
                value -> words.get(0));
    }

    private static ValueRange quotedBoolean() {
        return new ValueRange(
                "\"true\" or \"false\"",
                value -> "true".equals(value) || "false".equals(value),
                value -> value instanceof Boolean ? value.toString() : null);
    }

    private static ValueRange only(String description, Predicate<Object> test) {
        return new ValueRange(description, test, value -> null);
    }

    private static ValueRange string(String description, Predicate<String> test) {
        return only(description, value -> isShort(value) && test.test((String) value));
    }

    private static boolean isShort(Object value) {
        return value instanceof String text && text.length() <= STRING_CHARS_MAX;
    }

    private static Predicate<String> parses(Function<String, ?> parser) {
        return text -> {
            try {
                return parser.apply(text) != null;
            } catch (IllegalArgumentException e) {
                return false;
            }
        };
    }

    /**
     * Returns a range that allows lists whose items all pass {@code item}. Invalid items of a
     * stored list are skipped when it is read.
     */
    private static ValueRange list(String description, Predicate<Object> item) {
        return new ValueRange(
                description,
                value -> value instanceof List<?> items && items.stream().allMatch(item),
                value ->
                        value instanceof List<?> items
                                ? new ArrayList<>(items.stream().filter(item).toList())
                                : null);
    }

    /**
     * Returns a range that allows JSON objects whose entries are all valid.
     *
     * @param nearest maps an entry's key and value to the closest valid value, or to null if there
     *     is none; a valid value is returned unchanged
     */
    private static ValueRange map(String description, BiFunction<String, Object, Object> nearest) {
        UnaryOperator<Object> repair =
                value -> {
                    if (!(value instanceof Map<?, ?> all)) {
                        return null;
                    }
                    Map<String, Object> kept = new LinkedHashMap<>();
                    all.forEach((key, item) ->
                            kept.compute((String) key, (id, none) -> nearest.apply(id, item)));
                    return kept;
                };
        return new ValueRange(
                description, value -> value != null && value.equals(repair.apply(value)), repair);
    }

    private static boolean areLabelKeys(String joined) {
        String[] keys = joined.split(",", -1);
        return joined.isEmpty()
                || (keys.length <= LABELS_MAX && Arrays.stream(keys).allMatch(LabelFormat::isKey));
    }

    private static boolean isLabel(Object item) {
        return item instanceof Map<?, ?> label
                && label.size() == 2
                && isShort(label.get("key"))
                && isShort(label.get("value"))
                && LabelFormat.isKey((String) label.get("key"))
                && LabelFormat.isValue((String) label.get("value"));
    }

    private static String schedulerTypes() {
        return String.join(
                ", ", Arrays.stream(SchedulerType.values()).map(SchedulerType::listed).toList());
    }

    private static boolean isScheduler(Object item) {
        return item instanceof Map<?, ?> fields
                && fields.get("type") instanceof String type
                && (SchedulerType.ofListed(type).isPresent()
                        || type.equals(PdRelease.SPLIT_BUCKET));
    }

    private static boolean isMetaServiceGroup(String id, Object addresses) {
        return isShort(id)
                && !id.isBlank()
                && !id.contains("/")
                && isShort(addresses)
                && !((String) addresses).isBlank();
    }

    /**
     * Returns a store limit with its add-peer and remove-peer rates clamped to the allowed range,
     * or null if the limit cannot be parsed.
     */
    static Map<String, Object> nearestStoreLimit(String id, Object limit) {
        if (!isStoreId(id) || !(limit instanceof Map<?, ?> rates)) {
            return null;
        }
        Map<String, Object> nearest = new LinkedHashMap<>();
        for (String name : List.of("add-peer", "remove-peer")) {
            Object rate = rates.get(name);
            nearest.put(name, STORE_RATE.contains(rate) ? rate : STORE_RATE.nearest.apply(rate));
        }
        return nearest.containsValue(null) ? null : nearest;
    }

    private static boolean isStoreId(String id) {
        try {
            return Long.toUnsignedString(Long.parseUnsignedLong(id)).equals(id);
        } catch (NumberFormatException e) {
            return false;
        }
    }
}
