package org.pdtoolkit.tests.guides;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks that no guide and no failing command can go unnoticed. */
class GuideTest {
    private static final String PAGE =
            """
            ## Passes
            ```sh
            FOLDER=/var/lib/pd-node/pd1
            mkdir "$FOLDER"
            ```
            1. In a list:
               ```sh
               (exit 6)    # exits with 6, because a member is down
               basename "$FOLDER"
               ```
            ## Fails in a pipe
            ```sh
            false | cat
            true
            ```
            ## Does not fail
            ```sh
            true    # exits with 6
            true
            ```
            """;

    @Test
    @Tag("slow")
    void everyCommandMustExitAsPrinted(@TempDir Path directory) throws IOException {
        try (GuideHost host = new GuideHost(directory)) {
            Guide guide = new Guide(host, Files.writeString(directory.resolve("page.md"), PAGE));

            assertEquals("pd1\n", guide.run("Passes"));
            assertThrows(AssertionError.class, guide::assertAllRan);
            assertThrows(AssertionError.class, () -> guide.run("Fails in a pipe"));
            assertThrows(AssertionError.class, () -> guide.run("Does not fail"));
            assertThrows(AssertionError.class, () -> guide.run("No such heading"));
            guide.assertAllRan();
        }
    }

    @Test
    void everyGuideWithCommandsHasATest() throws IOException {
        StringBuilder tests = new StringBuilder();
        for (Path file : files(Path.of("src/test/java"))) {
            String source = Files.readString(file);
            tests.append(source.contains("assertAllRan(") ? source : "");
        }
        List<Path> guides = files(Guide.FOLDER);
        assertFalse(guides.isEmpty());
        for (Path guide : guides) {
            assertFalse(
                    Files.readString(guide).contains("```sh")
                            && tests.indexOf("\"" + guide.getFileName() + "\"") < 0,
                    "no test runs the commands of " + guide);
        }
    }

    private static List<Path> files(Path folder) throws IOException {
        try (Stream<Path> files = Files.walk(folder)) {
            return files.filter(Files::isRegularFile).toList();
        }
    }
}
