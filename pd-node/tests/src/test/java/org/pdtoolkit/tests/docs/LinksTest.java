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

/** Checks that the links and repository paths in the Markdown docs resolve. */
class LinksTest {
    private static final Pattern RELATIVE_LINK = Pattern.compile("]\\((?!https?:)([^)]+)\\)");
    private static final Pattern HEADING = Pattern.compile("(?m)^#+ (.*)");

    /** A path that starts with a top-level directory of the repository. */
    private static final Pattern REPOSITORY_PATH =
            Pattern.compile(
                    "(?<![\\w/.-])((?:pd-node|pdctl|spi|storage-file|storage-h2|scripts|man"
                            + "|\\.ci|\\.mvn)"
                            + "/[\\w@./-]*[\\w/])");

    @Test
    void everyRelativeLinkResolves() throws IOException {
        List<String> broken = new ArrayList<>();
        int links = 0;
        for (Path page : Documents.pages()) {
            for (String link : Documents.matches(RELATIVE_LINK, Documents.prose(page))) {
                links++;
                String[] parts = link.split("#", 2);
                Path target = parts[0].isEmpty() ? page : page.resolveSibling(parts[0]).normalize();
                boolean found = target.startsWith(Documents.ROOT) && Files.exists(target);
                if (!found || (parts.length == 2 && !anchors(target).contains(parts[1]))) {
                    broken.add(page.getFileName() + ": " + link);
                }
            }
        }
        assertEquals(List.of(), broken);
        assertTrue(links > 50, "found only " + links + " links");
    }

    @Test
    void everyRepositoryPathExists() throws IOException {
        List<String> missing = new ArrayList<>();
        int paths = 0;
        for (Path page : Documents.pages()) {
            for (String path : Documents.matches(REPOSITORY_PATH, Files.readString(page))) {
                paths++;
                // Not every build creates a module's output directory.
                if (!Files.exists(Documents.ROOT.resolve(path.replaceFirst("/target$", "")))) {
                    missing.add(page.getFileName() + ": " + path);
                }
            }
        }
        assertEquals(List.of(), missing);
        assertTrue(paths > 50, "found only " + paths + " paths");
    }

    @Test
    void theReadmeLinksToEveryGuide() throws IOException {
        List<String> links = Documents.matches(RELATIVE_LINK, Documents.prose(Documents.README));
        List<String> unlisted =
                Documents.pages().stream()
                        .filter(page -> page.getParent().equals(Documents.GUIDES))
                        .map(page -> Documents.ROOT.relativize(page).toString())
                        .filter(page -> !links.contains(page))
                        .toList();
        assertEquals(List.of(), unlisted);
    }

    /** Returns the anchors that GitHub generates for the headings of a page. */
    private static List<String> anchors(Path page) throws IOException {
        return Documents.matches(HEADING, Documents.prose(page)).stream()
                .map(Documents::anchor)
                .toList();
    }
}
