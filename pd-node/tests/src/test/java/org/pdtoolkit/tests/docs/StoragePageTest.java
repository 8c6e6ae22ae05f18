package org.pdtoolkit.tests.docs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pdtoolkit.member.disk.StorageChoice;
import org.pdtoolkit.storage.StorageOption;
import org.pdtoolkit.storage.StorageProvider;

/** Checks that the byte layouts and backend options in the docs match the code. */
class StoragePageTest {
    private static final Path ROOT = Path.of("../..");

    private static final String END = "<!-- end -->";
    private static final Pattern FROM = Pattern.compile("<!-- from: (\\S+) (\\d) -->");
    private static final Pattern OPTIONS = Pattern.compile("<!-- options: (\\S+) -->");

    @ParameterizedTest
    @CsvSource({"STORAGE.md, 2", "FILE-FORMATS.md, 11"})
    void thePageIsCurrent(String name, int partsMin) throws IOException {
        Path file = ROOT.resolve("pd-node/docs").resolve(name);
        List<String> old = Files.readAllLines(file);
        List<String> page = new ArrayList<>();
        int parts = 0;
        boolean skipping = false;
        for (String line : old) {
            skipping &= !line.equals(END);
            if (skipping) {
                continue;
            }
            page.add(line);
            Matcher from = FROM.matcher(line);
            Matcher options = OPTIONS.matcher(line);
            if (from.matches()) {
                page.add("```text");
                page.addAll(layout(ROOT.resolve(from.group(1)), Integer.parseInt(from.group(2))));
                page.add("```");
            } else if (options.matches()) {
                page.addAll(options(options.group(1)));
            } else {
                continue;
            }
            skipping = true;
            parts++;
        }
        assertTrue(parts >= partsMin, parts + " parts come from the code");
        if (Boolean.getBoolean("testdata.rewrite")) {
            Files.write(file, page);
        }
        String advice = "run this test with -Dtestdata.rewrite=true";
        assertEquals(String.join("\n", Files.readAllLines(file)), String.join("\n", page), advice);
    }

    /** Returns the nth preformatted block in the comments of a source file. */
    private static List<String> layout(Path source, int number) throws IOException {
        List<String> block = null;
        int seen = 0;
        for (String line : Files.readAllLines(source)) {
            if (line.equals(" * </pre>") && block != null) {
                return block;
            }
            if (block != null) {
                block.add(withoutJavadocTags(line.replaceFirst("^ \\* ?", "")));
            }
            if (line.equals(" * <pre>") && ++seen == number) {
                block = new ArrayList<>();
            }
        }
        throw new AssertionError(source + " has no block " + number);
    }

    private static List<String> options(String backend) {
        StorageProvider provider = StorageChoice.available().get(backend);
        List<String> lines = new ArrayList<>();
        for (StorageOption option : provider.options()) {
            lines.add(
                    "- `%s`: %s Default: %s."
                            .formatted(option.name(), option.description(), option.defaultValue()));
        }
        return lines;
    }

    private static String withoutJavadocTags(String line) {
        return line.replaceAll("\\{@link (?:\\w+#)?(\\w+)}", "$1")
                .replaceAll("\\{@code ([^}]*)}", "$1");
    }
}
