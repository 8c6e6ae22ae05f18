package org.pdtoolkit.tests.guides;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks which parts {@code scripts/test} runs, and its verdict. A stand-in for Maven reports one
 * test per part, after it has run the commands in the file {@code in-PART}.
 */
class TestScriptTest {
    private static final String SET_UP =
            """
            report=pd-node/tests/src/main/java/org/pdtoolkit/tests/report
            mkdir -p .mvn bin man scripts/bench spi storage-file pdctl $report
            touch pom.xml README.md
            cp "$ROOT"/scripts/{test,test-release.sh,lib.sh} scripts
            cp "$ROOT"/$report/* $report
            echo '#!/bin/sh' | tee scripts/{build,class-data,bench/soak}
            cat >bin/mvn <<'END'
            #!/usr/bin/env bash
            [[ $* =~ -Dtest.part=([^ ]+) ]] && part=${BASH_REMATCH[1]}
            echo "$part" >>parts
            echo "$*" >>arguments
            fail() { outcome='<failure/>'; echo '[ERROR] Tests run: 1, Failures: 1'; }
            [[ ! -e in-$part ]] || . "./in-$part"
            mkdir -p pdctl/target/surefire-reports/$part
            echo "<testsuite time='1'><testcase>$outcome</testcase></testsuite>" \\
                >pdctl/target/surefire-reports/$part/TEST-a.ATest.xml
            END
            chmod +x bin/mvn scripts/{build,class-data,bench/soak}
            """;

    /** Looks like a member until it has been counted. */
    private static final String MEMBER =
            """
            (exec -a java bash -c 'until [[ -s target/test-logs/starts ]]; do read -t 0.1; done' \\
                org.pdtoolkit.server.Main)
            """;

    private static final String RELEASE =
            "scripts/test --release -Dsearch.first=7 -Dsearch.minutes=0";

    private Shell shell;
    private String output;

    @BeforeEach
    void createClone(@TempDir Path home) {
        shell = new Shell(home, List.of());
        shell.run("ROOT='" + GuideHost.ROOT + "'\n" + SET_UP);
    }

    private void inPart(String part, String commands) {
        shell.run("cat >in-" + part + " <<'END'\n" + commands + "\nEND");
    }

    /** Checks the exit code and how the last line begins, and returns the parts that Maven ran. */
    private String run(String command, int exitCode, String verdict) {
        GuideHost.Result result =
                shell.attempt("tee parts arguments </dev/null; PATH=$PWD/bin:$PATH; " + command);
        output = result.output().strip();
        assertEquals(exitCode, result.exitCode(), output);
        assertTrue(output.startsWith(verdict, output.lastIndexOf('\n') + 1), output);
        return shell.run("xargs <parts");
    }

    @Test
    void onlyTheFirstLevelLeavesOutTheStaticChecks() {
        assertEquals("unit smoke", run("scripts/test", 0, "PASSED"));
        assertEquals("2", shell.run("grep -c 'style.skip -Danalysis.skip' arguments"));
        assertFalse(shell.succeeds("grep -w package arguments"));

        run("scripts/test --all unit", 0, "PASSED");
        assertFalse(shell.succeeds("grep -E 'skip|slice' arguments"));
    }

    @Test
    void aFailedPartEndsTheRunAndTheSimulations() {
        inPart("simulation", "exec sleep 3600");
        inPart("integration", "fail");
        String parts = run("scripts/test --all", 1, "FAILED: integration");
        assertEquals("unit smoke integration", parts.replace(" simulation", ""));
        assertTrue(
                output.contains("simulation process tikv-client recorded guides, because"), output);
    }

    @Test
    void aNamedTestRunsInThePartThatCanRunIt() {
        shell.run(
                """
                mkdir -p pdctl/src/test/java/a pd-node/tests/src/test/java/b/guides
                touch pdctl/src/test/java/a/TlsTest.java
                touch pd-node/tests/src/test/java/b/guides/TlsGuideTest.java
                """);
        run("scripts/test TlsTest#typo", 1, "FAILED: no test ran");
        inPart("modules", "echo 'Tests run: 1'");
        assertEquals("build modules", run("scripts/test TlsTest#one", 0, "PASSED"));
        assertTrue(shell.succeeds("grep 'groups=nothing -Dtest=a/TlsTest#one ' arguments"));
        run("scripts/test 'Tls*'", 0, "PASSED");
        assertTrue(
                shell.succeeds(
                        "grep '@guides .*=search .*it.test=b/guides/TlsGuideTest ' arguments"));
        run("scripts/test NoTest", 2, "scripts/test: no test class matches");
    }

    @Test
    void aFailureInTheBackgroundFailsTheRun() {
        inPart("simulation", "exit 3");
        run("scripts/test simulation smoke", 1, "FAILED: simulation");
    }

    @Test
    void aStartAboveTheBudgetFailsTheRun() {
        inPart("smoke", MEMBER);
        run("TEST_STARTS_MAX=1 scripts/test smoke", 0, "PASSED");
        assertEquals(
                "build smoke",
                run("TEST_STARTS_MAX=0 scripts/test smoke process", 1, "FAILED: 1 member"));
    }

    @Test
    @Tag("long")
    void theReleaseCheckResumesAndNamesWhatItLacks() {
        inPart("process", "fail");
        inPart("real", "[[ $TIKV_SERVER == new ]] || outcome='<skipped>set TIKV_SERVER</skipped>'");
        inPart("fuzz", "kill -TERM ${TEST_RUN_PART%:*}");
        assertEquals(
                "build simulation integration process process-timing recorded guides guides-timing"
                        + " real fuzz",
                run(RELEASE, 130, "FAILED: interrupted"));

        shell.run("rm in-fuzz");
        assertEquals(
                "build process process-timing fuzz search-7 search-7-process",
                run(RELEASE, 1, "FAILED: process;"));

        shell.run("rm in-process");
        assertEquals("build process process-timing", run(RELEASE, 0, "INCOMPLETE"));
        assertTrue(output.contains("Not checked:\n  pdctl ATest: set TIKV_SERVER"), output);
        assertEquals("build real", run("TIKV_SERVER=new " + RELEASE, 0, "PASSED"));

        shell.run("mkdir -p pd-node/docs pdctl/src/test; touch pd-node/docs/TESTED.md");
        assertEquals("", run("TIKV_SERVER=new " + RELEASE, 0, "PASSED"));
        shell.run("touch pd-node/docs/PDCTL.md");
        assertEquals("build guides guides-timing real", run(RELEASE, 0, "INCOMPLETE"));
        shell.run("touch pdctl/src/test/data");
        assertEquals("build fuzz", run(RELEASE + " fuzz", 0, "INCOMPLETE"));
        assertTrue(output.contains("the part process: not run"), output);
        assertFalse(output.matches("(?s).*the part (simulation|soak): not run.*"), output);

        assertEquals("build fuzz", run("echo >>pom.xml; " + RELEASE + " fuzz", 0, "INCOMPLETE"));
        assertTrue(output.contains("the part soak: not run"), output);
    }
}
