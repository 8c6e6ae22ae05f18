package org.pdtoolkit.ctl.command;

import java.util.Map;

/** Aliases and hints for commands and syntax that users know from other shells. */
final class ShellSyntaxHints {
    /** Built-in aliases. */
    static final Map<String, String> ALIASES = Map.of("quit", "exit", "q", "exit", "?", "help");

    private static final String NO_PIPES =
            "only the interactive shell has pipes and redirection; use --jq, or run 'pdctl"
                    + " COMMAND' in your system shell";
    private static final String ONE_A_LINE =
            "enter one command per line; pasted lines run in order";

    private static final Map<String, String> HINTS =
            Map.of(
                    "clear", "Ctrl-L clears the screen",
                    "|", NO_PIPES,
                    ">", NO_PIPES,
                    ">>", NO_PIPES,
                    ";", ONE_A_LINE,
                    "&&", ONE_A_LINE);

    private ShellSyntaxHints() {}

    /** Returns a hint if the line uses unsupported shell syntax, otherwise {@code null}. */
    static String hint(String[] words) {
        for (String word : words) {
            String cut = word.length() > 1 && word.endsWith(";") ? ";" : word;
            if (HINTS.containsKey(cut)) {
                return HINTS.get(cut);
            }
        }
        return null;
    }
}
