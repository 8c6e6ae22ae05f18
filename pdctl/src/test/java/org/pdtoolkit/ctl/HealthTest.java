package org.pdtoolkit.ctl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.InputStream;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the exit codes of {@code health}, how reads wait for a leader, and {@code ping}. */
class HealthTest {
    private static final String HEALTH = "GET /pd/api/v1/health";

    @ParameterizedTest
    @CsvSource(
            useHeadersInDisplayName = true,
            delimiter = '|',
            textBlock =
                    """
                    HEALTHY           | FLAG     | EXIT | SAYS
                    true,true,true    |          | 0    |
                    true,true,true    | --strict | 0    |
                    true,false,true   |          | 0    |
                    true,false,true   | --strict | 9    | 1 of 3 members are not healthy: pd2
                    true,false,false  |          | 6    | pd2, pd3; the healthy members are not a
                    true,false        |          | 6    | not a majority
                    false             | --strict | 6    | not a majority
                    """)
    void theExitCodeTellsWhetherEnoughMembersAreHealthy(
            String healthy, String flag, int exit, String says) {
        StringBuilder body = new StringBuilder();
        int number = 0;
        for (String health : healthy.split(",")) {
            number++;
            body.append(number == 1 ? "[" : ",").append("{\"name\":\"pd").append(number);
            body.append("\",\"member_id\":0,\"client_urls\":[],\"health\":")
                    .append(health)
                    .append('}');
        }
        try (PdServer pd = PdServer.abbreviated().on(HEALTH, 200, body + "]")) {
            Cli cli =
                    flag == null
                            ? Cli.run("-u", pd.url(), "health")
                            : Cli.run("-u", pd.url(), "health", flag);

            assertEquals(exit, cli.exit(), cli.err());
            assertEquals(body + "]\n", cli.out());
            assertTrue(cli.err().contains(says == null ? "" : says), cli.err());
        }
    }

    @Test
    void aReadWaitsWhileTheLeadershipChangesHands() {
        try (PdServer pd = PdServer.abbreviated()) {
            pd.on("GET /pd/api/v1/leader", 503, "no leader")
                    .on("GET /pd/api/v1/leader", 503, "no leader")
                    .on("GET /pd/api/v1/leader", 503, "no leader")
                    .on("GET /pd/api/v1/leader", 200, "{}");

            Cli cli = Cli.run("-u", pd.url(), "member", "leader", "show");

            assertEquals(0, cli.exit(), cli.err());
            assertEquals("{}\n", cli.out());
            assertEquals("note: the cluster has no leader; waiting for an election\n", cli.err());
        }
    }

    @Test
    void itWaitsNoLongerThanTheTimeLimit() {
        try (PdServer pd = PdServer.abbreviated()) {
            pd.on("GET /pd/api/v1/leader", 503, "no leader");

            Map<String, String> otherwise = Map.of("PDCTL_TIMEOUT", "1h", "PD_ADDR", pd.url());
            String[] words = {"--timeout", "5s", "member", "leader", "show"};
            Cli cli = Cli.run(otherwise, InputStream.nullInputStream(), words);

            assertEquals(6, cli.exit(), cli.err());
        }
    }

    @Test
    void pingSendsOneWarmUpRequest() {
        try (PdServer pd = PdServer.abbreviated().on("GET /pd/api/v1/ping", 200, "")) {
            Cli cli = Cli.run("-u", pd.url(), "ping", "-o", "json");

            assertEquals(0, cli.exit(), cli.err());
            assertEquals(2, pd.requests().size(), pd.requests()::toString);
        }
    }
}
