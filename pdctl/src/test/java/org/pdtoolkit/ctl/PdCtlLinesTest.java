package org.pdtoolkit.ctl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvFileSource;
import org.pdtoolkit.ctl.cli.ShellWords;
import org.pdtoolkit.ctl.client.Json;

/** Checks that lines written for pd-ctl send what they say, or are refused with the reason. */
class PdCtlLinesTest {
    private static final String API = "/pd/api/v1/";
    private static final String CONFIG =
            """
            {"schedule": {"max-store-down-time": "30m0s", "max-merge-region-size": 54,
              "enable-cross-table-merge": "true", "low-space-ratio": 0.8, "store-limit": {}},
             "replication": {"max-replicas": 3}, "keyspace": {"wait-region-split": true}}
            """;

    private final PdServer pd = PdServer.abbreviated();

    @BeforeEach
    void serve() {
        String store = "{\"store\":{\"id\":1,\"labels\":[{\"key\":\"zone\",\"value\":\"z1\"}]}}";
        pd.on("GET " + API + "stores", 200, "{\"stores\":[" + store + "]}")
                .on("GET " + API + "config", 200, CONFIG)
                .on("GET " + API + "config/replicate", 200, "{}")
                .on(
                        "GET " + API + "config/replication-mode",
                        200,
                        "{\"dr-auto-sync\":{\"dr\":\"\"}}");
    }

    @AfterEach
    void stop() {
        pd.close();
    }

    private Cli run(String line) {
        return Cli.run(ShellWords.split("-u " + pd.url() + " " + line));
    }

    @ParameterizedTest
    @CsvFileSource(
            resources = "/tables/accepted-lines.csv",
            delimiter = '|',
            quoteCharacter = '`',
            useHeadersInDisplayName = true)
    void sendsWhatTheLineSays(String line, String method, String path, String body) {
        String call = method + " " + API + path;
        pd.on(call, 200, path.startsWith("region/key") ? "{\"id\":2}" : "{}");

        Cli cli = run(line);

        assertEquals(0, cli.exit(), cli.err());
        List<String> sent = new ArrayList<>(pd.requests());
        // 'operator add' then reads whether the operator still runs.
        sent.removeIf(
                request -> line.contains("add") && request.startsWith("GET " + API + "operators/"));
        assertEquals(body == null ? call : call + " " + body, sent.getLast());
    }

    @ParameterizedTest
    @CsvFileSource(
            resources = "/tables/refused-lines.csv",
            delimiter = '|',
            quoteCharacter = '`',
            useHeadersInDisplayName = true)
    void refusesALineThatWouldDoSomethingElse(String line, int exit, String says) {
        Cli cli = run(line);

        assertEquals(exit, cli.exit(), cli.err());
        assertTrue(cli.err().contains(says), cli.err());
        assertTrue(pd.requests().stream().allMatch(request -> request.startsWith("GET ")));
    }

    @ParameterizedTest
    @CsvFileSource(
            resources = "/tables/setting-errors.csv",
            delimiter = '|',
            quoteCharacter = '`',
            useHeadersInDisplayName = true)
    void explainsARejectedSetting(String setting, String pdSays, String says) {
        pd.on("POST " + API + "config", 400, Json.compact(pdSays));

        Cli cli = run("config set " + setting);

        assertEquals(1, cli.exit(), cli.err());
        assertTrue(cli.err().contains(says), cli.err());
        assertFalse(
                cli.err().contains("unmarshal") || cli.err().contains("scheduler show"), cli.err());
    }

    @Test
    void setsASwitchThatIsAJsonBoolean() {
        pd.on(
                        "POST " + API + "config",
                        400,
                        "\"json: cannot unmarshal string into Go struct field K.w of type bool\"")
                .on("POST " + API + "config", 200, "\"updated\"");

        assertEquals("Success!\n", run("config set wait-region-split false").out());
        assertEquals("POST " + API + "config {\"wait-region-split\":false}", pd.requests().get(2));
    }
}
