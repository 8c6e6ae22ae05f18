package org.pdtoolkit.ctl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pdtoolkit.ctl.model.StoreStatus;

/** Tests the {@code wait} command. */
class WaitTest {
    private final PdServer pd = PdServer.abbreviated();

    @AfterEach
    void stop() {
        pd.close();
    }

    private static String store(String state) {
        return "{\"store\":{\"id\":4,\"state_name\":\""
                + state
                + "\"},\"status\":{\"region_count\":0}}";
    }

    @Test
    void goesOnWhenTheStoreIsGone() {
        pd.on("GET /pd/api/v1/store/4", 200, store("Offline"))
                .on("GET /pd/api/v1/store/4", 503, "no leader")
                .on("GET /pd/api/v1/store/4", 200, store("Tombstone"));

        Cli cli = Cli.run("-u", pd.url(), "wait", "store", "4", "Tombstone");

        assertEquals(0, cli.exit(), cli.err());
        assertEquals("note: store 4 is Offline\nnote: there is no leader\n", cli.err());
    }

    @Test
    void saysWhatIsMissingWhenTheTimeIsOver() {
        pd.on("GET /pd/api/v1/operators", 200, "[\"x\",\"y\"]")
                .on("GET " + StoreStatus.ALL.path(), 200, "{\"stores\":[]}");

        Cli cli = Cli.run("-u", pd.url(), "wait", "idle", "--wait", "10ms");

        assertEquals(5, cli.exit(), cli.err());
        assertTrue(cli.err().contains("timed out: 2 operators are running"), cli.err());
    }

    @Test
    void saysWhyPdCannotBeReached() {
        Cli cli = Cli.run("-u", PdServer.unusedUrl(), "wait", "ready", "--wait", "10ms");

        assertEquals(5, cli.exit(), cli.err());
        assertTrue(cli.err().contains("connection refused"), cli.err());
    }

    @Test
    void aMemberThatIsIllIsNotReady() {
        pd.on("GET /pd/api/v1/members", 200, Bodies.members("pd1"))
                .on("GET /pd/api/v1/health", 200, "[{\"name\":\"pd2\",\"health\":false}]")
                .on("GET /pd/api/v1/health", 200, "[{\"name\":\"pd2\",\"health\":true}]");

        Cli cli = Cli.run("-u", pd.url(), "wait", "ready");

        assertEquals(0, cli.exit(), cli.err());
        assertEquals("note: pd2 is not healthy\n", cli.err());
    }

    @Test
    void laterReadsStillWaitForALeader() {
        pd.on("GET /pd/api/v1/store/4", 200, store("Tombstone"))
                .on("GET /pd/api/v1/leader", 503, "no leader")
                .on("GET /pd/api/v1/leader", 200, "{}");

        Cli cli = Cli.script("wait store 4 Tombstone\nmember leader show\n", "-u", pd.url());

        assertEquals(0, cli.exit(), cli.err());
    }

    @ParameterizedTest
    @CsvSource({"store 7 Up, 5", "restart 7, 5", "store 8 Up, 3", "restart 8, 3"})
    void waitsForAnUnregisteredStoreButNotForAnUnknownOne(String condition, int exit) {
        String stores = "{\"stores\":[],\"unregistered_stores\":[{\"id\":7}]}";
        try (PdServer server = PdServer.abbreviated().on("GET /pd/api/v1/stores?*", 200, stores)) {
            server.on("GET /pd/api/v1/store/7", 404, "not found")
                    .on("GET /pd/api/v1/store/8", 404, "not found");
            Cli cli =
                    Cli.run(
                            ("-u " + server.url() + " wait " + condition + " --wait 1ms")
                                    .split(" "));
            assertEquals(exit, cli.exit(), cli.err());
        }
    }
}
