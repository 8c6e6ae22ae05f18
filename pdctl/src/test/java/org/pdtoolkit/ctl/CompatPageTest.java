package org.pdtoolkit.ctl;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Checks that DIFFERENCES.md explains exactly the deviations from the recorded pd-ctl sessions. */
class CompatPageTest {
    private static final Path PAGE = Path.of("..", "pd-node", "docs", "DIFFERENCES.md");
    private static final Path DEVIATIONS =
            Path.of(
                    "../pd-node/tests/src/test/resources",
                    "org/pdtoolkit/tests/golden/ctl-deviations.txt");
    private static final Pattern REASON = Pattern.compile("<!-- reason: (.*) -->");

    @Test
    void eachDifferenceHasItsReasonInTheManual() throws IOException {
        Set<String> reasons = new TreeSet<>();
        for (String line : Files.readAllLines(DEVIATIONS)) {
            if (line.startsWith("ctl:")) {
                reasons.add(line.substring(line.indexOf(' ') + 1));
            }
        }
        Set<String> explained = new TreeSet<>();
        Matcher reason = REASON.matcher(Files.readString(PAGE));
        while (reason.find()) {
            explained.add(reason.group(1));
        }

        assertEquals(reasons, explained);
    }
}
