package org.pdtoolkit.tests.docs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Checks that a test which CI leaves out is in the release check. */
class TestLevelsTest {
    private static final Pattern TAG = Pattern.compile("(?m)^ *@Tag\\(\"([a-z]+)\"\\)");

    /** The tags in each source file that has some. */
    private static final Map<String, List<String>> TAGS = new TreeMap<>();

    @BeforeAll
    static void readTags() throws IOException {
        read(Documents.ROOT);
        assertTrue(TAGS.size() > 100, TAGS::toString);
    }

    private static void read(Path directory) throws IOException {
        try (Stream<Path> entries = Files.list(directory)) {
            for (Path entry : entries.toList()) {
                String name = entry.getFileName().toString();
                if (Files.isDirectory(entry) && !name.matches("target|playground|\\..*")) {
                    read(entry);
                } else if (name.matches(".*(Test|Rules)\\.java")) {
                    List<String> tags = Documents.matches(TAG, Files.readString(entry));
                    if (!tags.isEmpty()) {
                        TAGS.put(Documents.ROOT.relativize(entry).toString(), tags);
                    }
                }
            }
        }
    }

    @Test
    void eachTagStandsWhereTheReleaseCheckLooksForIt() {
        List<String> misplaced = new ArrayList<>();
        TAGS.forEach((file, tags) ->
                tags.stream()
                        .filter(tag -> !isRun(tag, file, tags))
                        .forEach(tag -> misplaced.add(tag + " in " + file)));
        assertEquals(List.of(), misplaced, "see run_release_part in scripts/test-release.sh");
    }

    private static boolean isRun(String tag, String file, List<String> tags) {
        return switch (tag) {
            case "long" ->
                    !file.endsWith("/SmokeTest.java")
                            && (!file.contains("/tests/tikv/") || tags.contains("real"));
            case "search" -> tags.contains("long") && !file.matches(".*/(guides|tikv|golden)/.*");
            case "real" -> tags.contains("long") && file.matches("(pd-node/tests|pdctl)/.*");
            case "timing" -> tags.contains("long") && file.matches(".*/tests/(guides|process)/.*");
            default -> tag.equals("slow");
        };
    }
}
