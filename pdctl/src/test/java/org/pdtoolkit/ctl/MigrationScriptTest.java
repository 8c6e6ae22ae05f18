package org.pdtoolkit.ctl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Kills the migration script before each of its renames and unit changes, restarts what a reboot or
 * an operator could restart, and runs the script again. Likewise loses a host at each step. The
 * directories are real, and the programs are a model that reports lost writes, empty members and
 * both programs running. {@code MigrateGuideTest} runs the script with real servers.
 */
@Tag("slow")
@Timeout(3_600)
class MigrationScriptTest {
    private static final String SETUP =
            """
            mkdir -p tools running waiting enabled h{1,2,3}/bin lib pd
            ln -s "$(type -P true)" tools/sync
            echo pd-node >pd-server && tar -czf package.tar.gz pd-server
            echo pd-server | tee h{1,2,3}/bin/pd-server
            echo 0 >acknowledged
            echo pd-server >pinned
            : >violations
            for n in 1 2 3; do
              mkdir -p pd/pd$n/member && echo pd-server 0 >pd/pd$n/member/data
              systemctl enable $UNIT@pd$n && systemctl start $UNIT@pd$n
            done
            """;

    /** Only a power failure separates two renames. Otherwise an operator may start any unit. */
    private static final String START_ANYTHING =
            """
            for n in 1 2 3; do for u in $UNIT@pd$n pd-node@pd$n; do
              if [[ -e enabled/$u ]] || ! compgen -G '*/*.placeholder'; then systemctl start $u; fi
            done; done
            pdctl client || true
            """;

    private static final String RESET = "find . -mindepth 1 -delete; cp -a ../initial/. .";

    @TempDir Path directory;
    private Path world;
    private String unit;
    private String output;

    /** Both directions run the same steps, so one takes the odd steps and the other the even. */
    @ParameterizedTest
    @CsvSource({"systemd, move, 1", "systemd, back, 2"})
    void anInterruptionAtAnyStepIsResumedOrRolledBack(String deployment, String command, int first)
            throws Exception {
        createWorld(deployment);
        succeed(command.equals("back") ? "bash migrate.sh move" : "true");
        succeed("cp -a . ../initial");
        int step = first;
        for (;
                run("KILL_AT=" + step + " setsid -w bash migrate.sh " + command + "; exit $?") != 0;
                step += 2) {
            String log = "failed by itself before step " + step + "\n" + output;
            assertEquals(0, run("test $(wc -l <calls) -ge " + step), log);
            succeed(
                    "flock migrate.sh.state/lock true; rm -f running/* waiting/*\n"
                            + START_ANYTHING);
            // Both commands resume alike, so only every fifth step also pays for another move.
            boolean undone = run("grep -qsv ^stopping migrate.sh.state/phase") != 0;
            boolean move = command.equals("move") ^ undone ^ (step % 5 == 0);
            succeed("bash migrate.sh " + (move ? "move" : "back"));
            assertServing(move ? "pd-node" : "pd-server", "after step " + step);
            succeed(RESET);
        }
        assertServing(command.equals("move") ? "pd-node" : "pd-server", "without an interruption");
        assertTrue(step > 25, "only " + step + " steps");
    }

    @ParameterizedTest
    @CsvSource({"systemd, move, 1", "systemd, back, 2"})
    void theOtherHostsServeIfOneIsLostAtAnyStep(String deployment, String command, int first)
            throws Exception {
        createWorld(deployment);
        succeed(command.equals("back") ? "bash migrate.sh move" : "true");
        succeed("cp -a . ../initial");
        Set<String> outcomes = new TreeSet<>();
        for (int step = first; ; step += 2) {
            // Each of the spare follower, the last follower and the leader is lost in turn.
            int host = (step + command.length() + deployment.length()) % 3 + 1;
            int exit = run("LOSE=h" + host + " LOSE_AT=" + step + " bash migrate.sh " + command);
            String log = "step " + step + "\n" + output;
            if (run("test -e down-h" + host) != 0) {
                assertEquals(0, exit, log);
                break;
            }
            assertEquals(1, exit, log);
            assertTrue(log.contains("pd" + host) && !log.contains("done;"), log);
            assertEquals(0, run("pdctl client && cat violations running/*"), log);
            String program = output.lines().findFirst().orElseThrow();
            assertEquals(List.of(program, program), output.lines().toList(), log);
            assertEquals(
                    0, run("for u in running/*; do test -e enabled/${u#*/} || exit; done"), log);
            outcomes.add(program);

            succeed("rm down-*\n" + START_ANYTHING);
            succeed("bash migrate.sh " + (program.equals("pd-node") ? "move" : "back"));
            assertServing(program, log);
            succeed("test ! -e migrate.sh.state/phase; " + RESET);
        }
        assertEquals(Set.of("pd-node", "pd-server"), outcomes);
    }

    @Tag("long")
    @ParameterizedTest
    @CsvSource({
        "systemd, move, 2",
        "systemd, back, 1",
        "tiup, move, 1",
        "tiup, move, 2",
        "tiup, back, 1",
        "tiup, back, 2"
    })
    void eachDirectionSurvivesAnInterruptionAtItsOtherSteps(
            String deployment, String command, int first) throws Exception {
        anInterruptionAtAnyStepIsResumedOrRolledBack(deployment, command, first);
    }

    @Tag("long")
    @ParameterizedTest
    @CsvSource({
        "systemd, move, 2",
        "systemd, back, 1",
        "tiup, move, 1",
        "tiup, move, 2",
        "tiup, back, 1",
        "tiup, back, 2"
    })
    void eachDirectionSurvivesALostHostAtItsOtherSteps(String deployment, String command, int first)
            throws Exception {
        theOtherHostsServeIfOneIsLostAtAnyStep(deployment, command, first);
    }

    @ParameterizedTest
    @CsvSource({"systemd", "tiup"})
    void discardReturnsToTheOldDataOnlyIfTheNewMembersNeverHadALeader(String deployment)
            throws Exception {
        createWorld(deployment);
        assertNotEquals(0, run("bash migrate.sh discard"));
        assertNotEquals(0, run("touch broken-pd-node; bash migrate.sh move"));
        assertTrue(output.contains("'discard' returns to pd-server"), output);
        succeed("cp -a . ../initial; bash migrate.sh discard");
        assertServing("pd-server", "after discard");

        // One host proves nothing. Two do, and the third follows when it returns.
        assertEquals(1, run(RESET + "; touch down-h2 down-h3; bash migrate.sh discard"));
        assertTrue(output.contains("nothing was discarded"), output);
        assertEquals(1, run("rm down-h2; bash migrate.sh discard"));
        assertTrue(output.contains("pd-server serves the cluster without pd3"), output);
        succeed("pdctl client; rm down-h3 broken-pd-node; bash migrate.sh back");
        assertServing("pd-server", "after the host has returned");

        // The new members serve, and then lose their quorum.
        succeed(RESET + "; rm broken-pd-node\n" + START_ANYTHING);
        assertEquals(1, run("bash migrate.sh discard"));
        assertTrue(output.contains("may have served"), output);
        assertEquals(1, run("rm running/*[23]; bash migrate.sh discard"));
        assertTrue(output.contains("nothing was discarded"), output);
        succeed("pdctl client; bash migrate.sh move");
        assertServing("pd-node", "after the repair");
    }

    @Test
    void aMoveIsNotDoneWhileRoutesAreMissing() throws Exception {
        createWorld("systemd");
        assertEquals(1, run("touch unrouted; bash migrate.sh move"), output);
        assertFalse(output.contains("done;") || output.contains("could not work for"), output);
        assertServing("pd-node", "without routes");
    }

    @Test
    void theRehearsalChecksTiupAndThePackage() throws Exception {
        createWorld("tiup");
        assertRehearsalFinds(
                Map.of(
                        "sed -i s/^tiup_cluster=tidb/tiup_cluster=typo/ migrate.sh",
                                "cluster typo not found",
                        "touch unfit-h2", "pd2: the package does not run on this host"));
    }

    @Test
    void nothingIsStoppedIfTheHostsOrTheClusterDifferFromThePlan() throws Exception {
        createWorld("systemd");
        assertRehearsalFinds(
                Map.of(
                        "sed -i s/^cluster_id=7/cluster_id=8/ migrate.sh", "serve cluster 7, not 8",
                        "sed -i '/^member pd3/d' migrate.sh", "update the member lines",
                        "sed -i s/pd-server@pd2/other/ migrate.sh", "other is not active",
                        "sed -i s,/pd/pd2,/pd/none, migrate.sh", "is not the data directory",
                        "mkdir lib/pd2 && touch lib/pd2/FORMAT", "is not empty",
                        "mkdir etc && touch etc/pd2.toml", "was not written by this script"));
    }

    private void assertRehearsalFinds(Map<String, String> mistakes) throws Exception {
        succeed("cp -a . ../initial");
        for (Map.Entry<String, String> mistake : mistakes.entrySet()) {
            succeed(mistake.getKey());
            for (String command : List.of("rehearse", "move")) {
                assertNotEquals(0, run("bash migrate.sh " + command));
                assertTrue(output.contains(mistake.getValue()), output);
            }
            assertServing("pd-server", mistake.getKey());
            succeed(RESET);
        }
    }

    @ParameterizedTest
    @CsvSource({"systemd", "tiup"})
    void aFailureBeforeTheNewMembersStartIsUndoneAtOnce(String deployment) throws Exception {
        createWorld(deployment);
        succeed("cp -a . ../initial");
        String failingTar =
                "printf '#!/bin/bash\\n[[ $* != *build* ]] && PATH=${PATH#*:} exec tar \"$@\"'"
                        + " >tools/tar; chmod +x tools/tar";
        for (String failure : List.of(failingTar, "touch unrestorable", "touch old-release")) {
            assertEquals(1, run(failure + "; bash migrate.sh move"), output);
            assertTrue(output.contains("pd-server serves the cluster again"), output);
            assertServing("pd-server", failure);
            succeed(RESET);
        }
    }

    /** Unlike the interruptions above, these leave the processes on the hosts running. */
    @ParameterizedTest
    @CsvSource({"systemd", "tiup"})
    @Tag("long")
    void standbysThatOutliveAnInterruptedScriptAreStoppedOrUsed(String deployment)
            throws Exception {
        createWorld(deployment);
        succeed("cp -a . ../initial");
        Set<String> outcomes = new TreeSet<>();
        for (int step = 1;
                run("KILL_AT=" + step + " setsid -w bash migrate.sh move; exit $?") != 0;
                step += 3) {
            succeed("flock migrate.sh.state/lock true");
            if (run("compgen -G 'waiting/*'") == 0) {
                boolean undone = run("grep -qs ^stopping migrate.sh.state/phase") == 0;
                String program = undone ? "pd-server" : "pd-node";
                succeed("bash migrate.sh " + (undone ? "back" : "move"));
                assertServing(program, "after step " + step);
                outcomes.add(program);
            }
            succeed(RESET);
        }
        assertEquals(Set.of("pd-node", "pd-server"), outcomes);
    }

    private void assertServing(String program, String when) throws Exception {
        String log = output;
        succeed(
                "pdctl client; cat violations running/*; diff <(ls running) <(ls"
                        + " enabled); ls waiting");

        assertEquals(
                List.of(program, program, program), output.lines().toList(), when + "\n" + log);
        // TiUP's upgrades must install the program that serves.
        if (unit.equals("tiup")) {
            assertEquals(program, Files.readString(world.resolve("pinned")).strip(), when);
        }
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
            String url = PdServer.unusedUrl();

            cluster.append(
                    "member pdN hN URL pN UNIT@pdN $WORLD/pd/pdN $WORLD/hN/bin\n"
                            .replace("UNIT", unit)
                            .replace("N", Integer.toString(n))
                            .replace("URL", url));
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
                "BASH_ENV",
                Path.of("src/test/resources/migrate/stand-in").toAbsolutePath().toString());
        int exit = builder.start().waitFor();
        output = Files.readString(log);
        return exit;
    }
}
