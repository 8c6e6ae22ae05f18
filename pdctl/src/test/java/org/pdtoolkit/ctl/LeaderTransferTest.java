package org.pdtoolkit.ctl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pdtoolkit.ctl.client.Json;

/** Tests that leader transfer and resign wait for the new leader, and report a timeout. */
class LeaderTransferTest {
    private static final String MEMBERS = "GET /pd/api/v1/members";
    private static final String TO_PD2 = "POST /pd/api/v1/leader/transfer/pd2";
    private static final String RESIGN = "POST /pd/api/v1/leader/resign";

    private final PdServer pd = PdServer.abbreviated();

    @AfterEach
    void stop() {
        pd.close();
    }

    private Cli run(String... words) {
        String[] all = new String[words.length + 4];
        System.arraycopy(new String[] {"-u", pd.url(), "member", "leader"}, 0, all, 0, 4);
        System.arraycopy(words, 0, all, 4, words.length);
        return Cli.run(all);
    }

    private long posts() {
        return pd.requests().stream().filter(r -> r.startsWith("POST")).count();
    }

    @Test
    void transferWaitsThroughAnElectionUntilTheMemberLeads() {
        pd.on(MEMBERS, 200, Bodies.members("pd1"))
                .on(MEMBERS, 200, Bodies.members("pd1"))
                .on(MEMBERS, 503, "no leader")
                .on(MEMBERS, 200, Bodies.members(""))
                .on(MEMBERS, 200, Bodies.members("pd2"))
                .on(TO_PD2, 200, "\"The transfer command is submitted.\"\n");

        Cli cli = run("transfer", "pd2");

        assertEquals(0, cli.exit(), cli.err());
        assertEquals("Success!\n", cli.out());
        assertEquals("", cli.err());
        assertEquals(1, posts());
        assertEquals(6, pd.requests().size());
    }

    @Test
    void transferToAnUnknownMemberSendsNothing() {
        pd.on(MEMBERS, 200, Bodies.members("pd1"));

        Cli cli = run("transfer", "pd22");

        assertEquals(3, cli.exit());
        assertTrue(cli.err().contains("no member named 'pd22'; the members are pd1, pd2, pd3"));
        assertTrue(cli.err().contains("did you mean pd2?"), cli.err());
        assertEquals(List.of(MEMBERS), pd.requests());
    }

    @Test
    void transferToTheLeaderIsASuccessWithANote() {
        pd.on(MEMBERS, 200, Bodies.members("pd2"));

        Cli cli = run("transfer", "pd2");

        assertEquals(0, cli.exit());
        assertEquals("Success!\n", cli.out());
        assertEquals("note: pd2 is already the leader\n", cli.err());
        assertEquals(0, posts());
    }

    @Test
    void aTransferThatDoesNotHappenInTimeHasAnUnknownOutcome() {
        pd.on(MEMBERS, 200, Bodies.members("pd1")).on(TO_PD2, 200, "\"ok\"");

        Cli cli = run("transfer", "pd2", "--wait", "120ms");

        assertEquals(5, cli.exit(), cli.err());
        assertEquals("", cli.out());
        assertTrue(cli.err().contains("within 120ms: the leader is pd1"), cli.err());
    }

    @Test
    void noWaitReturnsOnceAccepted() {
        pd.on(MEMBERS, 200, Bodies.members("pd1")).on(TO_PD2, 200, "\"ok\"").on(RESIGN, 200, "");

        assertEquals("Success!\n", run("transfer", "pd2", "--no-wait").out());
        assertEquals("Success!\n", run("resign", "--no-wait").out());
        assertEquals(4, pd.requests().size());
    }

    @Test
    void aRefusedTransferIsAFailure() {
        pd.on(MEMBERS, 200, Bodies.members("pd1"))
                .on(TO_PD2, 500, "\"no valid pd to transfer etcd leader\"\n");

        Cli cli = run("transfer", "pd2");

        assertEquals(1, cli.exit());
        assertTrue(cli.err().contains("[500] no valid pd to transfer etcd leader"), cli.err());
    }

    @Test
    void aHigherPriorityElsewhereIsRemarkedUpon() {
        pd.on(MEMBERS, 200, Bodies.members("pd1", 10, "pd1", "pd2"))
                .on(MEMBERS, 200, Bodies.members("pd2", 10, "pd1", "pd2"))
                .on(TO_PD2, 200, "\"ok\"");

        Cli cli = run("transfer", "pd2", "-o", "json");

        assertEquals(0, cli.exit(), cli.err());
        assertEquals("pd2", Trees.text(Json.parse(cli.out()), "leader"));
        assertTrue(cli.err().startsWith("note: pd1 has a higher leader priority (10)"), cli.err());
    }

    @Test
    void resignWaitsForAnotherLeader() {
        pd.on(MEMBERS, 200, Bodies.members("pd1"))
                .on(MEMBERS, 200, Bodies.members("pd1"))
                .on(MEMBERS, 200, Bodies.members("pd3"))
                .on(RESIGN, 200, "\"The resign command is submitted.\"\n");

        Cli cli = run("resign", "-o", "json");

        assertEquals(0, cli.exit(), cli.err());
        assertEquals("pd3", Trees.text(Json.parse(cli.out()), "leader"));
        assertEquals("pd1", Trees.text(Json.parse(cli.out()), "previous_leader"));
    }

    @Test
    void resignOfASingleMemberSaysThatNothingMoves() {
        pd.on(MEMBERS, 200, Bodies.members("pd1", 0, "pd1")).on(RESIGN, 200, "\"ok\"");

        Cli cli = run("resign");

        assertEquals(0, cli.exit());
        assertEquals("Success!\n", cli.out());
        assertTrue(cli.err().contains("pd1 is the only member"), cli.err());
    }

    @Test
    void aTerminalShowsTheNewLeaderAndNoMissingOne() {
        pd.on(MEMBERS, 200, Bodies.members("pd1")).on(TO_PD2, 200, "");
        for (int i = 0; i < 3; i++) {
            pd.on(MEMBERS, 503, "no leader");
        }
        pd.on(MEMBERS, 200, Bodies.members("pd2"));
        Cli cli = Cli.onTerminal(80, "-u", pd.url(), "member", "leader", "transfer", "pd2");
        assertTrue(
                cli.out().startsWith("Success! pd2 leads now; the transfer from pd1 took "),
                cli.out());
        assertEquals("", cli.err());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    5 | true  | pd1 (priority 5) will take over from pd2 (0) within 2m.
                    5 | false | pd2 stays the leader. pd1 has priority 5, but cannot lead now: no
                    0 | true  | pd2 stays the leader: no member has a priority above its 0.
                    """)
    void aTerminalShowsTheEffectOfAPriority(int priority, boolean healthy, String expected) {
        pd.on(MEMBERS, 200, Bodies.members("pd2", priority, "pd1", "pd2"))
                .on("POST /pd/api/v1/members/name/pd1", 200, "")
                .on("GET /pd/api/v1/config", 200, "{\"LeaderPriorityCheckInterval\":\"2m0s\"}")
                .on(
                        "GET /pd/api/v1/health",
                        200,
                        "[{\"name\":\"pd1\",\"health\":" + healthy + "}]");
        String[] words = {"-u", pd.url(), "member", "leader_priority", "pd1", "" + priority};
        String shown = Cli.onTerminal(200, words).out();
        assertTrue(shown.startsWith("Success! " + expected), shown);
        assertEquals(new Cli(0, "Success!\n", ""), Cli.run(words));
    }
}
