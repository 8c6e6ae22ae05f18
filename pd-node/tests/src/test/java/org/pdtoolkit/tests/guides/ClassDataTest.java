package org.pdtoolkit.tests.guides;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Checks what an installation asks of Java 25. A script stands in for it, because CI has Java 17.
 */
class ClassDataTest {
    private static final String INSTALLATION =
            """
            mkdir -p scripts {pd-node,pdctl}/lib "$JVM/bin"
            cp "$ROOT"/scripts/{class-data,lib.sh} scripts
            touch {pd-node,pdctl}/lib/{pd,netty,picocli}.jar
            for name in pd-node pdctl; do
              printf '%s\\n' 'A id: 1' '@lambda-proxy A run' "$ENTRY" >$name/$name.classes
            done
            echo 'JAVA_VERSION="25"' >"$JVM/release"
            cat >"$JVM/bin/java" <<'END'
            #!/bin/bash
            for flag; do
              [[ $flag != *ClassListFile=* ]] || list=${flag#*=}
              [[ $flag != *ArchiveFile=* ]] || archive=${flag#*=}
            done
            echo "$*" | cat - "$list" >"$archive"
            END
            chmod +x "$JVM/bin/java"
            JAVA_HOME=$PWD/$JVM scripts/class-data
            cat pd-node/pd-node.jsa
            """;

    @TempDir private Path home;

    @ParameterizedTest
    @CsvSource({
        "runtime, @cp A 1, true",
        "runtime, B, false",
        "jdk, @cp A 1, false",
        "jdk, B, false"
    })
    void linksClassesOnlyWithTheConstantsThatThisJvmResolved(
            String jvm, String entry, boolean linked) {
        String variables = "ROOT='%s' JVM=%s ENTRY='%s'; ".formatted(GuideHost.ROOT, jvm, entry);
        String dump = new Shell(home, List.of()).run(variables + INSTALLATION);
        assertEquals(linked, dump.contains("-XX:+AOTClassLinking"), dump);
        assertEquals(linked, dump.contains("@cp "), dump);
        assertTrue(dump.contains("@lambda-proxy"), dump);
    }
}
