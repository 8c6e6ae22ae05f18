package org.pdtoolkit.schedule.option;

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * A value for every {@link Setting}.
 *
 * <p>Immutable and thread-safe.
 */
public final class Settings {
    public static final Settings DEFAULTS =
            new Settings(
                    Arrays.stream(Setting.values()).map(Setting::defaultValue).toArray(), Map.of());

    private final Object[] values;

    /** The expiry of each temporary value, in Unix milliseconds. */
    private final Map<Setting, Long> expiries;

    private Settings(Object[] values, Map<Setting, Long> expiries) {
        this.values = values;
        this.expiries = expiries;
    }

    /**
     * Returns a copy with one setting changed.
     *
     * @throws IllegalArgumentException if the value's type does not match the setting's kind
     */
    public Settings with(Setting setting, Object value) {
        boolean fits =
                switch (setting.kind()) {
                    case COUNT, DURATION -> value instanceof Long;
                    case RATIO -> value instanceof Double;
                    case SWITCH -> value instanceof Boolean;
                    case TEXT -> value instanceof String;
                    case WORDS -> value instanceof List<?>;
                };
        if (!fits) {
            throw new IllegalArgumentException(
                    setting.path()
                            + " expects a value of kind "
                            + setting.kind()
                            + ", but got "
                            + value);
        }
        Object[] changed = values.clone();
        changed[setting.ordinal()] = value instanceof List<?> list ? List.copyOf(list) : value;
        return new Settings(changed, expiries);
    }

    /** Like {@link #with}, and records when the value expires. The caller must end it then. */
    public Settings withTemporary(Setting setting, Object value, long untilUnixMillis) {
        Map<Setting, Long> changed = new TreeMap<>(expiries);
        changed.put(setting, untilUnixMillis);
        return new Settings(with(setting, value).values, changed);
    }

    /** Returns the Unix time in milliseconds at which a temporary value expires, or else 0. */
    public long temporaryUntil(Setting setting) {
        return expiries.getOrDefault(setting, 0L);
    }

    public Object get(Setting setting) {
        return values[setting.ordinal()];
    }

    public long count(Setting setting) {
        return (Long) get(setting);
    }

    public long millis(Setting setting) {
        return (Long) get(setting);
    }

    public double ratio(Setting setting) {
        return (Double) get(setting);
    }

    public boolean enabled(Setting setting) {
        return (Boolean) get(setting);
    }

    public String text(Setting setting) {
        return (String) get(setting);
    }

    public List<String> strings(Setting setting) {
        return ((List<?>) get(setting)).stream().map(String.class::cast).toList();
    }
}
