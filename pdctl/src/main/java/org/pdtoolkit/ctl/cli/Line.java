package org.pdtoolkit.ctl.cli;

import java.util.List;
import java.util.Map;

/**
 * What the user typed, sorted.
 *
 * @param path the words of the command
 * @param action what to do; {@code null} when there are only flags
 * @param flags the values of each flag by its long name, in the order of the line
 * @param arguments the words that are neither
 */
public record Line(
        List<String> path, Action action, Map<String, List<String>> flags, List<String> arguments) {

    public boolean has(String flag) {
        return flags.containsKey(flag);
    }

    /** The value given last; {@code null} when absent. */
    public String last(String flag) {
        List<String> values = flags.get(flag);
        return values == null ? null : values.get(values.size() - 1);
    }
}
