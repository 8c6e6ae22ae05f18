package org.pdtoolkit.ctl.command;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.pdtoolkit.ctl.cli.Words;

/** Expands user-defined aliases. An alias never overrides a built-in command. */
final class Aliases {
    private Aliases() {}

    /** Replaces an alias in the command position with its expansion. Expansion is not recursive. */
    static String[] expanded(String[] words, Map<String, String> aliases) {
        int first = CommandTree.firstWord(words);
        if (first < 0 || CommandTree.NOUNS.contains(words[first])) {
            return words;
        }
        String line = aliases.getOrDefault(words[first], Habits.WORDS.get(words[first]));
        if (line == null) {
            return words;
        }
        List<String> all = new ArrayList<>(Arrays.asList(words));
        all.remove(first);
        all.addAll(first, Arrays.asList(Words.split(line)));
        return all.toArray(new String[0]);
    }
}
