package org.pdtoolkit.ctl.command;

import java.util.ArrayList;
import java.util.List;
import org.pdtoolkit.ctl.cli.CommandNode;
import org.pdtoolkit.ctl.cli.DependentValues;
import org.pdtoolkit.ctl.cli.Invocation;
import org.pdtoolkit.ctl.cli.Resources;
import org.pdtoolkit.ctl.client.CtlException;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/**
 * {@code completion SHELL}: prints a completion script. The script completes commands and flags by
 * itself, and runs pdctl only for values from the cluster, such as member names.
 */
final class CompletionCommand {
    private static final List<String> SHELLS = List.of("bash", "zsh", "fish");

    // Loads zsh's bash compatibility layer, because zsh uses the bash script.
    private static final String ZSH_HEAD =
            "autoload -U +X compinit && compinit\nautoload -U +X bashcompinit && bashcompinit\n";

    private CompletionCommand() {}

    static CommandNode node() {
        return CommandNode.command(
                        "completion", "Prints a shell completion script.", CompletionCommand::run)
                .readsBundle()
                .argument("SHELL", "bash, zsh or fish", SHELLS)
                .example("source <(pdctl completion bash)");
    }

    private static void run(Invocation call) {
        String shell = call.argument(0);
        if (!SHELLS.contains(shell)) {
            throw CtlException.usage(
                    "unsupported shell '" + shell + "'; expected bash, zsh or fish",
                    "for example: source <(pdctl completion bash)");
        }
        CommandSpec root = CommandTree.all();
        String script =
                shell.equals("fish")
                        ? FishCompletion.of(root, Resources.text("completion.fish"))
                        : bash(root, Resources.text("completion.bash"));
        call.session().console().data(shell.equals("zsh") ? ZSH_HEAD + script : script);
    }

    private static String bash(CommandSpec root, String template) {
        List<String> paths = new ArrayList<>();
        paths(root).forEach(path -> paths.add("'" + path + "'"));
        StringBuilder cases = new StringBuilder();
        addCases(root, cases);
        StringBuilder globals = new StringBuilder();
        addOptions(globals, root, HelpPage.globalFlags(root), "    ");
        return template.replace("@GLOBALS@\n", globals)
                .replace("@VALUED@", String.join(" | ", valued(root)))
                .replace("@PATHS@", String.join(" | ", paths))
                .replace("@CASES@\n", cases);
    }

    private static void addCases(CommandSpec spec, StringBuilder text) {
        List<String> words = new ArrayList<>();
        for (CommandSpec child : HelpPage.children(spec)) {
            words.add(child.name());
        }
        List<String> flags = new ArrayList<>();
        for (OptionSpec option : spec.options()) {
            flags.add(FullParser.name(option));
        }
        text.append("        '").append(pattern(spec)).append("')\n");
        text.append("            words='").append(String.join(" ", words)).append("'\n");
        text.append("            flags='").append(String.join(" ", flags)).append("'\n");
        int index = 0;
        for (PositionalParamSpec positional : spec.positionalParameters()) {
            List<String> values = CompletionValues.values(spec, positional);
            if (!values.isEmpty()) {
                boolean several =
                        positional.index().max() == Integer.MAX_VALUE
                                && !(positional.completionCandidates() instanceof DependentValues);
                text.append("            ((args ").append(several ? ">=" : "==").append(' ');
                text.append(index).append(")) && values=").append(quoted(values)).append('\n');
            }
            index++;
        }
        addOptions(text, spec, CompletionValues.flagsOf(spec), "            ");
        text.append("            ;;\n");
        for (CommandSpec child : HelpPage.children(spec)) {
            addCases(child, text);
        }
    }

    /**
     * Appends a shell {@code case} statement that completes the values of the command's flags. Flag
     * values need a statement of their own, because the script does not count them as positional
     * arguments.
     */
    private static void addOptions(
            StringBuilder text, CommandSpec spec, List<OptionSpec> options, String indent) {
        StringBuilder cases = new StringBuilder();
        for (OptionSpec option : options) {
            List<String> values = CompletionValues.values(spec, option);
            if (option.arity().max() > 0 && !values.isEmpty()) {
                cases.append(indent).append("    ").append(String.join(" | ", option.names()));
                cases.append(") values=").append(quoted(values)).append(" ;;\n");
            }
        }
        if (cases.length() > 0) {
            text.append(indent).append("case $skip in\n").append(cases);
            text.append(indent).append("esac\n");
        }
    }

    private static String quoted(List<String> values) {
        return "'" + String.join(" ", values).replace("'", "'\\''") + "'";
    }

    /** Returns the names of all flags that take a value. */
    static List<String> valued(CommandSpec root) {
        List<String> names = new ArrayList<>();
        addValued(root, names);
        return names;
    }

    private static void addValued(CommandSpec spec, List<String> names) {
        for (OptionSpec option : spec.options()) {
            for (String name : option.names()) {
                if (option.arity().max() > 0 && !names.contains(name)) {
                    names.add(name);
                }
            }
        }
        for (CommandSpec child : HelpPage.children(spec)) {
            addValued(child, names);
        }
    }

    /** Returns the {@link #pattern} of every command in the tree. */
    static List<String> paths(CommandSpec root) {
        List<String> paths = new ArrayList<>();
        addPaths(root, paths);
        return paths;
    }

    private static void addPaths(CommandSpec spec, List<String> paths) {
        for (CommandSpec child : HelpPage.children(spec)) {
            paths.add(pattern(child));
            addPaths(child, paths);
        }
    }

    /**
     * Returns the string by which the completion script identifies a command: its words, each
     * preceded by a space, as in {@code " member leader"}.
     */
    static String pattern(CommandSpec spec) {
        String path = HelpPage.path(spec);
        return path.isEmpty() ? "" : " " + path;
    }
}
