package org.pdtoolkit.ctl.command;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.pdtoolkit.ctl.cli.CommandNode;
import org.pdtoolkit.ctl.cli.ParsedCommand;
import org.pdtoolkit.ctl.cli.ShellWords;
import org.pdtoolkit.ctl.client.CtlException;

/** Checks that every value and example that the help lists parses, in both parsers. */
class HelpValuesTest {
    private static final Map<String, CommandNode> COMMANDS = CommandTree.byPath();

    private static ParsedCommand parse(List<String> line) {
        String[] words = line.toArray(String[]::new);
        ParsedCommand full = FullParser.parse(words);
        ParsedCommand plain = PlainParser.parse(words);
        if (plain != null) {
            assertEquals(
                    List.of(full.path(), full.flags(), full.arguments()),
                    List.of(plain.path(), plain.flags(), plain.arguments()),
                    line::toString);
        }
        return full;
    }

    static Set<String> paths() {
        return COMMANDS.keySet();
    }

    @ParameterizedTest
    @MethodSource("paths")
    void eachListedValueAndExampleParses(String path) {
        CommandNode node = COMMANDS.get(path);
        List<String> command = List.of(path.split(" "));
        for (CommandNode.Flag flag : node.flags()) {
            for (String value :
                    flag.values() instanceof Collection<String> all ? all : List.<String>of()) {
                for (List<String> form :
                        List.of(List.of(flag.name(), value), List.of(flag.name() + "=" + value))) {
                    List<String> line = new ArrayList<>(command);
                    line.addAll(form);
                    node.arguments()
                            .forEach(one -> line.addAll(Collections.nCopies(one.minCount(), "x")));
                    ParsedCommand parsed = parse(line);
                    assertEquals(command, parsed.path(), line::toString);
                    assertEquals(value, parsed.last(flag.name()), line::toString);
                }
            }
        }
        for (String example : node.examples()) {
            List<String> line =
                    Stream.of(
                                    ShellWords.split(
                                            example.contains("pdctl")
                                                    ? example
                                                    : "pdctl " + example))
                            .dropWhile(word -> !word.matches("(<\\()?pdctl"))
                            .skip(1)
                            .takeWhile(word -> !word.matches("[|>].*|&&"))
                            .map(word -> word.replaceFirst("(?<=^[a-z]{1,9})\\)$", ""))
                            .toList();
            assertTrue(!line.isEmpty() && parse(line).action() != null, example);
        }
    }

    @Test
    void listIsDroppedOnlyWhereTheBareCommandLists() {
        for (String noun : Guesses.LISTS) {
            assertNotNull(COMMANDS.get(noun).action(), noun);
            assertFalse(COMMANDS.containsKey(noun + " list"), noun);
            assertEquals(
                    List.of("-u", "list", noun, "-o", "json"),
                    List.of(
                            Guesses.resolve(
                                    new String[] {"-u", "list", noun, "-o", "json", "list"})));
        }
    }

    @ParameterizedTest
    @CsvSource({
        "backup, snapshot save",
        "restore file, pd-node snapshot restore",
        "member remove pd1, member delete name",
        "store drain 4 --yes, store delete ID",
        "store --json, -o json",
        "create, 'pdctl help'"
    })
    void aGuessGetsAHintAndRunsNothing(String line, String hint) {
        CtlException refusal =
                assertThrows(
                        CtlException.class,
                        () -> FullParser.parse(Guesses.resolve(line.split(" "))));
        assertTrue(refusal.hint().contains(hint), refusal.hint());
    }
}
