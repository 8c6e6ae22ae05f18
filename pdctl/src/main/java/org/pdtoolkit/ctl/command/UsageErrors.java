package org.pdtoolkit.ctl.command;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.pdtoolkit.ctl.cli.Action;
import org.pdtoolkit.ctl.cli.ClosestMatch;
import org.pdtoolkit.ctl.cli.ListOptions;
import org.pdtoolkit.ctl.cli.Poller;
import org.pdtoolkit.ctl.client.CtlException;
import picocli.CommandLine;
import picocli.CommandLine.MissingParameterException;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.UnmatchedArgumentException;

/** Converts picocli's parse errors into usage errors with hints. */
final class UsageErrors {
    /** The words that users try in order to show something. */
    private static final List<String> READ_VERBS = List.of("show", "list", "get", "ls");

    /** Topics that users type as commands, with the commands that cover them. */
    private static final Map<String, String> TOPICS =
            Map.of(
                    "raft", "member status",
                    "election", "explain leader",
                    "elections", "member history",
                    "priority", "member leader_priority",
                    "priorities", "member leader_priority");

    private UsageErrors() {}

    static CtlException explain(ParameterException e) {
        CommandSpec spec = e.getCommandLine().getCommandSpec();
        if (e instanceof UnmatchedArgumentException unmatched) {
            return unmatched(spec, unmatched.getUnmatched().get(0));
        }
        String help = "'pdctl " + (path(spec) + " --help'").strip() + " shows the usage";
        if (e instanceof MissingParameterException missing && !missing.getMissing().isEmpty()) {
            ArgSpec arg = missing.getMissing().get(0);
            if (arg.isOption()) {
                String name = FullParser.name((OptionSpec) arg);
                return CtlException.usage(
                        name + " needs a value: " + name + " " + arg.paramLabel(), help);
            }
            return CtlException.usage(
                    "'"
                            + path(spec)
                            + "' needs "
                            + labels(spec, arg)
                            + "; expected "
                            + HelpPage.synopsis(spec),
                    example(spec, help));
        }
        return CtlException.usage(e.getMessage(), help);
    }

    /** Returns the labels of all missing required arguments; picocli reports only the first. */
    private static String labels(CommandSpec spec, ArgSpec firstMissing) {
        List<String> labels = new ArrayList<>();
        for (PositionalParamSpec positional : spec.positionalParameters()) {
            boolean missing = positional == firstMissing || !labels.isEmpty();
            if (missing && positional.required()) {
                labels.add(positional.paramLabel());
            }
        }
        return String.join(" and ", labels);
    }

    private static String example(CommandSpec spec, String fallback) {
        String[] lines = spec.usageMessage().footer();
        return lines.length == 0 ? fallback : "for example: " + lines[0];
    }

    static CtlException unmatched(CommandSpec spec, String word) {
        if (word.startsWith("-") && word.length() > 1) {
            return unknownFlag(spec, word);
        }
        Map<String, CommandLine> children = spec.subcommands();
        String path = path(spec);
        if (children.isEmpty() || !spec.positionalParameters().isEmpty()) {
            return CtlException.usage(
                    "unexpected '" + word + "'; expected " + HelpPage.synopsis(spec),
                    example(spec, "'pdctl " + path + " --help' shows the usage"));
        }
        String meant = meant(spec, word);
        String hint =
                meant.isEmpty()
                        ? "'pdctl help"
                                + (path.isEmpty() ? "" : " " + path)
                                + "' lists the commands"
                        : "did you mean 'pdctl " + meant + "'?";
        if (path.isEmpty()) {
            // Point the user to 'pdctl help' instead of listing all top-level commands, which would
            // fill the screen.
            String more = hint.startsWith("did you") ? " 'pdctl help' lists the commands" : "";
            return CtlException.usage("unknown command '" + word + "'", hint + more);
        }
        return CtlException.usage(
                "unknown command '" + path + " " + word + "'; expected " + childrenOf(spec), hint);
    }

    /**
     * Returns the command that an unknown subcommand may stand for, or an empty string. Looks only
     * below the command typed so far, because a command of the same name elsewhere acts on other
     * objects.
     */
    private static String meant(CommandSpec spec, String word) {
        if (TOPICS.containsKey(word) && path(spec).matches("|member( leader)?|explain")) {
            return TOPICS.get(word);
        }
        String prefix = path(spec).isEmpty() ? "" : path(spec) + " ";
        Set<String> children = spec.subcommands().keySet();
        // For a word that asks to read, never suggest a command that writes, such as "set" for
        // "get".
        String nearest =
                READ_VERBS.contains(word)
                        ? READ_VERBS.stream().filter(children::contains).findFirst().orElse("")
                        : ClosestMatch.to(word, children);
        if (!nearest.isEmpty()) {
            return prefix + nearest;
        }
        List<String> paths = new ArrayList<>();
        collect(spec, paths);
        return paths.stream()
                .filter(path -> path.endsWith(" " + word))
                .findFirst()
                .orElse(
                        READ_VERBS.contains(word) && spec.userObject() instanceof Action
                                ? path(spec)
                                : "");
    }

    private static void collect(CommandSpec spec, List<String> paths) {
        for (CommandLine child : spec.subcommands().values()) {
            paths.add(path(child.getCommandSpec()));
            collect(child.getCommandSpec(), paths);
        }
    }

    static CtlException unknownFlag(CommandSpec spec, String word) {
        int equals = word.indexOf('=');
        String name = equals < 0 ? word : word.substring(0, equals);
        List<String> known = new ArrayList<>();
        for (OptionSpec option : spec.options()) {
            known.addAll(List.of(option.names()));
        }
        String nearest = name.startsWith("--") ? ClosestMatch.to(name, known) : "";
        if (name.matches("--(json|yaml|csv)")) {
            nearest = "-o " + name.substring(2);
        } else if (name.equals(ListOptions.LIMIT) && known.contains(Poller.WAIT)) {
            nearest = Poller.WAIT;
        }
        String path = path(spec);
        return CtlException.usage(
                "unknown flag '" + name + "'" + (path.isEmpty() ? "" : " for '" + path + "'"),
                nearest.isEmpty()
                        ? "'pdctl " + (path + " --help'").strip() + " lists the flags"
                        : "did you mean '" + nearest + "'?");
    }

    /** Lists the names of the visible subcommands. */
    static String childrenOf(CommandSpec spec) {
        return listed(HelpPage.children(spec).stream().map(CommandSpec::name).toList());
    }

    /** Joins words as "a, b or c". */
    private static String listed(Collection<String> words) {
        StringBuilder text = new StringBuilder();
        int left = words.size();
        for (String word : words) {
            text.append(word);
            left--;
            text.append(left > 1 ? ", " : left == 1 ? " or " : "");
        }
        return text.toString();
    }

    private static String path(CommandSpec spec) {
        return HelpPage.path(spec);
    }
}
