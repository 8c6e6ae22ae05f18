package org.pdtoolkit.ctl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pdtoolkit.ctl.client.Json;

/** Tests the commands that encode or decode keyspace and table keys. */
class TableKeysTest {
    /** A row key of table 713131 whose handle has a ninth byte, 01. */
    static final String CUT = "7480000000000AE1FFAB5F72F800000000FF052EEA0100000000FB";

    private static final String PAGE = "GET /pd/api/v1/regions/key?key=&limit=8192";
    private static final String MERGE = "POST /pd/api/v1/operators";

    private final PdServer pd = PdServer.abbreviated();

    @AfterEach
    void stop() {
        pd.close();
    }

    @ParameterizedTest
    @CsvSource(
            useHeadersInDisplayName = true,
            delimiter = '|',
            textBlock =
                    """
                    LINE                 | START              | END
                    id 0                 | 7800000000000000fb | 7800000100000000fb
                    id 1 --raw           | 7200000100000000fb | 7200000200000000fb
                    # The last one ends where the next prefix begins.
                    id 16777215          | 78ffffff00000000fb | 7900000000000000fb
                    """)
    void aKeyspaceHasItsRange(String line, String start, String end) {
        Cli cli = Cli.run(("keyspace range " + line).split(" "));

        assertEquals(start, Trees.text(Json.parse(cli.out()), "start_key"), cli.err());
        assertEquals(end, Trees.text(Json.parse(cli.out()), "end_key"));
    }

    @Test
    void aTableInAKeyspaceIsLookedUpByItsKeys() {
        Cli.run("-u", pd.url(), "region", "keyspace", "id", "1", "table-id", "100", "5");

        // The key is "x", the keyspace id, "t" and the table id, in memcomparable encoding.
        assertEquals(
                List.of(
                        "GET /pd/api/v1/regions/key"
                                + "?key=x%00%00%01t%80%00%00%FF%00%00%00%00d%00%00%00%FC"
                                + "&end_key=x%00%00%01t%80%00%00%FF%00%00%00%00e%00%00%00%FC"
                                + "&limit=5"),
                pd.requests());
    }

    @Test
    void aRegionThatEndsWithinARowIsFoundAndMerged() {
        pd.on(
                        PAGE,
                        200,
                        "{\"regions\":[{\"id\":1,\"end_key\":\""
                                + CUT
                                + "\"},{\"id\":3,\"end_key\":\"7A\"},{\"id\":4,\"end_key\":\"\"}]}")
                .on(MERGE, 500, "\"region 1 is hot\"");

        Object shown = run("region", "invalid-tiflash-key");
        Object merged = run("region", "invalid-tiflash-key", "--auto-fix");

        assertEquals("3", Trees.text(shown, "scan_count"));
        Object found = Trees.list(shown, "results").get(0);
        assertEquals("713131", Trees.text(found, "table_id"));
        assertEquals("merge_skipped", Trees.text(found, "status"));
        Object failed = Trees.list(merged, "results").get(0);
        assertEquals("merge_failed", Trees.text(failed, "status"));
        assertTrue(Trees.text(failed, "description").contains("region 1 is hot"));
        assertEquals(
                MERGE
                        + " {\"name\":\"merge-region\",\"source_region_id\":1,"
                        + "\"target_region_id\":3}",
                pd.requests().get(2));
    }

    private Object run(String... words) {
        List<String> line = new java.util.ArrayList<>(List.of("-u", pd.url()));
        line.addAll(List.of(words));
        Cli cli = Cli.run(line.toArray(String[]::new));
        assertEquals(0, cli.exit(), cli.err());
        return Json.parse(cli.out());
    }
}
