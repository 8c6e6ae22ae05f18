package org.pdtoolkit.ctl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.pdtoolkit.ctl.command.CommandTree;
import org.pdtoolkit.ctl.command.HelpPage;
import picocli.CommandLine.Model.CommandSpec;

/** Checks that a command with one typo gets the intended command as a suggestion. */
@Tag("long")
class TypoTest {
    private static final double RIGHT_LEAST = 0.9;

    /**
     * The minimum length of the command words that are tested. Shorter words are too ambiguous
     * after a typo.
     */
    private static final int LETTERS_LEAST = 4;

    /** A typo may be parsed as an argument and cause a request, so a server is needed. */
    private final PdServer pd = PdServer.abbreviated();

    private final List<String> wrong = new ArrayList<>();
    private int slips;

    @AfterEach
    void stop() {
        pd.close();
    }

    @Test
    void nearlyEveryTypoGetsASuggestion() {
        visit(CommandTree.all());

        assertEquals(List.of(), pd.requests(), "a slip was carried out");
        String result = wrong.size() + " of " + slips + " were not: " + wrong;
        assertTrue(slips > 300 && wrong.size() <= (1 - RIGHT_LEAST) * slips, result);
    }

    private void visit(CommandSpec spec) {
        for (CommandSpec child : HelpPage.children(spec)) {
            String name = child.name();
            if (name.length() >= LETTERS_LEAST) {
                int middle = name.length() / 2;
                String before = name.substring(0, middle);
                String after = name.substring(middle);
                check(child, before + after.substring(1));
                check(child, before + after.charAt(0) + after);
                check(child, before + 'q' + after.substring(1));
                check(
                        child,
                        name.substring(0, middle - 1)
                                + after.charAt(0)
                                + name.charAt(middle - 1)
                                + after.substring(1));
            }
            visit(child);
        }
    }

    private void check(CommandSpec meant, String typed) {
        CommandSpec above = meant.parent();
        if (above.subcommands().containsKey(typed)) {
            return;
        }
        slips++;
        List<String> words = new ArrayList<>(List.of("-u", pd.url()));
        words.addAll(List.of(HelpPage.path(above).split(" ")));
        words.remove("");
        words.add(typed);
        Cli cli = Cli.run(words.toArray(new String[0]));
        if (cli.exit() != 2
                || !cli.err().contains("did you mean '" + meant.qualifiedName(" ") + "'")) {
            wrong.add(typed);
        }
    }
}
