package org.pdtoolkit.ctl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests that {@code --dry-run} prints the write request and sends only reads. */
class DryRunTest {
    private final PdServer pd = PdServer.abbreviated();

    @AfterEach
    void stop() {
        pd.close();
    }

    @ParameterizedTest
    @CsvSource(
            useHeadersInDisplayName = true,
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    LINE                        | SENDS
                    store delete 4              | DELETE /pd/api/v1/store/4
                    store weight 4 1 2 | POST /pd/api/v1/store/4/weight {"leader":1,"region":2}
                    member delete name pd3      | DELETE /pd/api/v1/members/name/pd3
                    member leader transfer pd2  | POST /pd/api/v1/leader/transfer/pd2
                    """)
    void nothingIsChanged(String line, String sends) {
        pd.on("GET /pd/api/v1/members", 200, Bodies.members("pd1"));

        Cli cli = Cli.atTerminal("", ("-u " + pd.url() + " --dry-run " + line).split(" "));

        assertEquals(0, cli.exit(), cli.err());
        assertTrue(cli.out().endsWith(": " + sends + "\n"), cli.out());
        assertTrue(pd.requests().stream().allMatch(r -> r.startsWith("GET ")));
    }

    private Cli dryRun(String line) {
        return Cli.run(("-u " + pd.url() + " --dry-run " + line).split(" "));
    }

    @Test
    void printsTheServersReport() {
        pd.on(
                "GET /pd/api/v1/dry-run",
                200,
"""
{"checked": true, "status": 200, "response": "", "forecast": null,
 "warnings": ["too few"], "unchecked": ["luck"],
 "changes": [{"name": "store 4", "before": {"state": "Up", "zone": "z"},
              "after": {"state": "Offline", "zone": "z"}}],
 "regions": [{"action": "move-peer", "count": 7, "size_mib": 672, "examples": [2, 9]}]}
""");

        Cli cli = dryRun("store delete 4");

        assertEquals(
                """
                would delete store 4: DELETE /pd/api/v1/store/4
                  change store 4: state Up -> Offline
                  move a peer of 7 regions (672 MiB): 2, 9, ...
                  warning: too few
                """,
                cli.out());
        assertEquals("note: not checked: luck\n", cli.err());
    }

    @Test
    void withoutServerSupportShowsTheOldValueAndSaysWhatIsUnchecked() {
        pd.on("GET /pd/api/v1/config", 200, "{\"schedule\":{\"leader-schedule-limit\":4}}")
                .on("GET /pd/api/v1/store/99", 404, "\"store 99 not found\"");

        Cli cli = dryRun("config set leader-schedule-limit 8");

        assertTrue(
                cli.out().endsWith("change schedule.leader-schedule-limit: 4 -> 8\n"), cli.out());
        assertTrue(
                cli.err().startsWith("note: not checked: whether the server accepts"), cli.err());
        assertEquals(3, dryRun("store delete 99").exit());
        assertTrue(pd.requests().stream().allMatch(r -> r.startsWith("GET ")));
    }

    @Test
    void readsAreAsAlways() {
        String cluster = "{\"id\":7,\"max_peer_count\":3}";
        pd.on("GET /pd/api/v1/cluster", 200, cluster);

        assertEquals(cluster + "\n", Cli.run("-u", pd.url(), "--dry-run", "cluster").out());
    }
}
