package org.pdtoolkit.tests.guides;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pdtoolkit.tests.support.Ports;

/** Runs the archives with BusyBox in place of GNU's tools, and without those that macOS lacks. */
@Tag("slow")
class PortabilityTest {
    static final String ONLY_PDCTL = "Only pdctl";
    private static final int PLAYGROUND_PORTS = 22;
    private static final String TOOLS =
            """
            mkdir tools
            for tool in $(busybox --list | grep -vxE 'timeout|flock|nproc|setsid|tac'); do
                ln -s "$(command -v busybox)" "tools/$tool"
            done
            ln -s "$(command -v bash)" "$JAVA_HOME/bin/java" tools
            """;

    @TempDir private Path directory;
    private Path home;
    private Shell shell;

    @BeforeEach
    void createTools() throws IOException {
        home = Files.createDirectory(directory.resolve("my home"));
        Shell gnu = new Shell(home, List.of());
        assumeTrue(gnu.succeeds("command -v busybox"), "busybox is not installed");
        gnu.run(TOOLS + "tar -xzf '" + Packages.archive() + "'; mv pd-toolkit-* toolkit");
        Files.copy(Packages.pdctlArchive(), home.resolve(Packages.pdctlArchive().getFileName()));
        shell = new Shell(home, List.of("env", "-u", "JAVA_HOME", "PATH=" + home + "/tools"));
    }

    @Test
    void pdctlRunsWhereItsArchiveIsUnpacked() {
        assertLaunchersWork();

        assertEquals("", shell.run("find pdctl-*/ -name 'pd-node*' -o -name 'netty*'"));
        shell.run("diff -r {pdctl-*,toolkit}/lib/pd-toolkit/pdctl/lib");
        shell.run("cd pdctl-*/share; ls man/man1/pdctl-region.1 zsh/*/_pdctl fish/*/pdctl.fish");
        shell.run("cd pdctl-*/share/doc/pdctl; grep picocli THIRD-PARTY.txt; ls LICENSE licenses");
    }

    private void assertLaunchersWork() {
        try (GuideHost host = new GuideHost(directory.resolve("host"))) {
            String commands = String.join("", host.guide("install.md").blocks(ONLY_PDCTL, "sh"));
            assertTrue(shell.run(commands).contains("Version: v" + Packages.VERSION));
        }
        String decoded =
                shell.run(
                        "echo 'tso 1' | PD_ADDR=127.0.0.1:" + Ports.free(1) + " pdctl-*/bin/pdctl");
        assertTrue(decoded.contains("logic"), decoded);
        shell.run(
                """
                touch pd1.toml
                echo 'PD_NODE_JAVA_OPTS="-javaagent:/missing.jar -Xss1m"' >pd1.env
                CONFIGURATION_DIRECTORY=$PWD PD_NODE_HEAP=1GiB \\
                    toolkit/bin/pd-node --config pd1.toml --data-dir data --config-check
                """);
    }

    @Test
    @Tag("long")
    void theTrainingAndThePlaygroundNeedNoGnuTool() {
        assertEquals("", shell.run("toolkit/lib/pd-toolkit/scripts/class-data --train"));

        Packages.assertArchivesAreMapped(shell.run(Packages.mainClassSources("toolkit/bin")));
        Packages.assertRunsACluster(shell, home.resolve("toolkit"), Ports.free(PLAYGROUND_PORTS));
    }

    @Test
    @Tag("long")
    @Tag("real")
    void theLaunchersWorkWithBash32AndOtherScriptsAskForANewerOne() {
        assumeTrue(System.getenv("OLD_BASH") != null, "set OLD_BASH to the path of Bash 3.2");
        shell.run("ln -sf \"$OLD_BASH\" tools/bash");

        assertLaunchersWork();
        for (String script : List.of("build", "package", "playground", "test", "class-data")) {
            GuideHost.Result result =
                    shell.attempt("'" + GuideHost.ROOT + "/scripts/" + script + "'");
            assertEquals(2, result.exitCode(), result.output());
            assertTrue(result.output().matches(".*needs Bash 4.4 or newer.*\n"), result.output());
        }
    }
}
