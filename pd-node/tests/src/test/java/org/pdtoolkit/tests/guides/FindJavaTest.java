package org.pdtoolkit.tests.guides;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests which Java the launchers choose. Scripts stand in for the JVMs. */
class FindJavaTest {
    private static final String LAYOUT =
            """
            mkdir -p scripts {pd-node,pdctl}/lib
            cp "$ROOT"/scripts/{pdctl,pd-node,lib.sh} scripts
            touch {pd-node,pdctl}/lib/{pd,netty,picocli}.jar
            jvm() {
              mkdir -p "$1/bin"
              printf '#!/bin/sh\\necho \\047%s version "%s"\\047 >&2\\n' "$1" "$2" >"$1/bin/java"
              chmod +x "$1/bin/java"
            }
            jvm jdk8/jre 1.8.0_422; jvm wrapper 21.0.2; jvm jdk25 25.0.1
            """;

    @TempDir private Path home;

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    false | jdk8/jre | 2 | is Java 8; Java 25 or newer is needed
                    false | wrapper  | 2 | is Java 21; Java 25 or newer is needed
                    false | missing  | 2 | which has no bin/java
                    false | jdk25    | 0 | jdk25 version
                    true  | jdk8/jre | 0 | runtime version
                    true  | missing  | 0 | runtime version
                    true  | jdk25    | 0 | jdk25 version
                    """)
    void anUnusableJavaIsNamedOrPassedOver(
            boolean packaged, String javaHome, int exit, String says) {
        Shell shell = new Shell(home, List.of());
        shell.run(
                "ROOT='"
                        + GuideHost.ROOT
                        + "'\n"
                        + LAYOUT
                        + (packaged ? "jvm runtime 25.0.1" : ""));
        for (String program : List.of("pdctl", "pd-node")) {
            GuideHost.Result result =
                    shell.attempt(
                            "JAVA_HOME=$PWD/" + javaHome + " scripts/" + program + " --version");
            assertEquals(exit, result.exitCode(), result.output());
            assertTrue(result.output().contains(says), result.output());
        }
    }
}
