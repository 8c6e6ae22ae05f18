package org.pdtoolkit.ctl.command;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.pdtoolkit.ctl.cli.CommandNode;
import org.pdtoolkit.ctl.cli.Values;

/** Rewrites the forms that pd-ctl's parser accepts, and picocli does not, into plain ones. */
final class PdCtlSyntax {
    private static final List<String> DETACH = List.of("-d", "--detach");

    private PdCtlSyntax() {}

    /**
     * Returns the equivalent command line. Resolves {@code --flag=true} and {@code --flag=false},
     * moves a subcommand's {@code --flag=VALUE} behind the subcommand, and drops {@code --detach},
     * with which older versions of pd-ctl ran a single command.
     */
    static String[] normalized(String[] typed) {
        int first = CommandTree.firstWord(typed);
        String[] words =
                IntStream.range(0, typed.length)
                        .filter(i -> (first >= 0 && i > first) || !DETACH.contains(typed[i]))
                        .mapToObj(i -> typed[i])
                        .toArray(String[]::new);
        int command = CommandTree.firstWord(words);
        CommandNode leaf = command < 0 ? null : CommandTree.topLevel(words[command]);
        if (leaf == null) {
            return words;
        }
        int last = command;
        for (int i = command + 1; i < words.length; i++) {
            CommandNode.Flag flag = flag(leaf, words[i]);
            if (leaf.children().containsKey(words[i])) {
                leaf = leaf.children().get(words[i]);
                last = i;
            } else if (flag != null && flag.label() != null) {
                i++;
            } else if (!words[i].startsWith("-") || words[i].equals("--")) {
                break;
            }
        }
        return leaf.endsFlagsAtFirstWord() ? words : rewritten(words, leaf, last);
    }

    /** Rewrites the flags; {@code last} is the index of the name of {@code leaf}. */
    private static String[] rewritten(String[] words, CommandNode leaf, int last) {
        List<String> plain = new ArrayList<>();
        List<String> moved = new ArrayList<>();
        int i = 0;
        for (; i < words.length && !words[i].equals("--"); i++) {
            String word = words[i];
            String[] parts = word.split("=", 2);
            CommandNode.Flag flag = flag(leaf, parts[0]);
            List<String> into =
                    i < last && parts.length == 2 && leaf.flag(parts[0]) != null ? moved : plain;
            if (flag == null) {
                if (!DETACH.contains(word)) {
                    plain.add(word);
                }
            } else if (flag.label() == null && parts.length == 2) {
                if (Values.parseBoolean(parts[1], parts[0] + "=false")) {
                    into.add(parts[0]);
                }
            } else {
                into.add(word);
                if (flag.label() != null && parts.length == 1 && i + 1 < words.length) {
                    into.add(words[++i]);
                }
            }
            if (i >= last) {
                plain.addAll(moved);
                moved.clear();
            }
        }
        plain.addAll(Arrays.asList(words).subList(i, words.length));
        return plain.toArray(new String[0]);
    }

    private static CommandNode.Flag flag(CommandNode node, String name) {
        CommandNode.Flag own = node.flag(name);
        return own == null ? CommandTree.ROOT.flag(name) : own;
    }
}
