package org.pdtoolkit.ctl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

/** Tests {@code member history}. */
class ElectionsTest {
    static final String HISTORY =
            "[{\"time\": \"2026-12-24T07:00:00Z\", \"term\": 7, \"leader\": \"pd2\","
                    + " \"previous_leader\": \"pd1\", \"cause\": \"gone\","
                    + " \"leaderless_ms\": 1200, \"claim_ms\": 3, \"prepare_ms\": 9}]";

    private static final String ELECTIONS = "GET /pd/api/v1/members/elections";

    @Test
    void showsWhyEachElectionTookPlaceAndHowLong() {
        try (PdServer pd = PdServer.abbreviated()) {
            pd.on(ELECTIONS, 200, HISTORY);
            String table = Cli.run("-u", pd.url(), "member", "history", "-o", "table").out();
            assertTrue(table.matches("(?s).*Z +pd2 +pd1 +gone +1200 +3 +9.*"), table);
        }
    }

    @Test
    void saysThatAnotherServerKeepsNone() {
        try (PdServer pd = PdServer.abbreviated()) {
            pd.on(ELECTIONS, 404, "404 page not found");
            Cli cli = Cli.run("-u", pd.url(), "member", "history");
            assertEquals(1, cli.exit());
            assertTrue(cli.err().contains("does not record elections"), cli.err());
        }
    }
}
