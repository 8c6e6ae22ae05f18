package org.pdtoolkit.ctl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests forecasts and confirmations against a server without dry runs. Stores 1 to 4 are in the
 * zones z1, z2, z3 and z1, and the only region is on stores 2, 3 and 4.
 */
class ChangePreviewTest {
    private static final String API = "GET /pd/api/v1/";

    private final PdServer pd = PdServer.abbreviated();

    @BeforeEach
    void serve() {
        String stores =
                IntStream.rangeClosed(1, 4)
                        .mapToObj(ChangePreviewTest::store)
                        .collect(Collectors.joining(",", "{\"stores\":[", "]}"));
        String replication =
                """
                {"max-replicas":3,"location-labels":"zone","isolation-level":"zone",
                 "enable-placement-rules":"true"}\
                """;
        pd.on(API + "stores?state=0&state=1&state=2", 200, stores)
                .on(API + "config", 200, "{\"replication\":" + replication + "}")
                .on(API + "config/replicate", 200, replication)
                .on(API + "config/temporary", 200, "[]")
                .on(
                        API + "config/placement-rule",
                        200,
                        """
                        [{"group_id":"pd","rules":[{"group_id":"pd","id":"default",
                        "role":"voter","count":3,"location_labels":["zone"],
                        "isolation_level":"zone"}]}]\
                        """)
                .on(API + "stores/limit", 200, "{}")
                .on(API + "schedulers", 200, "[]")
                .on(API + "checker/rule", 200, "{\"paused\":false}")
                .on(API + "regions/range-holes", 200, "null")
                .on(
                        API + "regions/key?key=&limit=10240",
                        200,
                        """
                        {"regions":[{"id":9,"approximate_size":1024,"leader":{"id":12,"store_id":2},
                          "peers":[{"id":12,"store_id":2},{"id":13,"store_id":3},
                                   {"id":14,"store_id":4}]}]}\
                        """)
                .on("POST /pd/api/v1/config", 200, "\"done\"");
        for (int id = 1; id <= 4; id++) {
            pd.on(API + "store/" + id, 200, store(id));
        }
    }

    private static String store(int id) {
        return String.format(
                Locale.ROOT,
                """
                {"store":{"id":%d,"state_name":"Up","labels":[{"key":"zone","value":"z%d"}]},
                 "status":{"capacity":"100GiB","available":"90GiB","used_size":"%dGiB",
                           "region_count":%3$d,"region_size":%d}}\
                """,
                id,
                id == 4 ? 1 : id,
                id == 1 ? 0 : 1,
                id == 1 ? 0 : 1024);
    }

    @AfterEach
    void stop() {
        pd.close();
    }

    private String[] line(String command) {
        return ("-u " + pd.url() + " " + command).split(" ");
    }

    private List<String> writes() {
        return pd.requests().stream().filter(request -> !request.startsWith("GET ")).toList();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    store delete 4                  | can finish: 1 peer (1.0 GiB) to copy
                    store delete 4                  | 0 -> 1             10.0% -> 11.0% of 100 GiB
                    store delete 3                  | 1 region would be stuck: isolation-level
                    store delete 1 4                | Up stores that match it is 2
                    store label 3 zone=z2           | the change cannot finish
                    store label 3 zone --delete     | location label zone is missing on store 3
                    config set max-replicas 4       | the change cannot finish
                    config set max-replicas 1       | remove 2 peers from 1 region (2.0 GiB)
                    config set location-labels zoen | no store has the location label zoen
                    config placement-rules rule-bundle delete pd | the request looks invalid
                    """)
    void pdctlComputesTheForecast(String command, String expected) {
        Cli cli = Cli.run(line("--dry-run " + command));

        assertEquals(0, cli.exit(), cli.err());
        assertTrue(cli.out().contains(expected), cli.out() + cli.err());
        assertEquals(List.of(), writes());
    }

    @Test
    void aRuleFileIsForecast(@TempDir Path directory) throws IOException {
        Path file =
                Files.writeString(
                        directory.resolve("rule.json"),
                        "{\"group_id\":\"x\",\"id\":\"r\",\"role\":\"learner\",\"count\":2}");

        Cli cli = Cli.run(line("--dry-run config placement-rules save --in " + file));

        assertTrue(cli.out().contains("rule x/r cannot be satisfied"), cli.out() + cli.err());
    }

    @Test
    void aKeyRangeWithoutARegionIsNotCountedAsSafe() {
        String[] verdict = line("--dry-run store delete 4 --jq .forecast.verdict");
        pd.on(API + "regions/range-holes", 200, "[[\"6D\",\"74\"]]");

        assertEquals("\"finishes\"\n", Cli.run(verdict).out());
        assertEquals("\"unknown\"\n", Cli.run(verdict).out());
    }

    @Test
    void whatCannotBeReadIsNotCountedAsSafe() {
        String[] verdict = line("--dry-run store delete 4 --jq .forecast.verdict");
        // The mock gives each response once, and then repeats the last.
        pd.on(API + "config/temporary", 403, "\"denied\"")
                .on(API + "stores/limit", 200, "{}")
                .on(API + "stores/limit", 403, "\"denied\"");

        assertEquals("\"finishes\"\n", Cli.run(verdict).out());
        assertEquals("\"unknown\"\n", Cli.run(verdict).out());
        Cli cli = Cli.run(line("--dry-run store delete 4"));
        assertFalse(cli.out().contains("can finish"), cli.out());
        assertTrue(cli.err().contains("not checked: whether the change can finish"), cli.err());
    }

    @Test
    void theLinesOfAScriptAddUpOnlyIfTheWholeScriptIsADryRun() {
        String script = "store delete 1 --dry-run\nstore delete 4 --dry-run\n";

        assertFalse(Cli.script(script, "-u", pd.url()).out().contains("cannot finish"));
        assertTrue(Cli.script(script, "-u", pd.url(), "--dry-run").out().contains("cannot finish"));
    }

    @Test
    void theConfirmationShowsTheForecast() {
        Cli cli = Cli.atTerminal("no\n", line("store delete 3"));

        assertEquals(7, cli.exit(), cli.err());
        assertTrue(cli.err().contains("would be stuck: isolation-level"), cli.err());
        assertEquals(List.of(), writes());
    }

    @Test
    void aSettingAsksOnlyAtATerminalAndOnlyIfItCannotFinish() {
        assertEquals(7, Cli.atTerminal("no\n", line("config set max-replicas 4")).exit());
        assertEquals(List.of(), writes());

        Cli feasible = Cli.atTerminal("", line("config set max-replicas 2"));
        assertTrue(feasible.err().contains("the change can finish"), feasible.err());
        assertEquals(0, Cli.atTerminal("yes\n", line("config set max-replicas 4")).exit());
        assertEquals(0, Cli.run(line("config set max-replicas 4")).exit());
        assertEquals(3, writes().size());
    }

    @Test
    void severalStoresAreCheckedBeforeTheFirstIsDeleted() {
        pd.on("DELETE /pd/api/v1/store/1", 200, "\"done\"")
                .on("DELETE /pd/api/v1/store/4", 500, "\"broken\"")
                .on(API + "config/replicate", 200, "{\"max-replicas\":2}");
        Cli refused = Cli.run(line("store delete 1 4"));
        assertTrue(refused.err().contains("Up stores would be 2"), refused.err());
        assertEquals(List.of(), writes());

        Cli partial = Cli.run(line("store delete 1 4"));
        assertEquals(9, partial.exit(), partial.err());
        assertTrue(partial.err().contains("set store 1 Offline, but"), partial.err());
    }

    @Test
    void theDryRunOfARecoveryRefusesALiveStore() {
        Cli cli = Cli.run(line("--dry-run unsafe remove-failed-stores 2"));

        assertEquals(7, cli.exit(), cli.err());
        assertTrue(cli.err().contains("store 2 still sends heartbeats"), cli.err());
    }
}
