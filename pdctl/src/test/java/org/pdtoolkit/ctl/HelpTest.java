package org.pdtoolkit.ctl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.pdtoolkit.ctl.command.CommandTree;
import org.pdtoolkit.ctl.command.HelpPage;
import picocli.CommandLine.Model.CommandSpec;

/** Checks that every help page fits an 80x24 screen and has an example. */
class HelpTest {
    /** The lines available for help on a 24-line screen; the shell prompt takes the last one. */
    private static final int ROWS = 23;

    private static final int COLUMNS = 80;

    /**
     * All commands by path. Built once, because building the tree is slower than rendering a page.
     */
    private static final Map<String, CommandSpec> COMMANDS =
            HelpPage.children(CommandTree.all()).stream()
                    .flatMap(HelpTest::withThoseBelow)
                    .collect(
                            Collectors.toMap(
                                    HelpPage::path, spec -> spec, (a, b) -> a, TreeMap::new));

    private static Stream<CommandSpec> withThoseBelow(CommandSpec spec) {
        return Stream.concat(
                Stream.of(spec),
                HelpPage.children(spec).stream().flatMap(HelpTest::withThoseBelow));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("paths")
    void fitsOnAScreenAndNamesAllThereIs(String path) {
        CommandSpec spec = COMMANDS.get(path);
        List<String> words = new ArrayList<>(List.of(path.split(" ")));
        words.add("--help");

        Cli cli = Cli.run(words.toArray(new String[0]));

        assertEquals(0, cli.exit(), cli.err());
        List<String> lines = cli.out().lines().toList();
        assertTrue(lines.size() <= ROWS, lines.size() + " lines:\n" + cli.out());
        String[] parts = cli.out().split("\nExample: ", 2);
        assertTrue(lines.stream().allMatch(line -> line.length() <= COLUMNS), cli.out());
        for (CommandSpec child : HelpPage.children(spec)) {
            assertTrue(cli.out().contains("  " + child.name()), child.name() + "\n" + cli.out());
        }
        HelpPage.ownFlags(spec)
                .forEach(option -> assertTrue(cli.out().contains("  " + HelpPage.names(option))));
        if (HelpPage.isRunnable(spec)) {
            assertTrue(parts.length == 2 && parts[1].contains(path), cli.out());
        }
    }

    static Set<String> paths() {
        return COMMANDS.keySet();
    }

    @Test
    void aGroupWithFewCommandsSaysWhatEachDoes() {
        String help = Cli.run("store", "--help").out();

        assertTrue(help.contains("  weight            Sets"), help);
    }

    @Test
    void theFirstPageFitsAndLeadsToAllCommands() {
        String page = Cli.run("--help").out();

        assertTrue(page.lines().count() <= ROWS, page);
        assertTrue(page.lines().allMatch(line -> line.length() <= COLUMNS), page);
        assertEquals(page, Cli.run("help").out());
        assertTrue(page.contains("\n  doctor   Checks the cluster"), page);
        String all = Cli.run("help", "all").out();
        String inScript = Cli.script("help\n").out();
        String allInScript = Cli.script("help all\n").out();
        assertTrue(inScript.lines().count() <= ROWS, inScript);
        for (CommandSpec noun : HelpPage.children(CommandTree.all())) {
            String name = noun.name();
            boolean oneShot = !List.of("connect", "output", "timing", "exit").contains(name);
            String listed = "(?s).*[ ,]" + name + (oneShot ? "[ ,\n].*" : "[,\n].*");
            assertEquals(oneShot, page.matches(listed), name + "\n" + page);
            assertEquals(oneShot, all.contains("  " + name + "  "), name + "\n" + all);
            assertTrue(inScript.matches(listed), name + "\n" + inScript);
            assertTrue(allInScript.contains("  " + name + "  "), name + "\n" + allInScript);
        }
    }

    @Test
    void topicsShowTheDetails() {
        String balance = Cli.run("help", "balance").out();
        String flags = Cli.run("help", "flags").out();

        assertTrue(balance.contains("  operator   Lists, adds and cancels"), balance);
        assertTrue(flags.contains("--timeout DURATION"), flags);
        assertTrue(flags.contains("--continue-on-error"), flags);
    }
}
