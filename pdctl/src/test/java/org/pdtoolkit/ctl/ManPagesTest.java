package org.pdtoolkit.ctl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that the man pages in the repository match the generated ones. */
class ManPagesTest {
    private static final Path MAN = Path.of("..", "man");

    @Test
    void thePagesInTheRepositoryAreUpToDate() throws IOException {
        Map<String, String> made = ManPages.all();
        if (Boolean.getBoolean("testdata.rewrite")) {
            Files.createDirectories(MAN);
            ManPages.main(new String[] {MAN.toString()});
        }

        Map<String, String> present = new TreeMap<>();
        try (Stream<Path> files = Files.list(MAN)) {
            for (Path file : files.filter(f -> isOurs(f.getFileName().toString())).toList()) {
                present.put(file.getFileName().toString(), Files.readString(file));
            }
        }
        String how = "scripts/test ManPagesTest -Dtestdata.rewrite=true";
        assertEquals(made.keySet(), present.keySet(), how);
        for (String name : made.keySet()) {
            assertEquals(made.get(name), present.get(name), name + "; to rewrite: " + how);
        }
    }

    @Test
    void everyLineOfTheTemplateIsInThePage() throws IOException {
        String page = ManPages.all().get("pdctl.1").replace("\\-", "-").replace("\\e", "\\");
        for (String line : ManPages.template().split("\n")) {
            String text = line.replaceFirst("^(== |\\* |@description$|@rest$)", "");
            assertTrue(page.contains(text), line);
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "lost\n@description\n@rest\n",
                "@description\n@rest\n@base32\nlost\n",
                "@description\n@rest\nlost\n@rest\n",
                "@description\n"
            })
    void theGeneratorFailsOnTextThatItDoesNotUse(String template) {
        assertThrows(IllegalArgumentException.class, () -> ManPages.parts(template));
    }

    private static boolean isOurs(String name) {
        return name.matches("pdctl(-[a-z_-]+)?\\.1");
    }
}
