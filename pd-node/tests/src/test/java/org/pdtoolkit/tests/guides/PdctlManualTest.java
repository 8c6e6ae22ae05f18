package org.pdtoolkit.tests.guides;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pdtoolkit.config.ConfigLoader;
import org.pdtoolkit.tests.support.Elections;

/** Runs what the manual of pdctl promises to scripts, on one shared cluster. */
class PdctlManualTest {
    private static final String LISTS =
            "member, member list, member status, member history, health, store, store 1,"
                    + " store check up, region, region scan, region topsize, region store 1,"
                    + " config placement-rules show, config placement-rules rule-group show,"
                    + " events --since 1h, audit, kv get /pd/ --prefix --keys-only --limit 1";

    /** Kills a restart while its command runs, after checking that it holds the store. */
    private static final String KILLED_RESTART =
            """
            USER=ana pdctl store restart 3 --exec 'echo $$ >running; exec sleep 600' &
            restart=$!
            until [[ -s running ]]; do kill -0 $restart; sleep 0.1; done
            USER=bob pdctl store maintenance end 3 --now && code=0 || code=$?
            kill -KILL $restart "$(<running)"
            test $code = 7
            """;

    @Test
    void whatTheManualPromisesToScriptsWorks(@TempDir Path directory) throws IOException {
        try (GuideHost host = new GuideHost(directory)) {
            host.startCluster(
                    "election-interval = \"" + Elections.SLOW_SECONDS + "s\"", "lease = 20");
            host.startStores("--stores=3", "--regions=4");
            theManualsExamplesWork(host);
            everyDefaultColumnCanBeSelected(host);
            aKilledRestartLetsGoOfItsStore(host);
        }
    }

    private static void theManualsExamplesWork(GuideHost host) {
        Guide manual = new Guide(host, Guide.FOLDER.resolveSibling("PDCTL.md"));
        host.await("pdctl store ok-to-stop 3");
        String first = manual.run("First steps");
        assertTrue(first.contains("schedule.leader-schedule-limit"), first);
        assertFalse(host.run("pdctl config show changed").contains("leader-schedule-limit"));
        String scripts = manual.run("Scripts");
        assertTrue(scripts.contains("store 3 is Up\n"), scripts);
        assertTrue(scripts.matches("(?s).*\n1\t\\S+\n.*"), scripts);
        assertTrue(scripts.contains(",leader\n"), scripts);
        String members = host.run("pdctl member list -o table");
        assertEquals(
                3,
                members.lines().filter(row -> row.endsWith(" " + ConfigLoader.release())).count(),
                members);
    }

    /** Compares the columns that pdctl declares with the fields that a cluster returns. */
    private static void everyDefaultColumnCanBeSelected(GuideHost host) {
        for (String list : LISTS.split(", ", -1)) {
            // The fields of the response's records, whatever pdctl declares.
            String records =
                    "'if type == \"array\" then . elif .kind then [.] else"
                            + " .members // .stores // .regions // .kvs // [.] end | .[]'";
            String header = header(host, list + " -o csv --jq " + records);
            String selected = host.awaitPdctl(list + " -o csv --columns " + header, output -> true);
            List<String> lines =
                    selected.lines().filter(line -> !line.startsWith("note:")).toList();
            assertEquals(header, lines.get(0), list);
            assertTrue(lines.size() > 1, list + " has no rows");
        }
    }

    private static String header(GuideHost host, String command) {
        return host.awaitPdctl(command, output -> true)
                .lines()
                .filter(line -> !line.startsWith("note:"))
                .findFirst()
                .orElseThrow();
    }

    private static void aKilledRestartLetsGoOfItsStore(GuideHost host) {
        host.run(KILLED_RESTART);
        host.await("sleep 2; USER=bob pdctl store maintenance begin 3");
        GuideHost.Result resumed =
                host.attempt("USER=ana pdctl store restart --resume --exec false");
        assertEquals(7, resumed.exitCode(), resumed.output());
        assertTrue(host.run("pdctl store maintenance").contains("bob@"));
    }
}
