package org.pdtoolkit.ctl.command;

import java.util.ArrayList;
import java.util.List;
import org.pdtoolkit.ctl.cli.GlobalOptions;
import org.pdtoolkit.ctl.cli.Node;
import picocli.CommandLine.Model.CommandSpec;

/**
 * The root command and the top-level commands. To keep startup fast, a top-level command is only
 * built on demand.
 */
public final class CommandTree {
    /** The names of the top-level commands, in help order. */
    static final List<String> NOUNS = nouns();

    /** The flag that prints version information. */
    static final String VERSION = "--version";

    /** The root command with the global flags, without subcommands. */
    static final Node ROOT = root();

    private CommandTree() {}

    /** Builds the whole tree, for help, completion and the man pages. */
    public static CommandSpec all() {
        CommandSpec root = Model.of(ROOT);
        for (String noun : NOUNS) {
            root.addSubcommand(noun, Model.of(noun(noun)));
        }
        return root;
    }

    /**
     * Builds the root with only the top-level command that the words name, or the whole tree if
     * they name none.
     */
    static CommandSpec forWords(String[] words) {
        int index = firstWord(words);
        String first = index < 0 ? "help" : words[index];
        if (first.equals("help") || !NOUNS.contains(first)) {
            return all();
        }
        CommandSpec root = Model.of(ROOT);
        root.addSubcommand(first, Model.of(noun(first)));
        return root;
    }

    /** Returns the index of the command name after any leading flags, or -1 if there is none. */
    static int firstWord(String[] words) {
        for (int i = 0; i < words.length; i++) {
            String word = words[i];
            if (!word.startsWith("-")) {
                return i;
            }
            Node.Flag flag = ROOT.flag(word);
            if (flag != null && flag.label() != null) {
                i++;
            }
        }
        return -1;
    }

    private static Node root() {
        Node root = Node.group("pdctl", "Manages a PD cluster.");
        GlobalOptions.addTo(root);
        return root.option(
                        "-f",
                        "--file",
                        "FILE",
                        "run the commands in a file, stopping at the first error")
                .flag("--continue-on-error", "continue a script after a command fails")
                .flag("-i", "--interact", "start the interactive shell (the default on a terminal)")
                .flag("-V", VERSION, "show version information");
    }

    private static List<String> nouns() {
        List<String> nouns = new ArrayList<>(PdCtlNouns.NAMES);
        nouns.addAll(OwnNouns.NAMES);
        return List.copyOf(nouns);
    }

    /**
     * Builds the top-level command with the given name, or returns {@code null} if there is none.
     */
    static Node noun(String name) {
        if (PdCtlNouns.NAMES.contains(name)) {
            return PdCtlNouns.of(name);
        }
        return OwnNouns.NAMES.contains(name) ? OwnNouns.of(name) : null;
    }
}
