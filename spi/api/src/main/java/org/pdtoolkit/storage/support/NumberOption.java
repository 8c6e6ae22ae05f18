package org.pdtoolkit.storage.support;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.pdtoolkit.storage.StorageException;
import org.pdtoolkit.storage.StorageOption;

/**
 * A backend option with an integer value.
 *
 * @param meaning a one-sentence description that includes the unit, without the final period
 * @param min smallest allowed value
 * @param max largest allowed value
 */
public record NumberOption(String name, long defaultValue, long min, long max, String meaning) {
    /**
     * Converts this option to the {@link StorageOption} that a provider lists in its {@code
     * options()}.
     */
    public StorageOption declared() {
        return new StorageOption(
                name, Long.toString(defaultValue), meaning + ", " + min + " to " + max + ".");
    }

    /**
     * Parses the options and returns their values in the order of {@code known}.
     *
     * @param texts the configured values by name; a missing option gets its default
     * @throws StorageException.Incompatible if any option is unknown or invalid; the message lists
     *     all problems
     */
    public static long[] read(String backend, List<NumberOption> known, Map<String, String> texts) {
        List<String> problems = new ArrayList<>();
        TreeMap<String, String> left = new TreeMap<>(texts);
        long[] values =
                known.stream().mapToLong(o -> o.value(left.remove(o.name()), problems)).toArray();
        for (String name : left.keySet()) {
            problems.add("unknown option \"" + name + "\"");
        }
        if (!problems.isEmpty()) {
            throw new StorageException.Incompatible(
                    "storage \""
                            + backend
                            + "\": "
                            + String.join("; ", problems)
                            + "; valid options are "
                            + String.join(", ", known.stream().map(NumberOption::name).toList()));
        }
        return values;
    }

    private long value(String text, List<String> problems) {
        if (text == null) {
            return defaultValue;
        }
        try {
            long value = Long.parseLong(text);
            if (value >= min && value <= max) {
                return value;
            }
        } catch (NumberFormatException e) {
            // The check below reports a non-numeric value like an out-of-range one.
        }
        problems.add(name + " = \"" + text + "\": expected a number from " + min + " to " + max);
        return defaultValue;
    }
}
