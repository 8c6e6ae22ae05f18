package org.pdtoolkit.ctl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.pdtoolkit.ctl.command.Completion;

/** Tests {@code tso allocators} and its transfer subcommand. */
class AllocatorTest {
    private static final String MEMBERS = "GET /pd/api/v1/members";
    private static final String TO_PD2 =
            "POST /pd/api/v1/tso/allocator/transfer/pd2?dcLocation=dc-1";

    private final PdServer pd = PdServer.abbreviated();

    @AfterEach
    void stop() {
        pd.close();
    }

    private static String served(String name) {
        return "{\"members\": [{\"name\": \"pd1\", \"dc_location\": \"dc-1\"},"
                + " {\"name\": \"pd2\", \"dc_location\": \"dc-1\"}],"
                + " \"tso_allocator_leaders\": {\"dc-1\": {"
                + (name.isEmpty() ? "" : "\"name\": \"" + name + "\", ")
                + "\"client_urls\": [\"http://10.0.0.1:2379\"]}}}";
    }

    private Cli run(String... words) {
        String[] all = new String[words.length + 4];
        System.arraycopy(new String[] {"-u", pd.url(), "tso", "allocators"}, 0, all, 0, 4);
        System.arraycopy(words, 0, all, 4, words.length);
        return Cli.run(all);
    }

    @Test
    void completionOffersTheDatacentres() {
        pd.on(MEMBERS, 200, served("pd1"));
        List<String> typed = List.of("tso", "allocators", "transfer");

        assertEquals(
                List.of("dc-1"),
                Completion.of(
                                typed,
                                "",
                                source ->
                                        Cli.run("-u", pd.url(), "__names", source.word())
                                                .out()
                                                .lines()
                                                .toList())
                        .stream()
                        .map(Completion.Suggestion::text)
                        .toList());
    }

    @Test
    void showsWhoServesEachDatacentre() {
        pd.on(MEMBERS, 200, served("pd1"));
        String table = run("-o", "table").out();
        assertTrue(table.matches("(?s).*dc-1 +pd1 +http://10.0.0.1:2379 +pd1,pd2.*"), table);
        assertTrue(run().out().matches("(?s)\\{\n  \"dc-1\": .*[^\n]\n"), run().out());
    }

    @Test
    void saysWhenThereAreNone() {
        pd.on(MEMBERS, 200, Bodies.members("pd1"));
        Cli cli = run();
        assertEquals(0, cli.exit());
        assertTrue(cli.err().contains("enable-local-tso is off"), cli.err());
        assertEquals(3, run("transfer", "dc-1", "pd2").exit());
    }

    @Test
    void aTransferWaitsUntilTheMemberServes() {
        pd.on(MEMBERS, 200, served("pd1"))
                .on(MEMBERS, 200, served("pd1"))
                .on(MEMBERS, 200, served(""))
                .on(MEMBERS, 200, served("pd2"))
                .on(TO_PD2, 200, "\"The transfer command is submitted.\"\n");
        Cli cli = run("transfer", "dc-1", "pd2");
        assertEquals(0, cli.exit(), cli.err());
        assertEquals("Success!\n", cli.out());
        assertEquals(5, pd.requests().size());
    }

    @Test
    void aTransferThatDoesNotHappenInTimeHasAnUnknownOutcome() {
        pd.on(MEMBERS, 200, served("pd1")).on(TO_PD2, 200, "\"ok\"");
        Cli cli = run("transfer", "dc-1", "pd2", "--wait", "120ms");
        assertEquals(5, cli.exit(), cli.err());
        assertTrue(cli.err().contains("within 120ms: pd1 is the allocator"), cli.err());
    }
}
