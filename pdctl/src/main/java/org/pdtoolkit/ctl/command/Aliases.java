package org.pdtoolkit.ctl.command;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.pdtoolkit.ctl.cli.ShellWords;

/** Expands user-defined aliases. An alias never overrides a built-in command. */
final class Aliases {
    private Aliases() {}

    /** Drops a leading "pdctl", so that hints and the manual can be pasted. */
    static String[] withoutProgram(String[] words, Map<String, String> aliases) {
        return words.length > 0 && words[0].equals("pdctl") && !aliases.containsKey("pdctl")
                ? Arrays.copyOfRange(words, 1, words.length)
                : words;
    }

    /** Replaces an alias in the command position with its expansion. Expansion is not recursive. */
    static String[] expanded(String[] words, Map<String, String> aliases) {
        int first = CommandTree.firstWord(words);
        if (first < 0
                || (CommandTree.TOP_LEVEL_NAMES.contains(words[first])
                        && !SessionCommands.NAMES.contains(words[first]))) {
            return words;
        }
        String line =
                aliases.getOrDefault(words[first], ShellSyntaxHints.ALIASES.get(words[first]));
        if (line == null) {
            return words;
        }
        List<String> all = new ArrayList<>(Arrays.asList(words));
        all.remove(first);
        all.addAll(first, Arrays.asList(ShellWords.split(line)));
        return all.toArray(new String[0]);
    }
}
