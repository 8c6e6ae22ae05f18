package org.pdtoolkit.tests.guides;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.pdtoolkit.tests.support.Await;

/** Tests {@code scripts/class-data}. Scripts stand in for a JVM that works, hangs or fails. */
class ClassDataTest {
    private static final String LAYOUT =
            """
            mkdir -p scripts {pd-node,pdctl}/lib "$JVM/bin"
            cp "$ROOT"/scripts/{class-data,lib.sh} scripts
            touch {pd-node,pdctl}/lib/{pd,netty,picocli}.jar
            """;

    private static final String INSTALLATION =
            """
            for name in pd-node/pd-node pd-node/pd-tools pdctl/pdctl; do
              printf '%s\\n' 'A id: 1' '@lambda-proxy A run' "$ENTRY" >$name.classes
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
            cat pd-node/pd-node.jsa pd-node/pd-tools.jsa
            """;

    private static final String TRAINING =
            """
            echo 'JAVA_VERSION="25"' >"$JVM/release"
            cat >"$JVM/bin/java" <<'END'
            #!/bin/bash
            for flag; do
              [[ $flag != *DumpLoadedClassList=* ]] || list=${flag#*=}
            done
            eval "$BEHAVIOR"
            END
            chmod +x "$JVM/bin/java"
            TMPDIR=$PWD JAVA_HOME=$PWD/$JVM scripts/class-data --list lists
            """;

    @TempDir private Path home;

    private GuideHost.Result train(String behavior, int seconds) {
        String variables =
                "export ROOT='%s' JVM=jdk BEHAVIOR='%s' PD_TRAINING_TIMEOUT=%d; "
                        .formatted(GuideHost.ROOT, behavior, seconds);
        return new Shell(home, List.of()).attempt(variables + LAYOUT + TRAINING);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "printf \"java/lang/Object\\n@lambda-pro\" >$list;"})
    void aTrainingThatTimesOutWarnsAndLeavesUsableLists(String recording) throws IOException {
        GuideHost.Result result = train(recording + "exec sleep 600", 1);
        assertEquals(0, result.exitCode(), result.output());
        assertTrue(
                result.output().contains("timed out after 1 s waiting for the certificates"),
                result.output());
        for (String program : List.of("pd-node", "pd-tools", "pdctl")) {
            assertEquals(
                    "java/lang/Object\n",
                    Files.readString(home.resolve("lists/" + program + ".classes")));
        }
    }

    @Test
    void aMemberThatExitsFailsTheTraining() {
        GuideHost.Result result = train("echo A >$list; exit 1", Await.SECONDS);
        assertEquals(1, result.exitCode(), result.output());
        assertTrue(
                result.output().contains("a member of the training run failed"), result.output());
    }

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
        String dump = new Shell(home, List.of()).run(variables + LAYOUT + INSTALLATION);
        assertEquals(linked, dump.contains("-XX:+AOTClassLinking"), dump);
        assertEquals(linked, dump.contains("@cp "), dump);
        assertTrue(dump.contains("@lambda-proxy"), dump);
    }
}
