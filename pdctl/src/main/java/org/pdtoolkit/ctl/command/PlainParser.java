package org.pdtoolkit.ctl.command;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.pdtoolkit.ctl.cli.CommandNode;
import org.pdtoolkit.ctl.cli.GlobalOptions;
import org.pdtoolkit.ctl.cli.ParsedCommand;

/**
 * A fast parser for common, unambiguous command lines. All other lines go to {@link FullParser},
 * which handles the full syntax and reports errors. This class exists because loading the full
 * parser takes longer than a request to PD.
 */
final class PlainParser {
    private final List<String> path = new ArrayList<>();
    private final Map<String, List<String>> flags = new LinkedHashMap<>();
    private final List<String> arguments = new ArrayList<>();
    private CommandNode node = CommandTree.ROOT;

    private PlainParser() {}

    /** Parses a command line, or returns {@code null} if it needs the full parser. */
    static ParsedCommand parse(String[] words) {
        return new PlainParser().line(words);
    }

    private ParsedCommand line(String[] words) {
        for (int i = 0; i < words.length; i++) {
            String word = words[i];
            if (word.startsWith("-")) {
                int equals = word.startsWith("--") ? word.indexOf('=') : -1;
                CommandNode.Flag flag =
                        CommandTree.flag(node, equals < 0 ? word : word.substring(0, equals));
                if (flag == null || flag.name().equals(GlobalOptions.HELP)) {
                    return null;
                }
                String value = "";
                if (equals >= 0) {
                    value = word.substring(equals + 1);
                } else if (flag.label() != null && ++i < words.length) {
                    value = words[i];
                }
                if (flag.label() == null ? equals >= 0 : value.isEmpty() || value.startsWith("-")) {
                    return null;
                }
                flags.computeIfAbsent(flag.name(), name -> new ArrayList<>()).add(value);
            } else if (!take(word)) {
                return null;
            }
        }
        boolean group = node.action() == null && node != CommandTree.ROOT;
        boolean version = flags.containsKey(CommandTree.VERSION);
        return group || version || !fits()
                ? null
                : new ParsedCommand(path, node.action(), flags, arguments);
    }

    private boolean take(String word) {
        CommandNode child = CommandTree.child(node, word);
        if (child != null) {
            node = child;
            path.add(word);
            return arguments.isEmpty() && !child.endsFlagsAtFirstWord();
        }
        return !word.isEmpty() && arguments.add(word);
    }

    private boolean fits() {
        int least = 0;
        long most = 0;
        for (CommandNode.Argument argument : node.arguments()) {
            least += argument.minCount();
            most += argument.maxCount();
        }
        return least <= arguments.size() && arguments.size() <= most;
    }
}
