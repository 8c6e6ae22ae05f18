package org.pdtoolkit.ctl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the {@code audit} command. */
class AuditTest {
    private static final String AUDIT = "GET /pd/api/v1/audit?limit=";
    static final String RECORD =
            """
            {"number":1234,"time":"2026-12-24T07:00:00.120Z","user":"tidb","certificate":"",
             "method":"POST","target":"/pd/api/v1/scheduler-config/balance-leader-scheduler/config",
             "body":"\\u001b[2J","status":200,"intact":true,
             "changes":[{"field":"batch","before":4,"after":null},
                        {"field":"roles","before":["a"],"after":["a","b"]}]}
            """;

    @AutoClose private final PdServer pd = PdServer.abbreviated();

    private Cli run(String line) {
        return Cli.run(("-u " + pd.url() + " -o table " + line).split(" "));
    }

    @Test
    void aRecordIsOneLineOfEightyColumns() {
        pd.on(AUDIT + "20", 200, "[" + RECORD + ",{\"number\":1233,\"intact\":false}]");
        List<String> lines = run("audit").out().lines().toList();
        assertTrue(
                lines.get(1).matches("1234 +12-24 07:00:00 +tidb +ok +changed batch: 4 -> null.*"),
                lines.get(1));
        assertTrue(lines.get(2).matches("1233 +ALTERED"), lines.get(2));
        assertTrue(lines.stream().allMatch(line -> line.length() <= 80));
    }

    @Test
    void oneRecordShowsItsChangesAndNoEscapes() {
        pd.on(AUDIT + "1&before=1235", 200, "[" + RECORD + "]");
        String out = run("audit show 1234").out();
        assertTrue(out.contains("batch: 4 -> null"), out);
        assertTrue(out.contains("roles: +\"b\""), out);
        assertFalse(out.contains("\033"));
    }

    @Test
    void withoutALeaderAMemberShowsItsOwnRecords() {
        String query = AUDIT + "1&before=1235";
        pd.on(query, 503, "[PD:apiutil:ErrRedirectNoLeader]redirect finds no leader")
                .on(query + "&serializable=true", 200, "[" + RECORD + "]");
        Cli cli = run("--timeout 5s audit show 1234");
        assertTrue(cli.out().contains("batch: 4 -> null"), cli.err());
        assertTrue(cli.err().contains("the newest records may be missing"), cli.err());
    }

    @Test
    void missingRecordIsNotFound() {
        pd.on(AUDIT + "1&before=2001", 200, "[" + RECORD + "]");
        assertEquals(3, run("audit show 2000").exit());
        assertEquals(2, run("audit show 0").exit());
        assertEquals(2, run("audit --limit all").exit());
    }

    @ParameterizedTest
    @CsvSource({"true,0", "false,1"})
    void verifyTellsByItsExitCode(String intact, int exit) {
        pd.on(AUDIT + Integer.MAX_VALUE, 200, "[" + RECORD.replace("true", intact) + "]");
        assertEquals(exit, run("audit verify").exit());
    }
}
