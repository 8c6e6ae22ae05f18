package org.pdtoolkit.tools.storage;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;
import org.pdtoolkit.tests.support.Await;

class ProgressTest {
    @Test
    void aPhaseThatStreamsNoDataIsShownToo() {
        ByteArrayOutputStream shown = new ByteArrayOutputStream();
        try (Progress progress =
                new Progress(
                        new PrintStream(shown, true, StandardCharsets.UTF_8), "export", true)) {
            progress.step("compacting");
            Await.until(
                    "a line of progress",
                    () -> shown.toString(StandardCharsets.UTF_8).contains("compacting"));
        }
        String text = shown.toString(StandardCharsets.UTF_8);
        assertTrue(text.lines().allMatch(line -> line.matches("export: \\w+, \\d+ s")), text);
    }
}
