package org.pdtoolkit.ctl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pdtoolkit.ctl.cli.CheckReport;
import org.pdtoolkit.ctl.client.Json;
import org.pdtoolkit.ctl.render.Colors;
import org.pdtoolkit.ctl.render.Screen;

/** Tests what only a terminal gets: wrapped errors, folded checks, and pointers to commands. */
class TerminalWordingTest {
    @ParameterizedTest
    @CsvSource({
        "raft, member status",
        "election, explain leader",
        "member priority, member leader_priority",
        "priority, member leader_priority"
    })
    void aTopicLeadsToItsCommand(String typed, String command) {
        Cli cli = Cli.run(typed.split(" ", -1));

        assertEquals(2, cli.exit());
        assertTrue(cli.err().contains("did you mean 'pdctl " + command + "'?"), cli.err());
    }

    @Test
    void anErrorWrapsBetweenWordsOnlyOnATerminal() {
        String[] line = {"config", "placement-rules", "rule-bundle", "nonsense"};
        String piped = Cli.run(line).err();
        String shown = Cli.onTerminal(Map.of("NO_COLOR", "1"), 60, line).err();

        assertEquals(2, piped.lines().count(), piped);
        assertTrue(shown.lines().count() > 2, shown);
        assertTrue(shown.lines().allMatch(one -> one.length() <= 60), shown);
        assertEquals(piped, shown.replace("\n  ", " "));
    }

    @Test
    void passedChecksFoldIntoOneLine() {
        CheckReport report = new CheckReport("doctor");
        report.ok("quorum", "3 of 3");
        report.ok("disk", "pd1 is fast");
        report.warning("disk", "pd2 is slow", "replace it");
        report.foldPassed();

        String text = report.render(new Screen(80, 24), Colors.NONE);

        assertTrue(text.contains("1 check passed: quorum. 'doctor --all' shows them."), text);
        assertTrue(text.contains("pd2 is slow") && !text.contains("3 of 3"), text);
        assertEquals(3, Trees.items(report.tree()).size());
    }

    @Test
    void theShellHasAHelpPageThatFitsAScreen() {
        String page = Cli.run("help", "shell").out();

        assertTrue(page.contains("connect ADDR|CONTEXT"), page);
        assertTrue(
                page.lines().count() < 24 && page.lines().allMatch(one -> one.length() <= 80),
                page);
    }
}
