package org.pdtoolkit.ctl.cli;

import java.util.ArrayList;
import java.util.List;
import org.pdtoolkit.ctl.render.Console;

/** The environment variables that take precedence over the default context and the files. */
public final class EnvironmentOverrides {
    /** Each row is a key, which is also the name of a flag, and its variables by precedence. */
    private static final String[][] VARIABLES = {
        {"pd", "PDCTL_PD", "PD_ADDR"},
        {"cacert", "PDCTL_CACERT", "CA_PATH"},
        {"cert", "PDCTL_CERT", "CERT_PATH"},
        {"key", "PDCTL_KEY", "KEY_PATH"},
        {"user", "PDCTL_USER"},
        {"password-file", "PDCTL_PASSWORD"},
        {"timeout", "PDCTL_TIMEOUT"},
        {"output", "PDCTL_OUTPUT"},
    };

    private EnvironmentOverrides() {}

    /** Returns the value that the environment has for a key, or else {@code otherwise}. */
    static String value(Console console, String key, String otherwise) {
        for (String[] row : VARIABLES) {
            String variable = row[0].equals(key) ? firstSet(console, row) : null;
            if (variable != null) {
                return console.env(variable);
            }
        }
        return otherwise;
    }

    private static String firstSet(Console console, String[] row) {
        for (int i = 1; i < row.length; i++) {
            if (!console.env(row[i]).isEmpty()) {
                return row[i];
            }
        }
        return null;
    }

    /**
     * Prints one line if variables override settings of the default context or the files.
     *
     * @param line the command line, whose flags override the variables in turn; may be null
     */
    public static void report(Console console, ConfigFile config, ParsedCommand line) {
        if (line != null && (line.has("--context") || line.has(GlobalOptions.BUNDLE))) {
            return;
        }
        String context = config.current();
        String saved = config.saved();
        List<String> overrides = new ArrayList<>();
        for (String[] row : VARIABLES) {
            String variable = firstSet(console, row);
            String stored = variable == null ? "" : config.file(context, row[0]);
            boolean byFlag = line != null && line.has("--" + row[0]);
            if (!stored.isEmpty() && !byFlag && !stored.equals(console.env(variable))) {
                overrides.add(variable + " overrides " + row[0]);
            }
        }
        List<String> parts = new ArrayList<>();
        if (!saved.isEmpty() && !saved.equals(context)) {
            parts.add("PDCTL_CONTEXT selects context '" + context + "', not '" + saved + "'");
        }
        if (!overrides.isEmpty()) {
            String owner =
                    context.isEmpty() ? "the configuration file" : "context '" + context + "'";
            parts.add(String.join(" and ", overrides) + " of " + owner);
        }
        if (!parts.isEmpty()) {
            console.note("note: " + String.join("; ", parts));
        }
    }
}
