package org.pdtoolkit.ctl.cli;

import java.util.List;
import java.util.Map;

/**
 * A parsed command line.
 *
 * @param path the command and subcommand names
 * @param action the command to run; {@code null} if the line has only flags
 * @param flags the values of each flag by long name, in command-line order
 * @param arguments the positional arguments
 */
public record ParsedCommand(
        List<String> path, Action action, Map<String, List<String>> flags, List<String> arguments) {

    public boolean has(String flag) {
        return flags.containsKey(flag);
    }

    /** Returns the last value given for the flag, or {@code null} if the flag is absent. */
    public String last(String flag) {
        List<String> values = flags.get(flag);
        return values == null ? null : values.getLast();
    }
}
