package org.pdtoolkit.ctl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests what pdctl says about changes that have no effect, or more effect than they seem to. */
class NoEffectTest {
    private static final String API = " /pd/api/v1/";

    private final PdServer pd = PdServer.abbreviated();

    @AfterEach
    void stop() {
        pd.close();
    }

    private Cli run(String... words) {
        return Cli.run(
                Stream.concat(Stream.of("-u", pd.url()), Stream.of(words)).toArray(String[]::new));
    }

    @ParameterizedTest
    @CsvSource({"balance-leader-scheduler, true", "label-scheduler, false"})
    void rejectLeaderWithoutItsSchedulerGetsAWarning(String scheduler, boolean warns) {
        pd.on("POST" + API + "config/label-property", 200, "\"The config is updated.\"");
        pd.on("GET" + API + "schedulers", 200, "[\"" + scheduler + "\"]");

        Cli cli = run("config", "set", "label-property", "reject-leader", "zone", "z1");

        assertEquals(0, cli.exit(), cli.err());
        assertEquals(warns, cli.err().contains("scheduler add label-scheduler"), cli.err());
    }

    @Test
    void aRewriteNamesTheReservedLabelsThatItDrops() {
        String store =
                "{'store':{'id':1,'labels':[{'key':'engine_role','value':'write'},"
                        + "{'key':'zone','value':'z'}]}}";
        pd.on("GET" + API + "store/1", 200, store.replace('\'', '"'));
        pd.on("POST" + API + "store/1/label?force=true", 200, "\"The store's label is updated.\"");

        Cli cli = run("store", "label", "1", "host=h", "--rewrite");

        assertEquals(0, cli.exit(), cli.err());
        assertEquals(1, cli.err().lines().count(), cli.err());
        assertTrue(cli.err().contains("drops the reserved label engine_role=write"), cli.err());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "scheduler pause",
                "scheduler resume",
                "scheduler remove",
                "member delete name",
                "member leader transfer",
                "keyspace show name"
            })
    void anEmptyArgumentIsNotBlamedOnTheServer(String command) {
        List<String> words = new ArrayList<>(List.of(command.split(" ", -1)));
        words.add("");
        if (command.endsWith("pause")) {
            words.add("10");
        }

        Cli cli = run(words.toArray(String[]::new));

        assertNotEquals(0, cli.exit());
        assertTrue(cli.err().contains("argument 1 of '" + command + "' is empty"), cli.err());
    }
}
