package org.pdtoolkit.ctl.command.config;

import static org.pdtoolkit.schedule.option.Setting.named;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.pdtoolkit.api.JsonNumber;
import org.pdtoolkit.ctl.cli.ClosestMatch;
import org.pdtoolkit.ctl.cli.Values;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.ExitCode;
import org.pdtoolkit.ctl.client.Json;
import org.pdtoolkit.ctl.client.Reason;
import org.pdtoolkit.schedule.option.Setting.Unit;

/**
 * Converts the values of {@code config set}, and says what a rejected value must look like. The
 * type of a setting is taken from its current value, so this works with every version of PD.
 */
final class SettingValues {
    static final String DURATION = "(\\d+(\\.\\d+)?(ns|µs|us|ms|s|m|h))+";

    private SettingValues() {}

    /** A setting and its current value. */
    record Setting(String path, Object value) {}

    /** Returns the name of a setting without its section. */
    static String name(String key) {
        return key.substring(key.lastIndexOf('.') + 1).toLowerCase(Locale.ROOT);
    }

    static boolean isInMib(String key) {
        return named(name(key)).filter(setting -> setting.unit() == Unit.MIB).isPresent();
    }

    static boolean hasChoices(String key) {
        return !choices(key).isEmpty();
    }

    /** Returns the completion candidates for a setting: its choices, or else its default. */
    static List<String> examples(String key) {
        return named(name(key))
                .map(setting ->
                        switch (setting.kind()) {
                            case SWITCH -> List.of("true", "false");
                            case COUNT, RATIO -> List.of(setting.defaultValue().toString());
                            case DURATION -> List.of("30s", "10m", "1h");
                            case TEXT, WORDS -> setting.choices();
                        })
                .orElse(List.of());
    }

    private static List<String> choices(String key) {
        return named(name(key)).map(setting -> setting.choices()).orElse(List.of());
    }

    /**
     * Returns the JSON value to send.
     *
     * @throws CtlException if the setting has a fixed set of values and this is not one of them
     */
    static Object parse(String key, String text) {
        String name = name(key);
        String word = text.strip().toLowerCase(Locale.ROOT);
        List<String> choices = choices(key);
        if (!choices.isEmpty() && !word.isEmpty() && !choices.contains(word)) {
            String meant = ClosestMatch.to(word, choices);
            throw CtlException.failed(
                    "invalid value '"
                            + text
                            + "' for "
                            + key
                            + ": expected "
                            + String.join(" or ", choices),
                    "for example: pdctl config set "
                            + name
                            + " "
                            + (meant.isEmpty() ? choices.get(0) : meant));
        }
        if (!choices.isEmpty() || word.equals("true") || word.equals("false")) {
            return word;
        }
        return name.equals("location-labels")
                ? text.strip().replaceAll("\\s*,\\s*", ",")
                : Values.numberOrText(text);
    }

    /** Returns whether PD rejected a request because a value has the wrong type or syntax. */
    static boolean isUndecodable(CtlException e) {
        return e.exit() == ExitCode.FAILED && e.is(Reason.UNDECODABLE);
    }

    /** Returns all settings of a configuration, by dotted path and in PD's order. */
    static List<Setting> flatten(String prefix, Object config) {
        List<Setting> settings = new ArrayList<>();
        if (config instanceof Map<?, ?> section) {
            section.forEach((name, value) -> {
                settings.add(new Setting(prefix + name, value));
                settings.addAll(flatten(prefix + name + ".", value));
            });
        }
        return settings;
    }

    /** Returns the sections of settings that are given by dotted path, sorted by name. */
    static Map<String, Object> nest(Map<String, Object> settings) {
        Map<String, Object> tree = new TreeMap<>();
        Map<String, Map<String, Object>> sections = new TreeMap<>();
        settings.forEach((path, value) -> {
            String[] parts = path.split("\\.", 2);
            if (parts.length == 1) {
                tree.put(path, value);
            } else {
                sections.computeIfAbsent(parts[0], name -> new TreeMap<>()).put(parts[1], value);
            }
        });
        sections.forEach((name, section) -> tree.put(name, nest(section)));
        return tree;
    }

    /** Returns the setting that PD selects for a key, which may omit the section. */
    static Optional<Setting> find(List<Setting> settings, String key) {
        return settings.stream()
                .filter(one ->
                        key.contains(".")
                                ? one.path().equalsIgnoreCase(key)
                                : name(one.path()).equals(key))
                .findFirst();
    }

    /** Returns the name of the setting that is closest to an unknown key, or an empty string. */
    static String closest(List<Setting> settings, String key) {
        return ClosestMatch.to(name(key), settings.stream().map(one -> name(one.path())).toList());
    }

    /** Returns the error for a value that PD could not decode. */
    static CtlException wrongType(Setting setting, String text, CtlException cause) {
        Object now = setting.value();
        String expected;
        if (now instanceof Boolean || "true".equals(now) || "false".equals(now)) {
            expected = "true or false";
        } else if (now instanceof JsonNumber) {
            boolean whole = cause.is(Reason.WHOLE_NUMBER_EXPECTED);
            expected =
                    isInMib(setting.path())
                            ? "a whole number of MiB, without a unit"
                            : whole && text.startsWith("-")
                                    ? "a whole number, 0 or more"
                                    : whole ? "a whole number" : "a number";
        } else if (now instanceof String old) {
            expected =
                    old.matches(DURATION)
                            ? "a duration with a unit (ms, s, m or h), such as 30m"
                            : "a string that is not a number";
        } else {
            expected = "a JSON list or object, which only the HTTP API can set";
        }
        return new CtlException(
                cause.exit(),
                "invalid value '" + text + "' for " + setting.path() + ": expected " + expected,
                "the current value is "
                        + (now instanceof String old && !old.isEmpty() ? old : Json.compact(now)),
                cause);
    }
}
