package org.pdtoolkit.ctl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvFileSource;
import org.pdtoolkit.ctl.cli.ShellWords;

/**
 * Checks that each failing command sets its exit code, prints an error and a hint to standard
 * error, and leaves standard output empty. The mock server returns the same error responses as PD.
 */
class FailingCallsTest {
    /**
     * Mock responses for preliminary read requests. Some commands send these reads before the
     * request that the test makes fail.
     */
    private static final Map<String, String> BEFORE =
            Map.of(
                    "GET /pd/api/v1/members", Bodies.members("pd1"),
                    "GET /pd/api/v1/schedulers", "[\"evict-leader-scheduler\"]",
                    "GET /pd/api/v1/config/replicate", "{\"max-replicas\": 3}");

    private final PdServer pd = PdServer.abbreviated();

    @AfterEach
    void stop() {
        pd.close();
    }

    /**
     * Runs one failing command.
     *
     * @param call the request that PD rejects; {@code null} if no request may be sent
     * @param says the expected error: PD's, or pdctl's if no request is sent; after {@code =>}, the
     *     words in which pdctl shows PD's error
     */
    @ParameterizedTest
    @CsvFileSource(
            resources = "/tables/failing-calls.csv",
            useHeadersInDisplayName = true,
            delimiter = '|')
    void aFailureHasItsExitCodeAndItsWords(
            String line, int exit, Integer status, String call, String says) {
        String[] texts = says.split(" => ", -1);
        String shown = texts[texts.length - 1].replaceFirst("^\\[PD:\\w+:(\\w+)](.*)", "$2 ($1)");
        BEFORE.forEach((page, answer) -> {
            if (!page.equals(call)) {
                pd.on(page, 200, answer);
            }
        });
        if (call != null) {
            pd.on(call, status, texts[0]);
        }

        Cli cli = Cli.run(ShellWords.split("-u " + pd.url() + " " + line));

        assertEquals(exit, cli.exit(), cli.err());
        assertEquals("", cli.out());
        assertTrue(cli.err().startsWith("pdctl: ") && cli.err().contains(shown), cli.err());
        assertTrue(cli.err().contains("\nhint: "), cli.err());
        assertFalse(cli.err().contains("\tat ") || cli.err().contains("Exception"), cli.err());
        boolean sent = pd.requests().stream().anyMatch(request -> request.startsWith("" + call));
        assertEquals(call != null, sent, pd.requests().toString());
        assertTrue(call != null || pd.requests().isEmpty(), pd.requests().toString());
    }
}
