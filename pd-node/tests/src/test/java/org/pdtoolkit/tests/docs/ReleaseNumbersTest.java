package org.pdtoolkit.tests.docs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Checks that the Markdown docs name releases by their numbers. */
class ReleaseNumbersTest {
    private static final Path CHANGELOG = Documents.GUIDES.resolve("CHANGELOG.md");
    private static final Pattern SECTION = Pattern.compile("(?m)^## (.*)");
    private static final Pattern POM_VERSION = Pattern.compile("<version>(.*?)</version>");

    /** A row of the changelog's table that maps a release to its commit. */
    private static final Pattern COMMIT_ROW =
            Pattern.compile("(?m)^\\| [\\d.]+ \\| (\\p{XDigit}+) \\|$");

    @Test
    void theChangelogStartsWithTheVersionOfTheBuild() throws IOException {
        List<String> releases = Documents.matches(SECTION, Files.readString(CHANGELOG));
        String pom = Files.readString(Documents.ROOT.resolve("pom.xml"));

        assertEquals(Documents.matches(POM_VERSION, pom).get(0), releases.get(0));
        assertTrue(
                releases.stream().allMatch(release -> release.matches("\\d+\\.\\d+\\.\\d+")),
                releases.toString());
    }

    @Test
    void onlyTheChangelogsTableNamesCommits() throws IOException {
        List<String> commits = Documents.matches(COMMIT_ROW, Files.readString(CHANGELOG));
        assertEquals(10, commits.size(), commits.toString());
        List<String> mentions = new ArrayList<>();
        for (Path page : Documents.pages()) {
            String text = Files.readString(page);
            String rest = page.equals(CHANGELOG) ? COMMIT_ROW.matcher(text).replaceAll("") : text;
            commits.stream()
                    .filter(rest::contains)
                    .forEach(commit -> mentions.add(page.getFileName() + ": " + commit));
        }
        assertEquals(List.of(), mentions);
    }
}
