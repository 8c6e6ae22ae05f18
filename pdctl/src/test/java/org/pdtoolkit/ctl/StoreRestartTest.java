package org.pdtoolkit.ctl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests the failures of {@code store restart}, {@code store maintenance} and {@code wait restart}.
 */
@Tag("slow")
class StoreRestartTest {
    private static final String RESTART = "printf x >>$STORE_ID";

    @TempDir Path home;
    private RestartableStores pd;

    @BeforeEach
    void start() throws IOException {
        pd = new RestartableStores(home);
    }

    @AfterEach
    void stop() {
        pd.close();
    }

    private Cli run(String line, String... more) {
        List<String> words =
                new ArrayList<>(List.of(("-u " + pd.url() + " " + line).split(" ", -1)));
        words.addAll(List.of(more));
        return Cli.run(
                Map.of("HOME", home.toString()),
                InputStream.nullInputStream(),
                words.toArray(String[]::new));
    }

    private Cli restart(String flags, String command) {
        return run(("store restart " + flags).strip(), "--exec", "cd '" + home + "'; " + command);
    }

    private static void assertExit(int exit, String text, Cli result) {
        assertEquals(exit, result.exit(), result.err());
        assertTrue(result.err().contains(text), result.err());
    }

    private String restarts() throws IOException {
        StringBuilder counts = new StringBuilder();
        for (Path file : List.of(home.resolve("1"), home.resolve("2"))) {
            counts.append(Files.exists(file) ? Files.size(file) : 0);
        }
        return counts.toString();
    }

    @ParameterizedTest
    @CsvSource({
        "store maintenance begin 1 --for 48h --wait 36h, 0",
        "store maintenance begin 1 --for 169h, 2",
        "store maintenance begin 1 --wait 36h, 0",
        "store maintenance begin 1 --wait=36h, 0",
        "store maintenance begin 1 --wait 0s, 2"
    })
    void aDurationMayExceedADay(String line, int exit) {
        assertExit(exit, "", run(line));
    }

    @Test
    void anotherUserRenewsAndEndsAMaintenanceWithANote() {
        pd.maintenance.put("1", "bob@elsewhere");
        assertExit(0, "by bob@elsewhere", run("store maintenance begin 1"));
        assertExit(7, "by bob@elsewhere", run("store maintenance begin 1 --exclusive"));
        assertEquals(Map.of("1", "bob@elsewhere"), pd.maintenance);
        assertExit(0, "by bob@elsewhere", run("store maintenance end 1"));
        assertEquals(Map.of(), pd.maintenance);
    }

    @ParameterizedTest
    @CsvSource({"bob@elsewhere (exclusive)", "bob@elsewhere (restart)"})
    void aHeldMaintenanceIsEndedOnlyByForce(String owner) {
        pd.maintenance.put("1", owner);
        for (String command : List.of("begin 1", "end 1", "end 1 --now")) {
            assertExit(7, "by bob@elsewhere", run("store maintenance " + command));
        }
        assertEquals(Map.of("1", owner), pd.maintenance);
        assertExit(0, "", run("store maintenance end 1 --force"));
        assertEquals(Map.of(), pd.maintenance);
    }

    @Test
    void valuesReachTheCommandAsVariablesAndItsOutputStaysOutOfTheResult() {
        Cli done =
                restart(
                        "2 -o json",
                        RESTART
                                + "; printf '%s|' \"$STORE_HOST\" \"$STORE_LABELS\""
                                + " \"$STORE_LABEL_K8S_IO_A_B\"");

        assertExit(
                0,
                "store 2 | " + RestartableStores.ADDRESS + "|k8s.io/a-b=$HOME,zone=z1|$HOME|",
                done);
        assertFalse(Files.exists(home.resolve("hacked")));
        assertFalse(done.out().contains("zone=z1"), done.out());
    }

    @Test
    void aFailureStopsTheRestartAndResumeRepeatsNoRestart() throws IOException {
        assertExit(9, "store 2 exited with 1", restart("", RESTART + "; test $STORE_ID = 1"));
        assertEquals(Map.of(), pd.maintenance);

        assertExit(0, "store 2: restarted by the earlier run", restart("--resume", RESTART));
        assertEquals("11", restarts());
        assertExit(3, "no unfinished restart", restart("--resume", RESTART));
    }

    @Test
    void aCommandThatRestartsNothingIsAFailure() throws IOException {
        assertExit(
                5,
                "its start time is unchanged",
                restart("--wait 3s", "[ $STORE_ID = 1 ] || " + RESTART));

        assertEquals("00", restarts());
        assertEquals(Map.of(), pd.maintenance);
    }

    @Test
    void aCommandThatHangsIsEnded() {
        assertExit(5, "still running at the --wait limit", restart("--wait 1ms", "exec sleep 600"));

        assertEquals(Map.of(), pd.maintenance);
    }

    @ParameterizedTest
    @CsvSource({
        "store_down,   '',      7, not ok to stop",
        "a_newer_kind, '',      7, not ok to stop",
        "not_reported, '',      5, because not_reported",
        "'',           leading, 5, leaders left to move: 1"
    })
    void nothingStopsUnlessItIsSafe(String cause, String fault, int exit, String text)
            throws IOException {
        pd.cause = cause;
        pd.faults.add(fault);

        assertExit(exit, text, restart("--wait 1ms", RESTART));
        assertExit(exit, text, run("store maintenance begin 1 --wait 1ms"));

        assertEquals("00", restarts());
        assertEquals(Map.of(), pd.maintenance);
    }

    @Test
    void anotherUsersMaintenanceIsNeverEnded() throws IOException {
        pd.maintenance.put("2", "ana");
        pd.faults.add("leading");

        assertExit(7, "store 2 is in maintenance", restart("", RESTART));
        assertExit(5, "by ana", run("store maintenance begin 1 2 --wait 1ms"));
        assertExit(5, "leaders left", run("store maintenance begin 1 --wait 1ms"));

        assertEquals(Map.of("2", "ana"), pd.maintenance);
        assertEquals("00", restarts());
    }

    @ParameterizedTest
    @CsvSource({"silent, has not sent a new heartbeat", "busy, is busy", "lagging, is catching up"})
    void aStoreThatIsUpWithANewStartTimeMayNotBeBack(String fault, String text) throws IOException {
        pd.maintenance.put("1", "ana");
        Files.writeString(home.resolve("1"), "x");
        pd.faults.add(fault);

        for (String wait : List.of("wait restart 1", "store maintenance end 1 --force")) {
            // The first poll never succeeds, and a slow machine may have no time for a second.
            Cli waited = run(wait + " --wait 400ms");
            assertEquals(5, waited.exit(), waited.err());
            assertTrue(
                    waited.err().matches("(?s).*timed out: store 1 (" + text + "|has not sent).*"),
                    waited.err());
        }
        assertEquals(Set.of("1"), pd.maintenance.keySet());
        assertEquals(0, run("store maintenance end 1 --now --force").exit());
        assertEquals(Map.of(), pd.maintenance);
    }

    @Test
    void waitRestartNeedsAnotherStartTime() {
        assertExit(5, "start time is unchanged", run("wait restart 1 --wait 1ms"));
        assertExit(
                5,
                "start time is unchanged",
                run("wait restart 1 --previous-start 100 --wait 1ms"));
        pd.maintenance.put("1", "ana");
        assertEquals(0, run("wait restart 1 --previous-start 99").exit());
    }

    @Test
    void aDryRunAndADeclinedPromptChangeNothing() throws IOException {
        Cli plan = restart("--by zone --dry-run --jq [.stores[].step]", RESTART);
        assertEquals("[1,1]\n", plan.out(), plan.err());
        pd.cause = "majority";
        assertExit(7, "because majority", restart("--dry-run", RESTART));
        assertEquals(0, run("context add prod --confirm always").exit());
        assertExit(7, "pass --yes", restart("", RESTART));

        assertEquals("00", restarts());
        assertExit(3, "no unfinished restart", restart("--resume", RESTART));
    }

    @ParameterizedTest
    @CsvSource({
        "store restart,                         2, --exec is missing",
        "store restart 1 --resume --exec true,  2, takes no store ids",
        "store restart 3 --exec true,           3, store 3 does not exist",
        "store restart --by zoen --exec true,   3, has the label zoen",
        "store maintenance begin,               2, no store is given",
        "store maintenance begin 1 --for 30,    2, not a valid duration",
        "store maintenance end 3,               3, store 3 does not exist",
        "wait restart 1 --previous-start null,  2, expected Unix seconds"
    })
    void badInputIsRejected(String line, int exit, String text) {
        assertExit(exit, text, run(line));
    }
}
