package org.pdtoolkit.tests.guides;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks the documentation and the man pages of the packages, without building the packages. */
class InstalledManualTest {
    private static final Pattern RELATIVE_LINK = Pattern.compile("]\\((?!https?:)([^)#]+)");
    private static final Pattern FLAG = Pattern.compile("--[a-z][a-z-]*");

    @TempDir private Path home;

    @Test
    void noLinkLeadsOutOfTheInstalledDocumentation() throws IOException {
        new Shell(home, List.of()).run("'" + GuideHost.ROOT + "/pd-node/dist/manual' 'my share'");

        assertLinksResolve(home.resolve("my share/doc/pd-toolkit"));
        assertFalse(Files.exists(home.resolve("my share/doc/pd-toolkit/adr")));
    }

    @ParameterizedTest
    @CsvSource({
        "pd-backup, pd-backup.8",
        "pd-rolling-restart, pd-rolling-restart.8",
        "playground, pd-playground.1"
    })
    void theManPageOfAScriptHasTheFlagsOfItsHelp(String script, String page) throws IOException {
        String help =
                new Shell(home, List.of())
                        .run("'" + GuideHost.ROOT + "/scripts/" + script + "' --help");
        String manual = Files.readString(GuideHost.ROOT.resolve("man").resolve(page));

        assertEquals(flags(help + " --help"), flags(manual.replace("\\-", "-")));
    }

    private static Set<String> flags(String text) {
        return new TreeSet<>(FLAG.matcher(text).results().map(MatchResult::group).toList());
    }

    /** Checks that every relative link of the pages in a directory names a file in it. */
    static void assertLinksResolve(Path docs) throws IOException {
        List<String> dead = new ArrayList<>();
        int links = 0;
        try (Stream<Path> files = Files.walk(docs)) {
            for (Path page : files.filter(file -> file.toString().endsWith(".md")).toList()) {
                String text = Files.readString(page);
                for (MatchResult link : RELATIVE_LINK.matcher(text).results().toList()) {
                    links++;
                    Path target = page.resolveSibling(link.group(1)).normalize();
                    if (!target.startsWith(docs) || !Files.exists(target)) {
                        dead.add(page.getFileName() + ": " + link.group(1));
                    }
                }
            }
        }
        assertEquals(List.of(), dead);
        assertTrue(links > 50, "found only " + links + " links");
    }
}
