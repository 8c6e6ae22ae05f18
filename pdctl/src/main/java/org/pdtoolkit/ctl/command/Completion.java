package org.pdtoolkit.ctl.command;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.pdtoolkit.ctl.cli.CompletionSource;
import org.pdtoolkit.ctl.cli.DependentValues;
import org.pdtoolkit.ctl.cli.GlobalOptions;
import org.pdtoolkit.ctl.client.CtlException;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/** Computes the completion candidates for a partly typed command line. */
public final class Completion {
    private static final CommandSpec TREE = CommandTree.all();

    /**
     * A completion candidate.
     *
     * @param summary its description, or {@code null}
     */
    public record Suggestion(String text, String summary) {}

    private Completion() {}

    /**
     * Returns the candidates for the word under the cursor. The candidates are not filtered by
     * prefix.
     *
     * @param before the complete words to the left of the cursor
     * @param begun the part of the word typed so far, used only to decide whether to suggest flags,
     *     and to continue a list of columns
     * @param names looks up dynamic candidates; called only when they are needed
     */
    public static List<Suggestion> of(
            List<String> before, String begun, Function<CompletionSource, List<String>> names) {
        return of(Map.of(), before, begun, names);
    }

    /**
     * Returns the candidates, taking the user's aliases into account.
     *
     * @param aliases maps each alias to its expansion
     */
    public static List<Suggestion> of(
            Map<String, String> aliases,
            List<String> typed,
            String begun,
            Function<CompletionSource, List<String>> names) {
        List<String> before = expanded(aliases, typed);
        CommandSpec spec = TREE;
        OptionSpec open = null;
        List<String> arguments = new ArrayList<>();
        for (int i = 0; i <= before.size(); i++) {
            if (open == null && holdsCommand(spec, arguments.size())) {
                boolean help = HelpPage.path(spec).equals("help");
                List<String> rest = before.subList(i, before.size());
                List<Suggestion> inner = of(help ? Map.of() : aliases, rest, begun, names);
                if (i == before.size() && help) {
                    HelpTopics.names()
                            .forEach(topic -> inner.add(new Suggestion(topic, "Help topic")));
                }
                return inner;
            }
            String word = i == before.size() ? "" : before.get(i);
            if (open != null && i < before.size()) {
                open = null;
            } else if (word.startsWith("-")) {
                OptionSpec option = spec.findOption(word);
                open = option != null && option.arity().max() > 0 ? option : null;
            } else if (arguments.isEmpty() && spec.subcommands().containsKey(word)) {
                spec = spec.subcommands().get(word).getCommandSpec();
            } else if (i < before.size()) {
                arguments.add(word);
            }
        }
        List<Suggestion> words = new ArrayList<>();
        if (open != null) {
            addValues(words, CompletionValues.values(spec, open), names);
            if (FullParser.name(open).equals(GlobalOptions.COLUMNS)) {
                String earlier = begun.substring(0, begun.lastIndexOf(',') + 1);
                words.replaceAll(word -> new Suggestion(earlier + word.text(), null));
            }
        } else if (begun.startsWith("-")) {
            for (OptionSpec option : spec.options()) {
                words.add(new Suggestion(FullParser.name(option), option.description()[0]));
            }
        } else {
            // Until something is typed, dozens of ids would hide the subcommands.
            boolean subcommandsOnly =
                    begun.isEmpty() && arguments.isEmpty() && !HelpPage.children(spec).isEmpty();
            addWords(words, spec, arguments, subcommandsOnly ? live -> List.of() : names);
            if (spec == TREE && arguments.isEmpty()) {
                aliases.forEach(
                        (own, line) -> words.add(new Suggestion(own, "Alias for: " + line)));
            }
        }
        return words;
    }

    private static List<String> expanded(Map<String, String> aliases, List<String> words) {
        try {
            return List.of(
                    Aliases.expanded(
                            Aliases.withoutProgram(words.toArray(new String[0]), aliases),
                            aliases));
        } catch (CtlException e) {
            // Leave a malformed alias unexpanded. The error is reported when the user runs it.
            return words;
        }
    }

    /**
     * Returns the placeholders of the remaining arguments, or an empty string if the words are not
     * a command.
     */
    public static String hint(Map<String, String> aliases, List<String> words) {
        CommandSpec spec = TREE;
        int arguments = 0;
        for (String word : expanded(aliases, words)) {
            if (word.startsWith("-")) {
                // Show no hint after a flag, because the next word may be its value.
                return "";
            }
            if (arguments == 0 && spec.subcommands().containsKey(word)) {
                spec = spec.subcommands().get(word).getCommandSpec();
            } else {
                arguments++;
            }
        }
        StringBuilder hint = new StringBuilder();
        for (PositionalParamSpec positional : spec.positionalParameters()) {
            if (positional.index().min() >= arguments) {
                String label = positional.paramLabel();
                boolean open = positional.required() || label.startsWith("[");
                hint.append(hint.length() == 0 ? "" : " ").append(open ? label : "[" + label + "]");
            }
        }
        return hint.toString();
    }

    /**
     * Returns whether the next word is itself a pdctl command, as it is after {@code help} or
     * {@code watch INTERVAL}.
     */
    private static boolean holdsCommand(CommandSpec spec, int arguments) {
        String path = HelpPage.path(spec);
        return path.equals("help") || path.equals("watch") && arguments == 1;
    }

    private static void addWords(
            List<Suggestion> words,
            CommandSpec spec,
            List<String> typed,
            Function<CompletionSource, List<String>> names) {
        int arguments = typed.size();
        if (arguments == 0) {
            for (CommandSpec child : HelpPage.children(spec)) {
                words.add(new Suggestion(child.name(), child.usageMessage().description()[0]));
            }
        }
        for (PositionalParamSpec positional : spec.positionalParameters()) {
            // An argument label such as "show | set KEY VALUE" lists keywords that are valid only
            // as the first word of the argument, so suggest them only there.
            boolean begins = positional.paramLabel().contains(" | ");
            boolean here = !begins || positional.index().min() == arguments;
            if (!positional.index().contains(arguments)) {
                continue;
            }
            if (positional.completionCandidates() instanceof DependentValues dependent) {
                addValues(words, dependent.after().apply(typed), names);
            } else if (here) {
                addValues(words, CompletionValues.values(spec, positional), names);
            }
        }
    }

    private static void addValues(
            List<Suggestion> words,
            List<String> values,
            Function<CompletionSource, List<String>> names) {
        for (String value : values) {
            CompletionSource live = CompletionValues.live(value);
            for (String known : live == null ? List.of(value) : names.apply(live)) {
                words.add(new Suggestion(known, null));
            }
        }
    }
}
