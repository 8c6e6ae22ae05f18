package org.pdtoolkit.ctl.command;

import java.util.ArrayList;
import java.util.List;
import org.pdtoolkit.ctl.cli.GlobalOptions;
import org.pdtoolkit.ctl.cli.Node;
import picocli.CommandLine.Model.CommandSpec;

/** The root and its nouns. A noun is built only when it is asked for. */
public final class CommandTree {
    /** The first words, in the order of the help page. */
    static final List<String> NOUNS = nouns();

    /** Shows version and build. */
    static final String VERSION = "--version";

    /** The flags that stand before any command; the nouns below it are not built. */
    static final Node ROOT = root();

    private CommandTree() {}

    /** The whole tree, for help, completion and the manual. */
    public static CommandSpec all() {
        CommandSpec root = Model.of(ROOT);
        for (String noun : NOUNS) {
            root.addSubcommand(noun, Model.of(noun(noun)));
        }
        return root;
    }

    /** The root with the only noun that the words can mean; the whole tree if they name none. */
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

    /** Where the command begins, behind the flags; below 0 when there is none. */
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
        Node root = Node.group("pdctl", "Operates a PD cluster.");
        GlobalOptions.addTo(root);
        return root.option(
                        "-f", "--file", "FILE", "run the lines of a file, stop at the first error")
                .flag(
                        "--continue-on-error",
                        "with lines from a file or a pipe: go on after an error")
                .flag("-i", "--interact", "start the shell, as no command on a terminal does")
                .flag("-V", VERSION, "show version and build");
    }

    private static List<String> nouns() {
        List<String> nouns = new ArrayList<>(PdCtlNouns.NAMES);
        nouns.addAll(OwnNouns.NAMES);
        return List.copyOf(nouns);
    }

    /** {@code null} when there is no such word. */
    static Node noun(String name) {
        if (PdCtlNouns.NAMES.contains(name)) {
            return PdCtlNouns.of(name);
        }
        return OwnNouns.NAMES.contains(name) ? OwnNouns.of(name) : null;
    }
}
