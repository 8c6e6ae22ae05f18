package org.pdtoolkit.ctl;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks that knowledge of the servers' responses stays in the class that is meant to have it. */
class SingleReaderTest {
    @ParameterizedTest
    @CsvSource(
            delimiterString = " => ",
            textBlock =
                    """
                    getMessage\\(\\)\\s*\\.(contains|matches|equals|startsWith) => ''
                    "(404 page not found|ErrNotBootstrapped)" => ServerErrors.java
                    "(state_name|down_peers)"                => ''
                    "(etcd_leader|deploy_path)"\\)           => ''
                    currentStep:                             => OperatorText.java
                    """)
    void onlyTheseFilesMatch(String regex, String files) throws IOException {
        Pattern pattern = Pattern.compile(regex);
        Set<String> found = new TreeSet<>();
        for (String module : List.of(".", "client")) {
            try (Stream<Path> all = Files.walk(Path.of(module, "src/main/java"))) {
                for (Path file : all.filter(Files::isRegularFile).toList()) {
                    if (pattern.matcher(Files.readString(file)).find()) {
                        found.add(file.getFileName().toString());
                    }
                }
            }
        }
        assertEquals(files, String.join(" ", found), regex);
    }
}
