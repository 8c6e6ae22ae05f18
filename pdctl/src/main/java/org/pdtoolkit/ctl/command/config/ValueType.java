package org.pdtoolkit.ctl.command.config;

import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.pdtoolkit.api.JsonNumber;
import org.pdtoolkit.ctl.client.Json;
import org.pdtoolkit.schedule.option.Setting;
import org.pdtoolkit.units.ByteSize;
import org.pdtoolkit.units.GoDuration;
import org.pdtoolkit.units.Located;

/**
 * The type of a value in a settings file. Converts every spelling of a value, from the file or from
 * the server, to one canonical {@link Json} value, so that 30m equals 30m0s.
 */
enum ValueType {
    SWITCH("true or false"),
    COUNT("a whole number, 0 or more"),
    INTEGER("a whole number"),
    MIB("a whole number of MiB, such as 54 or 1GiB"),
    NUMBER("a number"),
    DURATION("a duration with a unit (ms, s, m or h), such as 30m"),
    LIST("a list, such as [a, b]"),
    TEXT("a string");

    private static final Pattern DECIMAL = Pattern.compile("[+-]?[\\d_.]{1,40}(e[+-]?\\d{1,2})?");
    private static final Pattern WHOLE = Pattern.compile("-?\\d{1,18}");
    private static final Set<String> YES = Set.of("true", "yes", "on");
    private static final Set<String> NO = Set.of("false", "no", "off");
    private static final long MEBIBYTE = 1 << 20;

    private final String expected;

    ValueType(String expected) {
        this.expected = expected;
    }

    String expected() {
        return expected;
    }

    /** Returns the type of a setting from its current value, so that any version of PD works. */
    static ValueType of(String path, Object current) {
        Setting.Kind kind = Setting.of(path).map(Setting::kind).orElse(null);
        if (current == null || current instanceof List<?> || kind == Setting.Kind.WORDS) {
            return LIST;
        } else if (current instanceof JsonNumber) {
            return SettingValues.isInMib(path) ? MIB : kind == Setting.Kind.COUNT ? COUNT : NUMBER;
        } else if (current.toString().matches("true|false")) {
            return SWITCH;
        }
        return current.toString().matches(SettingValues.DURATION) ? DURATION : TEXT;
    }

    /** Returns the canonical form of a value that the server has sent. */
    static Object canonical(String path, Object current) {
        Object value = of(path, current).parse(current);
        return value == null ? current : value;
    }

    /** Returns a canonical value in the JSON type of the current one, which PD requires. */
    static Object encode(Object value, Object current) {
        if (!(current instanceof String)) {
            return value;
        }
        return value instanceof List<?> list
                ? String.join(",", list.stream().map(String::valueOf).toList())
                : value.toString();
    }

    /** Returns the canonical form of a value, or null if the value does not have this type. */
    Object parse(Object given) {
        if (this != LIST && (given == null || given instanceof Map || given instanceof List)) {
            return null;
        }
        String text = given instanceof Map || given instanceof List ? "" : "" + given;
        String word = text.strip().toLowerCase(Locale.ROOT);
        try {
            return switch (this) {
                case SWITCH -> YES.contains(word) || NO.contains(word) ? YES.contains(word) : null;
                case COUNT -> whole(word, false);
                case INTEGER -> whole(word, true);
                case MIB -> word.matches(".*[a-z]") ? mebibytes(word) : whole(word, false);
                case NUMBER -> number(word);
                case DURATION -> duration(word);
                case LIST -> list(given);
                case TEXT -> text;
            };
        } catch (IllegalArgumentException e) {
            return null;
        }
    }

    private static JsonNumber number(String word) {
        if (!DECIMAL.matcher(word).matches()) {
            return null;
        }
        BigDecimal number = new BigDecimal(word.replace("_", "")).stripTrailingZeros();
        // PD stores a fraction as a double.
        BigDecimal stored = number.scale() > 0 ? BigDecimal.valueOf(number.doubleValue()) : number;
        return new JsonNumber(stored.stripTrailingZeros().toPlainString());
    }

    private static JsonNumber whole(String word, boolean signed) {
        JsonNumber number = number(word);
        return number != null && isWhole(number) && (signed || !number.text().startsWith("-"))
                ? number
                : null;
    }

    /** Returns whether a number is an integer of at most 18 digits. */
    static boolean isWhole(JsonNumber number) {
        return WHOLE.matcher(number.text()).matches();
    }

    private static JsonNumber mebibytes(String word) {
        long bytes = ByteSize.parse(word);
        return bytes % MEBIBYTE == 0 ? new JsonNumber(Long.toString(bytes / MEBIBYTE)) : null;
    }

    /** Returns a duration in Go's syntax, without the zero minutes and seconds at its end. */
    private static String duration(String word) {
        long nanos = GoDuration.parseNanos(word.replace(" ", ""));
        return nanos < 0
                ? null
                : GoDuration.formatNanos(nanos).replace("m0s", "m").replaceFirst("h0m$", "h");
    }

    /** Accepts a list of scalars, or a comma-separated string. */
    private static List<String> list(Object given) {
        if (given == null) {
            return List.of();
        } else if (given instanceof String text) {
            return Stream.of(text.split(",", -1))
                    .map(String::strip)
                    .filter(item -> !item.isEmpty())
                    .toList();
        } else if (!(given instanceof List<?>)) {
            return null;
        }
        List<String> words = new ArrayList<>();
        for (Object item : (List<?>) given) {
            if (!((item instanceof Located value ? value.content() : item)
                    instanceof String word)) {
                return null;
            }
            words.add(word);
        }
        return words;
    }
}
