package org.pdtoolkit.config;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.commons.configuration2.BaseConfiguration;

/**
 * The raw option values from one source: the flags, the environment, the file or the defaults.
 *
 * <p>Each option is stored as a {@link Value} under its canonical name, even if it was set through
 * an alias. The value records its own origin, because {@code CompositeConfiguration.getSource}
 * throws if several layers define a key. Unimplemented etcd flags are stored as strings under the
 * prefix {@link #UNIMPLEMENTED}.
 */
final class ConfigLayer extends BaseConfiguration {
    /** The key prefix of etcd flags that pd-node does not implement. */
    static final String UNIMPLEMENTED = "unimplemented";

    private final List<String> problems = new ArrayList<>();

    /**
     * The raw value of an option.
     *
     * @param text the string to parse; empty if the option is unset and has no fixed default
     * @param origin the flag, variable or file key that supplied the value, for error messages
     * @param isDefault whether {@code text} is the option's default
     */
    record Value(String text, String origin, boolean isDefault) {}

    /** Returns the lowest layer, which has a value for every option. */
    static ConfigLayer defaults() {
        ConfigLayer layer = new ConfigLayer();
        ConfigSchema.options().forEach(option -> layer.add(option, "", "default of " + option));
        return layer;
    }

    /**
     * Sets an option, or records a problem if another alias has set it to a different value.
     *
     * @param text the value. As in pd-server's files, a blank value selects the default. A
     *     non-blank value under another alias in this layer overrides a blank one.
     */
    void add(ConfigKey<?> option, String text, String origin) {
        Value before = (Value) getProperty(option.name());
        String value = text.strip();
        boolean blank = value.isEmpty();
        if (before == null || before.isDefault()) {
            setProperty(
                    option.name(), new Value(blank ? option.defaultText() : value, origin, blank));
        } else if (!blank && differ(option, before.text(), value)) {
            problems.add(
                    String.format(
                            "%s and %s set the same option to different values%s",
                            before.origin(),
                            origin,
                            option.secret()
                                    ? ""
                                    : ": \"" + before.text() + "\", \"" + value + "\""));
        }
    }

    /** Returns the option's value, if this layer sets it. */
    Optional<Value> find(ConfigKey<?> option) {
        return Optional.ofNullable((Value) getProperty(option.name()));
    }

    /** Returns whether two strings mean different values of an option. */
    static boolean differ(ConfigKey<?> option, String first, String second) {
        return !parsed(option, first).equals(parsed(option, second));
    }

    /** Records an unimplemented etcd flag, unless this layer already has it. */
    void addUnimplemented(String flag, String text) {
        String key = UNIMPLEMENTED + "." + flag;
        if (!containsKey(key)) {
            setProperty(key, text);
        }
    }

    /** Returns one message for each pair of conflicting aliases. */
    List<String> problems() {
        return problems;
    }

    /**
     * Returns the parsed value, or the raw string if parsing fails. {@link ConfigLoader} reports
     * the parse error later.
     */
    private static Object parsed(ConfigKey<?> option, String text) {
        try {
            return option.parse(text);
        } catch (ConfigValueException e) {
            return text;
        }
    }
}
