package org.pdtoolkit.ctl.command;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.StringJoiner;
import java.util.function.Function;
import java.util.function.Predicate;
import org.pdtoolkit.ctl.cli.CommandNode;
import org.pdtoolkit.ctl.cli.CompletionSource;
import org.pdtoolkit.ctl.cli.DependentValues;
import org.pdtoolkit.ctl.cli.GlobalOptions;
import org.pdtoolkit.ctl.client.CtlException;

/**
 * Computes the completion candidates for a partly typed command line. The shell calls this for each
 * key, so it builds only the top-level commands that the line may name.
 */
public final class Completion {

    /**
     * A completion candidate.
     *
     * @param summary its description, or {@code null}
     */
    public record Suggestion(String text, String summary) {}

    private Completion() {}

    /**
     * Returns the candidates for the word under the cursor. The caller selects those that match the
     * word.
     *
     * @param before the complete words to the left of the cursor
     * @param begun the part of the word typed so far, used to select top-level commands, to decide
     *     whether to suggest flags, and to continue a list of columns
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
        String part = begun.toLowerCase(Locale.ROOT);
        return of(aliases, typed, begun, names, name -> name.contains(part));
    }

    /** Returns whether a word continues the name of a command, or is an alias or a help topic. */
    public static boolean isCommand(Map<String, String> aliases, List<String> before, String word) {
        return of(aliases, before, "", live -> List.of(), word::equals).stream()
                .anyMatch(known -> known.summary() != null && known.text().equals(word));
    }

    private static List<Suggestion> of(
            Map<String, String> aliases,
            List<String> typed,
            String begun,
            Function<CompletionSource, List<String>> names,
            Predicate<String> topLevel) {
        List<String> before = expanded(aliases, typed);
        CommandNode node = CommandTree.ROOT;
        String path = "";
        CommandNode.Flag open = null;
        List<String> arguments = new ArrayList<>();
        for (int i = 0; i <= before.size(); i++) {
            if (open == null && holdsCommand(path, arguments.size())) {
                boolean help = path.equals("help");
                List<String> rest = before.subList(i, before.size());
                List<Suggestion> inner =
                        of(help ? Map.of() : aliases, rest, begun, names, topLevel);
                if (i == before.size() && help) {
                    HelpTopics.names()
                            .forEach(topic -> inner.add(new Suggestion(topic, "Help topic")));
                }
                return inner;
            }
            String word = i == before.size() ? "" : before.get(i);
            CommandNode child = arguments.isEmpty() ? CommandTree.child(node, word) : null;
            if (open != null && i < before.size()) {
                open = null;
            } else if (word.startsWith("-")) {
                CommandNode.Flag flag = CommandTree.flag(node, word);
                open = flag != null && flag.label() != null ? flag : null;
            } else if (child != null) {
                node = child;
                path = (path + " " + word).strip();
            } else if (i < before.size()) {
                arguments.add(word);
            }
        }
        List<Suggestion> words = new ArrayList<>();
        if (open != null) {
            addValues(words, CompletionValues.values(path, open.name(), open.values()), names);
            if (open.name().equals(GlobalOptions.COLUMNS)) {
                String earlier = begun.substring(0, begun.lastIndexOf(',') + 1);
                words.replaceAll(word -> new Suggestion(earlier + word.text(), null));
            }
        } else if (begun.startsWith("-")) {
            addFlags(words, node);
        } else {
            if (arguments.isEmpty()) {
                addCommands(words, node, topLevel);
            }
            // Until something is typed, dozens of ids would hide the subcommands.
            boolean subcommandsOnly = begun.isEmpty() && !words.isEmpty();
            addArguments(words, node, path, arguments, subcommandsOnly ? live -> List.of() : names);
            if (path.isEmpty() && arguments.isEmpty()) {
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
        CommandNode node = CommandTree.ROOT;
        int arguments = 0;
        for (String word : expanded(aliases, words)) {
            if (word.startsWith("-")) {
                // Show no hint after a flag, because the next word may be its value.
                return "";
            }
            CommandNode child = arguments == 0 ? CommandTree.child(node, word) : null;
            if (child == null) {
                arguments++;
            } else {
                node = child;
            }
        }
        StringJoiner hint = new StringJoiner(" ");
        for (int i = arguments; i < node.arguments().size(); i++) {
            String label = node.arguments().get(i).label();
            boolean bare = node.arguments().get(i).minCount() > 0 || label.startsWith("[");
            hint.add(bare ? label : "[" + label + "]");
        }
        return hint.toString();
    }

    /**
     * Returns whether the next word is itself a pdctl command, as it is after {@code help} or
     * {@code watch INTERVAL}.
     */
    private static boolean holdsCommand(String path, int arguments) {
        return path.equals("help") || path.equals("watch") && arguments == 1;
    }

    private static void addFlags(List<Suggestion> words, CommandNode node) {
        List<CommandNode.Flag> flags = new ArrayList<>(node.flags());
        if (node != CommandTree.ROOT) {
            CommandTree.ROOT.flags().stream()
                    .filter(CommandNode.Flag::inherited)
                    .forEach(flags::add);
        }
        flags.forEach(flag -> words.add(new Suggestion(flag.name(), flag.summary())));
    }

    private static void addCommands(
            List<Suggestion> words, CommandNode node, Predicate<String> topLevel) {
        Collection<String> names =
                node == CommandTree.ROOT ? CommandTree.TOP_LEVEL_NAMES : node.children().keySet();
        for (String name : names) {
            if (node != CommandTree.ROOT || topLevel.test(name)) {
                CommandNode child = CommandTree.child(node, name);
                if (!child.isHidden()) {
                    words.add(new Suggestion(name, child.description().getFirst()));
                }
            }
        }
    }

    private static void addArguments(
            List<Suggestion> words,
            CommandNode node,
            String path,
            List<String> typed,
            Function<CompletionSource, List<String>> names) {
        int index = Math.min(typed.size(), node.arguments().size() - 1);
        if (index < 0 || typed.size() - index >= node.arguments().get(index).maxCount()) {
            return;
        }
        CommandNode.Argument argument = node.arguments().get(index);
        if (argument.values() instanceof DependentValues dependent) {
            addValues(words, dependent.after().apply(typed), names);
        } else if (index == typed.size() || !argument.label().contains(" | ")) {
            // A label such as "show | set KEY VALUE" lists keywords for the first word only.
            addValues(
                    words,
                    CompletionValues.values(path, argument.label(), argument.values()),
                    names);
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
