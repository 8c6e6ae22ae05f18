package org.pdtoolkit.ctl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvFileSource;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests how PD's responses and connection failures map to output, errors and exit codes. */
class ResponsesTest {
    private final PdServer pd = PdServer.start();

    @AfterEach
    void stop() {
        pd.close();
    }

    /** Run concurrently, because some cases retry for ten seconds. */
    @Execution(ExecutionMode.CONCURRENT)
    @ParameterizedTest
    @CsvFileSource(
            resources = "/tables/refusals.csv",
            useHeadersInDisplayName = true,
            delimiter = '|')
    void aRefusalBecomesItsExitCode(int status, String body, int exit, String says) {
        pd.on("GET /pd/api/v1/leader", status, body == null ? "" : body);

        Cli cli = Cli.run("-u", pd.url(), "member", "leader", "show");

        assertEquals(exit, cli.exit(), cli.err());
        assertEquals("", cli.out());
        assertTrue(cli.err().contains(says), cli.err());
    }

    @ParameterizedTest
    @CsvSource(
            useHeadersInDisplayName = true,
            delimiter = '|',
            textBlock =
                    """
                    LINE                           | EXIT
                    member                         | 4
                    member leader show             | 4
                    member leader transfer pd1     | 4
                    member leader resign           | 4
                    member leader_priority pd1 1   | 4
                    health                         | 4
                    ping                           | 4
                    cluster                        | 4
                    cluster status                 | 4
                    __members                      | 4
                    tso 1                          | 0
                    version                        | 0
                    -V                             | 0
                    help                           | 0
                    member --help                  | 0
                    completion bash                | 0
                    completion zsh                 | 0
                    exit                           | 0
                    """)
    void withNobodyListeningOnlyLocalCommandsSucceed(String line, int exit) {
        String[] words = ("-u " + PdServer.unusedUrl() + " " + line).split(" ");

        Cli cli = Cli.run(words);

        assertEquals(exit, cli.exit(), cli.err());
        assertEquals(exit == 4, cli.err().contains("connection refused"), cli.err());
        assertEquals(exit == 4 || line.equals("exit"), cli.out().isEmpty(), cli.out());
    }

    @Test
    void aReadGoesOnToTheNextAddress() {
        pd.on("GET /pd/api/v1/health", 503, "no leader here")
                .on("GET /pd/api/v1/health", 200, "[]");
        String all = PdServer.unusedUrl() + "," + pd.url() + "," + pd.url();

        Cli cli = Cli.run("-u", all, "health");

        assertEquals(0, cli.exit(), cli.err());
        assertEquals("[]\n", cli.out());
    }

    @Test
    void aReadThatIsRefusedForGoodIsNotRepeated() {
        pd.on("GET /pd/api/v1/members", 404, "\"gone\"");

        Cli cli = Cli.run("-u", pd.url() + "," + pd.url(), "member");

        assertEquals(3, cli.exit());
        assertEquals(1, pd.requests().size());
    }

    @Test
    void allAddressesAreNamedWhenNoneAnswers() {
        String first = PdServer.unusedUrl();
        String second = PdServer.unusedUrl();

        Cli cli = Cli.run("-u", first + "," + second, "health");

        assertEquals(4, cli.exit());
        assertTrue(cli.err().contains(first) && cli.err().contains(second), cli.err());
    }

    @Test
    void aWriteThatWasSentIsNeverSentAgain() {
        String write = "POST /pd/api/v1/members/name/pd1";
        pd.closeWithoutResponse(write);

        Cli cli = Cli.run("-u", pd.url() + "," + pd.url(), "member", "leader_priority", "pd1", "3");

        assertEquals(5, cli.exit(), cli.err());
        assertTrue(cli.err().contains("may have taken effect"), cli.err());
        assertEquals(List.of(write + " {\"leader-priority\":3}"), pd.writes());
    }

    @Test
    void aWriteThatMayHaveReachedTheLeaderIsNotTriedElsewhere() {
        pd.on("POST /pd/api/v1/members/name/pd1", 500, "[PD:apiutil:ErrRedirect]redirect failed");

        Cli cli = Cli.run("-u", pd.url() + "," + pd.url(), "member", "leader_priority", "pd1", "3");

        assertEquals(6, cli.exit(), cli.err());
        assertEquals(1, pd.writes().size());
    }

    @Test
    void aWriteMayStartAtTheNextAddressWhenNothingWasSent() {
        pd.on("POST /pd/api/v1/members/name/pd1", 200, "\"success\"\n");
        String all = PdServer.unusedUrl() + "," + pd.url();

        Cli cli = Cli.run("-u", all, "member", "leader_priority", "pd1", "-3");

        assertEquals(0, cli.exit(), cli.err());
        assertEquals("Success!\n", cli.out());
        assertEquals(
                List.of("POST /pd/api/v1/members/name/pd1 {\"leader-priority\":-3}"),
                pd.requests());
    }

    @Test
    void unresponsiveServerTimesOut() {
        pd.stall("GET /pd/api/v1/health").stall("POST /pd/api/v1/members/name/pd1");

        Cli read = Cli.run("-u", pd.url(), "--timeout", "3s", "health");
        Cli write =
                Cli.run("-u", pd.url(), "--timeout=3s", "member", "leader_priority", "pd1", "1");

        assertEquals(5, read.exit(), read.err());
        assertTrue(read.err().contains("timed out"), read.err());
        assertFalse(read.err().contains("may have taken effect"), read.err());
        assertEquals(5, write.exit(), write.err());
        assertTrue(write.err().contains("may have taken effect"), write.err());
    }

    @Test
    void anUnknownMemberIsAnsweredWithTheKnownOnes() {
        pd.on("GET /pd/api/v1/members", 200, Bodies.members("pd1"))
                .on("POST /pd/api/v1/members/name/pd4", 404, "\"not found, pd: pd4\"\n");

        Cli cli = Cli.run("-u", pd.url(), "member", "leader_priority", "pd4", "1");

        assertEquals(3, cli.exit(), cli.err());
        assertTrue(cli.err().contains("the members are pd1, pd2, pd3"), cli.err());
    }

    @Test
    void fractionsOfAPriorityAreRemarkedUpon() {
        pd.on("POST /pd/api/v1/members/name/a%20b%2Fc", 200, "\"success\"\n");

        Cli cli = Cli.run("-u", pd.url(), "member", "leader_priority", "a b/c", "5.9");

        assertEquals(0, cli.exit(), cli.err());
        assertEquals("Success!\n", cli.out());
        assertEquals("note: PD truncates the priority to an integer; it is now 5\n", cli.err());
    }

    @Test
    void explicitAddressBeatsTheEnvironment() {
        pd.on("GET /pd/api/v1/health", 200, "[]");
        Map<String, String> wrong = Map.of("PD_ADDR", PdServer.unusedUrl());
        Map<String, String> both = Map.of("PD_ADDR", PdServer.unusedUrl(), "PDCTL_PD", pd.url());

        assertEquals(0, Cli.run(wrong, System.in, "health", "-u", pd.url()).exit());
        assertEquals(0, Cli.run(wrong, System.in, "-u", pd.hostAndPort(), "health").exit());
        assertEquals(0, Cli.run(both, System.in, "health").exit());
        assertEquals(4, Cli.run(wrong, System.in, "health").exit());
        assertEquals(
                0,
                Cli.run(Map.of("PD_ADDR", "pd://" + pd.hostAndPort()), System.in, "health").exit());
    }

    @Test
    void theLastOfTwoFlagsCounts() {
        pd.on("GET /pd/api/v1/health", 200, "[]");

        Cli cli = Cli.run("-u", PdServer.unusedUrl(), "health", "--pd=" + pd.url());

        assertEquals(0, cli.exit(), cli.err());
    }

    @Test
    void nonJsonResponseWorksOnlyInRawFormat() {
        pd.on("GET /pd/api/v1/members", 200, "<html>");

        assertEquals("<html>\n", Cli.run("-u", pd.url(), "member").out());
        for (String format : List.of("json", "table")) {
            Cli cli = Cli.run("-u", pd.url(), "member", "-o", format);
            assertEquals(1, cli.exit());
            assertTrue(cli.err().contains("invalid response from PD: not valid JSON"), cli.err());
        }
    }

    @Test
    void identicalFailuresAreReportedTogether() {
        try (PdServer second = PdServer.start()) {
            String call = "GET /pd/api/v1/stores";
            pd.on(call, 500, "[PD:cluster:ErrNotBootstrapped]not bootstrapped");
            second.on(call, 500, "[PD:cluster:ErrNotBootstrapped]not bootstrapped");

            Cli cli = Cli.run("-u", pd.url() + "," + second.url(), "store");

            String both = pd.url() + ", " + second.url() + " returned [500]";
            assertTrue(cli.err().contains(both), cli.err());
        }
    }

    /**
     * Checks that a "not found" error is not retried, even though PD returns it with status 500 for
     * some objects.
     */
    @Test
    void notFoundIsNotRetried() {
        try (PdServer second = PdServer.start()) {
            String call = "GET /pd/api/v2/keyspaces/x";
            pd.on(call, 500, "[PD:keyspace:ErrKeyspaceNotFound]keyspace does not exist");

            Cli cli = Cli.run("-u", pd.url() + "," + second.url(), "keyspace", "show", "name", "x");

            assertEquals(3, cli.exit(), cli.err());
            assertEquals(List.of(), second.requests());
        }
    }

    @ParameterizedTest
    @CsvSource(
            useHeadersInDisplayName = true,
            delimiter = '|',
            textBlock =
                    """
                    NAME                   | HINT
                    balance-leder-schedulr | did you mean 'balance-leader-scheduler'?
                    nosuch                 | 'pdctl scheduler show' lists the running schedulers
                    evict-leader-scheduler | add evict-leader-scheduler STORE' adds it
                    label-scheduler        | 'pdctl scheduler add label-scheduler' adds it
                    """)
    void missingSchedulerGetsAHint(String name, String hint) {
        pd.on("GET /pd/api/v1/schedulers", 200, "[\"balance-leader-scheduler\"]")
                .on("GET /pd/api/v1/scheduler-config/" + name + "/list", 404, "not found");

        Cli cli = Cli.run("-u", pd.url(), "scheduler", "config", name);

        assertEquals(3, cli.exit(), cli.err());
        assertTrue(cli.err().endsWith(hint + "\n"), cli.err());
    }
}
