package org.pdtoolkit.ctl.command;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.pdtoolkit.ctl.cli.CommandNode;
import org.pdtoolkit.ctl.cli.ParsedCommand;

/** Gives each flag the name of each command that could stand in the place of its value. */
class FlagValuesTest {
    private static final Map<String, CommandNode> COMMANDS = CommandTree.byPath();

    private static List<CommandNode.Flag> valued(List<CommandNode.Flag> flags) {
        return flags.stream().filter(flag -> flag.label() != null).toList();
    }

    @Test
    @Tag("slow")
    void ownFlagsAndJq() {
        check(List.of(CommandTree.ROOT.flag("--jq")));
    }

    @Test
    @Tag("long")
    void allGlobalFlags() {
        check(valued(CommandTree.ROOT.flags()));
    }

    private static void check(List<CommandNode.Flag> global) {
        beforeTheCommand(global);
        afterEachCommand(global);
    }

    private static void beforeTheCommand(List<CommandNode.Flag> global) {
        for (CommandNode.Flag flag : global) {
            for (String name : CommandTree.TOP_LEVEL_NAMES) {
                check(List.of(), flag, name, List.of("health"), "health");
            }
        }
    }

    private static void afterEachCommand(List<CommandNode.Flag> global) {
        COMMANDS.forEach((path, command) -> {
            Set<String> names = new TreeSet<>(command.children().keySet());
            if (!names.isEmpty() || Guesses.LISTS.contains(path)) {
                names.addAll(List.of("list", "rm"));
            }
            List<CommandNode.Flag> flags = new ArrayList<>(command.flags());
            global.stream().filter(CommandNode.Flag::inherited).forEach(flags::add);
            List<String> words = List.of(path.split(" ", -1));
            List<String> required =
                    command.arguments().stream()
                            .filter(one -> one.minCount() > 0)
                            .map(one -> "1")
                            .toList();
            for (CommandNode.Flag flag : valued(flags)) {
                for (String name : names) {
                    check(words, flag, name, required, path);
                    if (required.isEmpty() && !command.arguments().isEmpty()) {
                        check(with(words, List.of("100")), flag, name, List.of(), path);
                    }
                }
            }
        });
    }

    private static List<String> with(List<String> words, List<String> more) {
        return Stream.concat(words.stream(), more.stream()).toList();
    }

    private static void check(
            List<String> before,
            CommandNode.Flag flag,
            String value,
            List<String> after,
            String path) {
        for (List<String> form :
                List.of(List.of(flag.names().get(0), value), List.of(flag.name() + "=" + value))) {
            List<String> line = with(with(before, form), after);
            String[] words = Guesses.resolve(line.toArray(String[]::new));
            for (ParsedCommand parsed :
                    new ParsedCommand[] {PlainParser.parse(words), FullParser.parse(words)}) {
                if (parsed != null) {
                    assertEquals(path, String.join(" ", parsed.path()), line.toString());
                    assertEquals(value, parsed.last(flag.name()), line.toString());
                }
            }
        }
    }
}
