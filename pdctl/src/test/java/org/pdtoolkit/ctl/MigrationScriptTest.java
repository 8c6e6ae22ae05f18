package org.pdtoolkit.ctl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Kills the migration script before each of its renames and unit changes, restarts what a reboot or
 * an operator could restart, and runs the script again. The directories are real, and the programs
 * are a model that reports lost writes, empty members and both programs running. {@code
 * MigrateGuideTest} runs the script with real servers.
 */
@Tag("long")
@Timeout(3_600)
class MigrationScriptTest {
    private static final String SETUP =
            """
            mkdir tools running enabled bin lib pd
            install "$STAND_IN" tools/stand-in
            for name in ssh sudo chown sync mv systemctl tiup pdctl pd-node etcdutl; do
              ln -s stand-in tools/$name
            done
            echo pd-node >bin/pd-server && tar -czf package.tar.gz -C bin pd-server
            echo pd-server >bin/pd-server
            echo 0 >acknowledged
            : >violations
            for n in 1 2 3; do
              mkdir -p pd/pd$n/member && echo pd-server 0 >pd/pd$n/member/data
              systemctl enable $UNIT@pd$n && systemctl start $UNIT@pd$n
            done
            """;

    @TempDir Path directory;
    private Path world;
    private String unit;
    private String output;

    @ParameterizedTest
    @CsvSource({"systemd, move", "systemd, back", "tiup, move", "tiup, back"})
    void anInterruptionAtAnyStepIsResumedOrRolledBack(String deployment, String command)
            throws Exception {
        createWorld(deployment);
        succeed(command.equals("back") ? "bash migrate.sh move" : "true");
        succeed("cp -a . ../initial");
        int step = 1;
        for (;
                run("KILL_AT=" + step + " setsid -w bash migrate.sh " + command + "; exit $?") != 0;
                step++) {
            assertEquals(0, run("test $(wc -l <calls) -ge " + step), "failed by itself");
            // Only a power failure separates two renames. Otherwise an operator may start any unit.
            succeed(
                    "flock migrate.sh.state/lock true; rm -f running/*;"
                            + " for n in 1 2 3; do for u in $UNIT@pd$n pd-node@pd$n; do"
                            + " if [[ -e enabled/$u ]] || ! compgen -G '*/*.placeholder'; then"
                            + " systemctl start $u; fi;"
                            + " done; done; pdctl client || true");
            boolean move = step % 2 == 0;
            succeed("bash migrate.sh " + (move ? "move" : "back"));
            assertServing(move ? "pd-node" : "pd-server", "after step " + step);
            succeed("find . -mindepth 1 -delete; cp -a ../initial/. .");
        }
        assertServing(command.equals("move") ? "pd-node" : "pd-server", "without an interruption");
        assertTrue(step > 25, "only " + step + " steps");
    }

    @ParameterizedTest
    @CsvSource({"systemd", "tiup"})
    void discardReturnsToTheOldDataOnlyIfTheNewMembersCannotStart(String deployment)
            throws Exception {
        createWorld(deployment);
        assertNotEquals(0, run("bash migrate.sh discard"));
        assertNotEquals(0, run("touch broken-pd-node; bash migrate.sh move"));
        assertTrue(output.contains("'discard' returns to pd-server"), output);
        succeed("bash migrate.sh discard");
        assertServing("pd-server", "after discard");

        assertNotEquals(0, run("bash migrate.sh move"));
        succeed(
                "rm broken-pd-node; for n in 1 2 3; do systemctl start $UNIT@pd$n;"
                        + " systemctl start pd-node@pd$n; done");
        assertNotEquals(0, run("bash migrate.sh discard"));
        assertTrue(output.contains("may have served"), output);
        succeed("bash migrate.sh move");
        assertServing("pd-node", "after the repair");
    }

    @Test
    void nothingIsStoppedIfTheHostsOrTheClusterDifferFromThePlan() throws Exception {
        createWorld("systemd");
        Map<String, String> mistakes =
                Map.of(
                        "sed -i s/^cluster_id=7/cluster_id=8/ migrate.sh", "serve cluster 7, not 8",
                        "sed -i '/^member pd3/d' migrate.sh", "update the member lines",
                        "sed -i s/pd-server@pd2/other/ migrate.sh", "other is not active",
                        "sed -i s,/pd/pd2,/pd/none, migrate.sh", "is not the data directory",
                        "mkdir lib/pd2 && touch lib/pd2/FORMAT", "is not empty",
                        "mkdir etc && touch etc/pd2.toml", "was not written by this script");
        succeed("cp -a . ../initial");
        for (Map.Entry<String, String> mistake : mistakes.entrySet()) {
            assertNotEquals(0, run(mistake.getKey() + "; bash migrate.sh move"));
            assertTrue(output.contains(mistake.getValue()), output);
            assertServing("pd-server", mistake.getKey());
            succeed("find . -mindepth 1 -delete; cp -a ../initial/. .");
        }
    }

    @Test
    void aFailureBeforeTheNewMembersStartIsUndoneAtOnce() throws Exception {
        createWorld("systemd");
        succeed("printf '#!/bin/sh\\nexit 1\\n' >tools/tar; chmod +x tools/tar");
        assertEquals(1, run("bash migrate.sh move"), output);
        assertTrue(output.contains("pd-server serves the cluster again"), output);
        assertServing("pd-server", "after the failure");
    }

    private void assertServing(String program, String when) throws Exception {
        String log = output;
        succeed("pdctl client; cat violations running/*; diff <(ls running) <(ls enabled)");
        assertEquals(
                List.of(program, program, program), output.lines().toList(), when + "\n" + log);
    }

    private void createWorld(String deployment) throws Exception {
        world = Files.createDirectory(directory.resolve("world"));
        unit = deployment.equals("tiup") ? "tiup" : "pd-server";
        StringBuilder cluster =
                new StringBuilder(
                        "cluster_id=7\npdctl_flags=()\ndeployment="
                                + deployment
                                + "\ntiup_cluster=tidb\ntiup_package=$WORLD/package.tar.gz\n");
        for (int n = 1; n <= 3; n++) {
            cluster.append(
                    "member pdN hN URL pN UNIT@pdN $WORLD/pd/pdN $WORLD/bin\n"
                            .replace("UNIT", unit)
                            .replace("N", Integer.toString(n))
                            .replace("URL", PdServer.unusedUrl()));
        }
        Files.writeString(
                world.resolve("migrate.sh"),
                Files.readString(Path.of("src/main/resources/migrate.bash"))
                        .replace("# @CLUSTER@\n", cluster)
                        .replace("/var/lib/pd-node", world + "/lib")
                        .replace("/etc/pd-node", world + "/etc"));
        succeed(SETUP);
    }

    private void succeed(String script) throws Exception {
        assertEquals(0, run("set -e\n" + script), () -> script + "\n" + output);
    }

    private int run(String script) throws IOException, InterruptedException {
        Path log = directory.resolve("output");
        ProcessBuilder builder =
                new ProcessBuilder("bash", "-c", script)
                        .directory(world.toFile())
                        .redirectErrorStream(true)
                        .redirectOutput(log.toFile());
        Map<String, String> environment = builder.environment();
        environment.keySet().removeIf(name -> name.startsWith("MIGRATE_"));
        environment.put("PATH", world + "/tools:" + environment.get("PATH"));
        environment.put("WORLD", world.toString());
        environment.put("UNIT", unit);
        environment.put(
                "STAND_IN",
                Path.of("src/test/resources/migrate/stand-in").toAbsolutePath().toString());
        int exit = builder.start().waitFor();
        output = Files.readString(log);
        return exit;
    }
}
