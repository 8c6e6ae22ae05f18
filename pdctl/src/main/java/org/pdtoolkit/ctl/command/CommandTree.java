package org.pdtoolkit.ctl.command;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.pdtoolkit.ctl.cli.CommandNode;
import org.pdtoolkit.ctl.cli.GlobalOptions;
import picocli.CommandLine.Model.CommandSpec;

/**
 * The root command and the top-level commands. To keep startup fast, a top-level command is only
 * built on demand.
 */
public final class CommandTree {
    /** The names of the top-level commands, in help order. */
    static final List<String> TOP_LEVEL_NAMES = topLevelNames();

    /** The flag that prints version information. */
    static final String VERSION = "--version";

    /** The root command with the global flags, without subcommands. */
    static final CommandNode ROOT = root();

    private CommandTree() {}

    /** Builds the whole tree, for help, the completion scripts and the man pages. */
    public static CommandSpec all() {
        CommandSpec root = PicocliModel.of(ROOT);
        for (String noun : TOP_LEVEL_NAMES) {
            root.addSubcommand(noun, PicocliModel.of(topLevel(noun)));
        }
        return root;
    }

    /** Returns every command and group by its path, such as {@code store check}, in help order. */
    public static Map<String, CommandNode> byPath() {
        return byPath(TOP_LEVEL_NAMES);
    }

    /** Like {@link #byPath()}, but builds only the given top-level commands. */
    static Map<String, CommandNode> byPath(List<String> names) {
        Map<String, CommandNode> commands = new LinkedHashMap<>();
        names.forEach(name -> addSubtree(name, topLevel(name), commands));
        return commands;
    }

    private static void addSubtree(
            String path, CommandNode node, Map<String, CommandNode> commands) {
        commands.put(path, node);
        node.children().forEach((name, child) -> addSubtree(path + " " + name, child, commands));
    }

    /**
     * Builds a command tree that contains only the top-level command named on the command line.
     * Builds the whole tree if no such command is named.
     */
    static CommandSpec forWords(String[] words) {
        int index = firstWord(words);
        String first = index < 0 ? "help" : words[index];
        if (first.equals("help") || !TOP_LEVEL_NAMES.contains(first)) {
            return all();
        }
        CommandSpec root = PicocliModel.of(ROOT);
        root.addSubcommand(first, PicocliModel.of(topLevel(first)));
        return root;
    }

    /** Returns the index of the command name after any leading flags, or -1 if there is none. */
    static int firstWord(String[] words) {
        for (int i = 0; i < words.length; i++) {
            String word = words[i];
            if (!word.startsWith("-")) {
                return i;
            }
            CommandNode.Flag flag = ROOT.flag(word);
            if (flag != null && flag.label() != null) {
                i++;
            }
        }
        return -1;
    }

    /** Returns a subcommand, or {@code null}. Builds it if the parent is the root. */
    static CommandNode child(CommandNode parent, String name) {
        return parent == ROOT ? topLevel(name) : parent.children().get(name);
    }

    /** Returns a command's own or inherited flag, or {@code null}. */
    static CommandNode.Flag flag(CommandNode command, String name) {
        CommandNode.Flag own = command.flag(name);
        CommandNode.Flag global = ROOT.flag(name);
        return own == null && global != null && global.inherited() ? global : own;
    }

    private static CommandNode root() {
        CommandNode root = CommandNode.group("pdctl", "Manages a PD cluster.");
        GlobalOptions.addTo(root);
        return root.option(
                        "-f",
                        "--file",
                        "FILE",
                        "run the commands in a file, stopping at the first error")
                .flag("--continue-on-error", "continue a script after a command fails")
                .flag("-y", GlobalOptions.YES, "skip the confirmation of destructive commands")
                .flag("-i", "--interact", "start the interactive shell (the default on a terminal)")
                .flag("-V", VERSION, "show version information");
    }

    private static List<String> topLevelNames() {
        List<String> nouns = new ArrayList<>(PdCtlCommands.NAMES);
        nouns.addAll(ExtraCommands.NAMES);
        return List.copyOf(nouns);
    }

    /**
     * Builds the top-level command with the given name, or returns {@code null} if there is none.
     */
    static CommandNode topLevel(String name) {
        if (PdCtlCommands.NAMES.contains(name)) {
            return PdCtlCommands.of(name);
        }
        return ExtraCommands.NAMES.contains(name) ? ExtraCommands.of(name) : null;
    }
}
