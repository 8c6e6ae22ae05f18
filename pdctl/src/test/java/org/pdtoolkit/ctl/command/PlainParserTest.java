package org.pdtoolkit.ctl.command;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.pdtoolkit.ctl.cli.CommandNode;
import org.pdtoolkit.ctl.cli.ParsedCommand;

/** Checks that the fast parser handles the usual form of every command exactly as picocli does. */
class PlainParserTest {
    static Stream<String> usualLines() {
        List<String> lines = new ArrayList<>();
        for (String noun : CommandTree.TOP_LEVEL_NAMES) {
            // Skip watch, which parses its nested command line itself.
            if (!noun.equals("watch")) {
                add(CommandTree.topLevel(noun), noun, lines);
            }
        }
        return lines.stream();
    }

    private static void add(CommandNode node, String path, List<String> lines) {
        if (node.action() != null) {
            StringBuilder least = new StringBuilder(path);
            StringBuilder most = new StringBuilder(path);
            for (CommandNode.Argument argument : node.arguments()) {
                least.append(" x".repeat(argument.minCount()));
                most.append(argument.maxCount() > 1 ? " x y z" : " x");
            }
            for (CommandNode.Flag flag : node.flags()) {
                most.append(' ').append(flag.names().get(0));
                most.append(flag.label() == null ? "" : " v");
            }
            lines.add(least.toString());
            lines.add("-u a,b --debug " + most + " --timeout 1s --timeout=2s --jq=.a=1 -o json");
        }
        node.children().forEach((name, child) -> add(child, path + " " + name, lines));
    }

    @ParameterizedTest
    @MethodSource("usualLines")
    void readsTheUsualFormOfACommandAsPicocliDoes(String line) {
        String[] words = line.split(" ");

        ParsedCommand plain = PlainParser.parse(words);

        assertNotNull(plain);
        ParsedCommand full = FullParser.parse(words);
        assertEquals(full.path(), plain.path());
        assertEquals(full.flags(), plain.flags());
        assertEquals(full.arguments(), plain.arguments());
        assertNotNull(full.action());
        assertNotNull(plain.action());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "member --help",
                "-V",
                "membr",
                "member leader",
                "member leader_priority pd1",
                "member leader_priority pd1 -1",
                "member -uhttp://a",
                "member --output=",
                "member --debug=false",
                "member -o",
                "member -o --debug",
                "store 1 label",
                "tso 1 2 3",
                "watch 2 member",
                "-- member"
            })
    void leavesAllElseToPicocli(String line) {
        assertNull(PlainParser.parse(line.split(" ")));
    }

    @ParameterizedTest
    @ValueSource(strings = {"-u a", "--debug --file x --continue-on-error", "-i"})
    void flagsAloneHaveNoAction(String line) {
        ParsedCommand plain = PlainParser.parse(line.split(" "));

        assertNull(plain.action());
        assertEquals(FullParser.parse(line.split(" ")), plain);
    }
}
