package org.pdtoolkit.config;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Test;

class HelpTextTest {
    private static final int WIDTH = 80;

    @Test
    void fitsATerminalOf80ColumnsAndEndsWithALineBreak() {
        List<String> lines = HelpText.help().lines().toList();

        for (String line : lines) {
            assertTrue(line.length() <= WIDTH, line);
            assertTrue(line.equals(line.stripTrailing()), "blank at the end of: " + line);
        }
        assertTrue(HelpText.help().endsWith(".\n"));
    }

    @Test
    void namesTheCommandsOnTheFirstScreen() {
        List<String> screen = HelpText.help().lines().limit(20).toList();

        for (String command : List.of("snapshot", "storage", "stores", "certs")) {
            assertTrue(
                    screen.stream().anyMatch(line -> line.startsWith("  " + command + " ")),
                    command);
        }
    }

    @Test
    void namesEveryFlagWithItsDefault() {
        String flat = HelpText.help().replaceAll("\\s+", " ");
        for (ConfigKey<?> row : ConfigSchema.options()) {
            assertTrue(flat.contains("--" + row.name() + " "), row.name());
            assertTrue(flat.contains(row.doc()), row.doc());
            if (!row.shownDefault().isEmpty() && !row.shownDefault().equals("false")) {
                assertTrue(
                        flat.contains(row.doc() + " Default: " + row.shownDefault() + "."),
                        row.name());
            }
        }
    }
}
