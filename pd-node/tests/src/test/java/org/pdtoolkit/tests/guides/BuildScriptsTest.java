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
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks when {@code scripts/build} and {@code scripts/package} run Maven. A stand-in for Maven
 * records its arguments and, like Maven, copies only newer sources and deletes no output.
 */
@Tag("slow")
class BuildScriptsTest {
    /** The names of these directories also have a meaning inside a clone. */
    private static final String CLONE = "my home/src/target/playground";

    private static final String SET_UP =
            """
            mkdir -p .mvn bin man scripts pdctl/dist pd-node/{dist,docs,raft/src/{main/target,test}}
            touch {.,pdctl,pd-node,pd-node/raft}/pom.xml .mvn/jvm.config LICENSE man/pdctl.1 \\
                pd-node/{dist/generate,docs/A.md,raft/src/{main/{A,target/B},test/C}}
            cp "$scripts"/{build,package,lib.sh} scripts
            echo '#!/bin/sh' >scripts/class-data
            cat >bin/mvn <<'END'
            #!/usr/bin/env bash
            echo "$*" >>"$HOME/builds"
            eval "${DURING_BUILD:-}"
            [[ $* == *-Danalysis.skip* ]] && classes=classes-without-analysis || classes=classes
            mkdir -p pd-node/raft/target/$classes {pd-node/server,pdctl}/target/dist/lib
            cp -Ru pd-node/raft/src/main/. pd-node/raft/target/$classes
            touch {pd-node/server,pdctl}/target/dist/lib/pd.jar
            [[ $* == *pdctl/dist* ]] || exit 0
            mkdir -p pdctl/dist/target
            touch pdctl/dist/target/pdctl-0.tar.gz
            [[ $* == *pd-node/dist* ]] || exit 0
            mkdir -p pd-node/dist/target
            touch pd-node/dist/target/pd-toolkit{-0.tar.gz,_0_all.deb,-0.noarch.rpm}
            END
            chmod +x bin/mvn scripts/class-data
            """;

    @TempDir private Path home;

    private Shell shell;

    @BeforeEach
    void createClone() {
        shell = new Shell(home, List.of());
        shell.run("mkdir -p '" + CLONE + "'");
        builds("scripts='" + GuideHost.ROOT.resolve("scripts") + "'\n" + SET_UP);
    }

    /** Runs commands in the clone, and returns the arguments of each Maven run that they cause. */
    private List<String> builds(String commands) {
        shell.run(": >builds; cd '" + CLONE + "'; PATH=$PWD/bin:$PATH\n" + commands);
        return shell.run("cat builds").lines().toList();
    }

    @Test
    void aBuildRecordsTheCommitOfItsOwnRepository() {
        String commit =
                "git -c user.name=test -c user.email=test@localhost"
                        + " commit -q --allow-empty -m test; ";
        shell.run("git init -q; " + commit);
        assertTrue(builds("scripts/build").get(0).contains("-Dbuild.commit=None "));

        String clean =
                builds("git init -q; git add LICENSE; " + commit + "scripts/build --force").get(0);
        String flag = "-Dbuild.commit=" + shell.run("git -C '" + CLONE + "' rev-parse HEAD");
        assertTrue(clean.contains(flag + " "), clean);
        assertTrue(
                builds("echo >>LICENSE; scripts/build --force").get(0).contains(flag + "-dirty "));
    }

    @Test
    void pdctlIsPackagedWithoutTheServer() {
        builds("scripts/build");
        List<String> builds = builds("echo >>pom.xml; test -e \"$(scripts/package --pdctl)\"");

        assertEquals(List.of(false), builds.stream().map(run -> run.contains("pd-node/")).toList());
        assertEquals(1, builds("scripts/build; scripts/build").size());
    }

    @Test
    void nothingIsBuiltAgainWithoutAChangeOfAnInput() {
        assertEquals(1, builds("scripts/package").size());
        assertEquals(List.of(), builds("scripts/package; scripts/build"));
        assertEquals(
                List.of(),
                builds(
                        """
                        mkdir -p .idea playground/pd1 pdctl/target/classes
                        touch .idea/a playground/pd1/log pd-node/raft/src/test/C
                        TZ=JST-9 scripts/package >package.log; scripts/build
                        """));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "echo >>A",
                "rm A",
                "mv A Z",
                "echo new >A; touch -d 2001-01-01 A",
                "touch -d 2001-01-01 Z",
                "rm -r target"
            })
    void aChangedSourceIsBuiltOnceAndLeavesNoStaleOutput(String change) {
        builds("mkdir -p pd-node/raft/target/classes; scripts/package");
        builds("cd pd-node/raft/src/main; " + change);

        assertEquals(1, builds("scripts/build; scripts/build").size());
        builds("diff -r pd-node/raft/{src/main,target/classes}");
        assertEquals(1, builds("scripts/package; scripts/package").size());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "rm man/pdctl.1",
                "mv pd-node/docs/{A,B}.md",
                "chmod +x pd-node/dist/generate",
                "touch scripts/pd-new",
                "rm .mvn/jvm.config",
                "rm pd-node/dist/target/*.deb",
                "echo other >pd-node/dist/target/pd-toolkit-0.tar.gz"
            })
    void aChangeOfAPackagedFileOrOfAPackageIsBuiltOnce(String change) {
        builds("scripts/package; " + change);

        assertEquals(1, builds("scripts/package; scripts/package").size());
    }

    @Test
    void aTrainingThatTimedOutIsReportedAndRepeated() {
        builds("DURING_BUILD='echo class-data: warning: timed out' scripts/package 2>~/errors");
        assertTrue(shell.run("cat errors").contains("class-data: warning: timed out"));
        assertEquals(1, builds("scripts/package; scripts/package").size());
    }

    @Test
    void anIncompleteBuildIsRepeated() {
        assertEquals(2, builds("! DURING_BUILD='exit 1' scripts/package; scripts/package").size());
        assertEquals(1, builds("rm pdctl/target/dist/lib/*; scripts/build; scripts/build").size());
        builds("DURING_BUILD='echo >>pom.xml' scripts/build --force");
        assertEquals(1, builds("scripts/build").size());
    }

    @Test
    void packagingReusesTheClassesOfTheFirstBuildUntilASourceChanges() {
        List<String> first = builds("scripts/build; scripts/package; scripts/build --force");
        List<String> later = builds("echo >>pd-node/raft/src/main/A; scripts/build");

        assertEquals(3, first.size());
        assertTrue(first.stream().allMatch(run -> run.contains("analysis.skip")), first::toString);
        assertFalse(later.get(0).contains("analysis.skip"), later::toString);
    }
}
