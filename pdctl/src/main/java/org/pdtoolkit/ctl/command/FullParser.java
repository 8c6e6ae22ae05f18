package org.pdtoolkit.ctl.command;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.pdtoolkit.ctl.cli.Action;
import org.pdtoolkit.ctl.cli.GlobalOptions;
import org.pdtoolkit.ctl.cli.ParsedCommand;
import org.pdtoolkit.ctl.client.CtlException;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.UnmatchedArgumentException;

/** Parses any command line with picocli. */
final class FullParser {
    /** Stands for {@code -o raw}, as in jq. Not a global flag, because store label has its own. */
    private static final String RAW = "-r";

    private FullParser() {}

    /**
     * Parses a command line.
     *
     * @throws CtlException if it is invalid
     */
    static ParsedCommand parse(String[] typed) {
        String[] words = PdCtlSyntax.normalized(typed);
        CommandLine parser = new CommandLine(CommandTree.forWords(words));
        parser.setExpandAtFiles(false);
        parser.setInterpolateVariables(false);
        parser.setOverwrittenOptionsAllowed(true);
        parser.setAllowSubcommandsAsOptionParameters(true);
        try {
            return line(parser.parseArgs(words));
        } catch (ParameterException e) {
            if (e instanceof UnmatchedArgumentException unknown
                    && unknown.getUnmatched().contains(RAW)) {
                String[] spelled = words.clone();
                spelled[List.of(words).lastIndexOf(RAW)] = "--output=raw";
                return parse(spelled);
            }
            CtlException wrong = UsageErrors.explain(e);
            String hint = ShellSyntaxHints.hint(words);
            throw hint == null ? wrong : CtlException.usage(wrong.getMessage(), hint);
        }
    }

    private static ParsedCommand line(ParseResult root) {
        List<String> path = new ArrayList<>();
        Map<String, List<String>> flags = new LinkedHashMap<>();
        List<String> arguments = new ArrayList<>();
        ParseResult leaf = root;
        for (ParseResult level = root; level != null; level = level.subcommand()) {
            leaf = level;
            if (level != root) {
                path.add(level.commandSpec().name());
            }
            for (OptionSpec option : level.matchedOptionsSet()) {
                flags.computeIfAbsent(name(option), name -> new ArrayList<>())
                        .addAll(option.arity().max() == 0 ? List.of("") : option.stringValues());
            }
        }
        for (PositionalParamSpec positional : leaf.matchedPositionals()) {
            arguments.addAll(positional.stringValues());
        }
        Action action = action(leaf.commandSpec(), flags);
        return new ParsedCommand(path, action, flags, arguments);
    }

    private static Action action(CommandSpec spec, Map<String, List<String>> flags) {
        String path = HelpPage.path(spec);
        if (flags.containsKey(GlobalOptions.HELP)) {
            // Build the whole command tree for the root help, which lists every command. The tree
            // used for parsing may hold only one top-level command.
            return call ->
                    call.session()
                            .console()
                            .data(
                                    HelpPage.of(
                                            path.isEmpty() ? CommandTree.all() : spec,
                                            call.session()));
        }
        if (path.isEmpty()) {
            return flags.containsKey(CommandTree.VERSION) ? VersionCommand::show : null;
        }
        if (spec.userObject() instanceof Action action) {
            return action;
        }
        return call -> {
            throw CtlException.usage(
                    "'" + path + "' needs a subcommand; expected " + UsageErrors.childrenOf(spec),
                    "'pdctl help " + path + "' describes the subcommands");
        };
    }

    /** Returns the name that {@link CommandNode.Flag#name} has, which need not be the longest. */
    static String name(OptionSpec option) {
        String[] names = option.names();
        return names[names.length - 1];
    }
}
