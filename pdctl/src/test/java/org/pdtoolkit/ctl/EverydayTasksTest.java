package org.pdtoolkit.ctl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pdtoolkit.ctl.cli.ShellWords;
import org.pdtoolkit.ctl.render.SafeText;

/** Tests what a new user types first: times, durations, defaults and guessed commands. */
class EverydayTasksTest {
    private static final String CONFIG = "/pd/api/v1/config";
    private final PdServer pd = PdServer.abbreviated();

    @AfterEach
    void stop() {
        pd.close();
    }

    private Cli run(String line) {
        return Cli.run(ShellWords.split("-u " + pd.url() + " " + line));
    }

    @ParameterizedTest
    @CsvSource({"2026-03-01T03:15:00Z", "1772334900", "\"2026-03-01 12:15\" --zone Asia/Tokyo"})
    void aTimeBecomesATso(String time) {
        assertEquals((1_772_334_900_000L << 18) + "\n", run("tso at " + time).out());
        assertEquals(List.of(), pd.requests());
    }

    @ParameterizedTest
    @CsvSource({"600, 600", "10m, 600", "1h30m, 5400", "1500ms,", "0s,", "-1m,"})
    void aPauseTakesAUnit(String duration, String seconds) {
        pd.on("POST /pd/api/v1/schedulers/all", 200, "");

        assertEquals(seconds == null ? 2 : 0, run("scheduler pause all " + duration).exit());
        assertEquals(
                seconds == null
                        ? List.of()
                        : List.of("POST /pd/api/v1/schedulers/all {\"delay\":" + seconds + "}"),
                pd.writes());
    }

    @ParameterizedTest
    @CsvSource({
        "store evict 1, evict-leader-scheduler",
        "region move 2 3, transfer-peer",
        "placement, CREATE PLACEMENT POLICY",
        "help placement, ALTER TABLE",
        "table --help, help placement",
        "config defaults, config show changed",
        "tso 2h, tso at",
        "scheduler resume --help, or all"
    })
    void aGuessLeadsToTheCommand(String line, String hint) {
        Cli cli = run(line);

        assertTrue((cli.out() + cli.err()).replaceAll("\\s+", " ").contains(hint), cli.toString());
    }

    @Test
    void aCommandInThePlaceOfAValueIsNoSuccess() {
        assertEquals(2, run("--jq health").exit());
        assertEquals(0, run("-o table").exit());
    }

    @Test
    void aStateHasAnyCase() {
        pd.on("GET /pd/api/v1/store/1", 200, "{\"store\":{\"id\":1,\"state_name\":\"Tombstone\"}}");

        assertEquals(0, run("wait store 1 tombstone").exit());
    }

    @Test
    void aChangedSettingIsListedAndReset() {
        String schedule = "{\"leader-schedule-limit\":%d,\"max-store-down-time\":\"%s\"}";
        pd.on("GET /pd/api/v1/members", 200, Bodies.members("pd1"))
                .on("GET " + CONFIG, 200, "{\"name\":\"pd1\"}")
                .on("GET " + CONFIG + "/schedule", 200, schedule.formatted(8, "30m0s"))
                .on(
                        "GET " + CONFIG + "/default",
                        200,
                        "{\"schedule\":" + schedule.formatted(4, "1800s") + "}")
                .on("POST " + CONFIG, 200, "");
        for (String page :
                List.of("replicate", "replication-mode", "pd-server", "label-property")) {
            pd.on("GET " + CONFIG + "/" + page, 200, "{}");
        }

        assertEquals(
                "name,value,default\nschedule.leader-schedule-limit,8,4\n",
                run("config show changed -o csv").out());
        SchemaTest.assertFitsSchemaOf("config show changed", run("config show changed -o json"));
        assertTrue(run("config reset leader-schedule-limt").err().contains("did you mean"));
        assertEquals(0, run("config reset leader-schedule-limit --dry-run").exit());
        assertEquals(List.of(), pd.writes());
        assertEquals(0, run("config reset leader-schedule-limit").exit());
        assertEquals(
                List.of("POST " + CONFIG + " {\"schedule.leader-schedule-limit\":4}"), pd.writes());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "store;|store",
                "store; # a;|store",
                "key 'a;'|key 'a;'",
                "key a\\;|key a\\;",
                "a; b|a; b"
            })
    void theShellIgnoresAFinalSemicolon(String typed, String run) {
        assertEquals(run, ShellWords.withoutFinalSemicolon(typed));
    }

    @Test
    void aCutAddressIsMarked() {
        assertEquals("10.0.0.1:2379", SafeText.fitted("10.0.0.1:2379", 13));
        assertEquals("10.0.0.1:23~", SafeText.fitted("10.0.0.1:2379", 12));
        assertEquals(
                "\033[1mUp\033[0m 10.~\033[0m",
                SafeText.fitted("\033[1mUp\033[0m 10.0.0.1\033[0m", 7));
    }
}
