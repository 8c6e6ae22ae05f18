package org.pdtoolkit.ctl.command;

import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/** Generates the completion script for fish, including a description of each candidate. */
final class FishCompletion {
    private static final String INDENT = " ".repeat(8);

    private FishCompletion() {}

    /** Fills the script template with the commands and flags of the tree. */
    static String of(CommandSpec root, String template) {
        StringBuilder cases = new StringBuilder();
        addCases(root, cases);
        StringBuilder globals = new StringBuilder();
        addOptions(globals, root, HelpPage.globalFlags(root), "    ");
        return template.replace("@GLOBALS@\n", globals)
                .replace("@VALUED@", String.join(" ", CompletionCommand.valued(root)))
                .replace("@PATHS@", quoted(CompletionCommand.paths(root)))
                .replace("@CASES@\n", cases);
    }

    private static void addCases(CommandSpec spec, StringBuilder text) {
        List<String> words = new ArrayList<>();
        for (CommandSpec child : HelpPage.children(spec)) {
            words.add(child.name() + "\t" + child.usageMessage().description()[0]);
        }
        List<String> flags = new ArrayList<>();
        for (OptionSpec option : spec.options()) {
            flags.add(FullParser.name(option) + "\t" + option.description()[0]);
        }
        String indent = INDENT + "    ";
        text.append(INDENT).append("case ").append(quoted(CompletionCommand.pattern(spec)));
        text.append('\n').append(indent).append("set words ").append(quoted(words));
        text.append('\n').append(indent).append("set flags ").append(quoted(flags)).append('\n');
        int index = 0;
        for (PositionalParamSpec positional : spec.positionalParameters()) {
            List<String> values = CompletionValues.values(spec, positional);
            if (!values.isEmpty()) {
                boolean several = positional.index().max() == Integer.MAX_VALUE;
                text.append(indent).append("test $args ").append(several ? "-ge " : "-eq ");
                text.append(index).append("; and set values ").append(quoted(values)).append('\n');
            }
            index++;
        }
        addOptions(text, spec, CompletionValues.flagsOf(spec), indent);
        HelpPage.children(spec).forEach(child -> addCases(child, text));
    }

    private static void addOptions(
            StringBuilder text, CommandSpec spec, List<OptionSpec> options, String indent) {
        StringBuilder cases = new StringBuilder();
        for (OptionSpec option : options) {
            List<String> values = CompletionValues.values(spec, option);
            if (option.arity().max() > 0 && !values.isEmpty()) {
                cases.append(indent).append("    case ").append(String.join(" ", option.names()));
                cases.append('\n').append(indent).append("        set values ");
                cases.append(quoted(values)).append('\n');
            }
        }
        if (cases.length() > 0) {
            text.append(indent).append("switch \"$skip\"\n").append(cases);
            text.append(indent).append("end\n");
        }
    }

    private static String quoted(List<String> words) {
        return String.join(" ", words.stream().map(FishCompletion::quoted).toList());
    }

    private static String quoted(String word) {
        return "'" + word.replace("\\", "\\\\").replace("'", "\\'") + "'";
    }
}
