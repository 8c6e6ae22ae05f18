package org.pdtoolkit.ctl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests that colours appear only on terminals and follow the environment variables. */
class ColourTest {
    private static final String ESCAPE = "\u001b";

    private final PdServer pd = PdServer.abbreviated();

    @BeforeEach
    void serve() {
        pd.on("GET /pd/api/v1/health", 200, "[{\"name\":\"a\\u001b[5mb\",\"health\":true}]");
    }

    @AfterEach
    void stop() {
        pd.close();
    }

    @Test
    void statesHaveColoursOnATerminal() {
        String out = Cli.onTerminal(Map.of("TERM", "xterm"), 80, "-u", pd.url(), "health").out();

        assertTrue(out.contains("\u001b[32mhealthy\u001b[0m"), out);
        assertFalse(out.contains("\u001b[5m"), "text of the server steers the terminal");
    }

    @ParameterizedTest
    @CsvSource({
        "TERM=xterm NO_COLOR=1, false",
        "TERM=dumb, false",
        "X=1, false",
        "TERM=dumb CLICOLOR_FORCE=1, true",
        "TERM=xterm CLICOLOR_FORCE=0, true",
    })
    void theEnvironmentDecides(String variables, boolean coloured) {
        Map<String, String> env = new java.util.HashMap<>();
        for (String variable : variables.split(" ")) {
            env.put(variable.split("=")[0], variable.split("=")[1]);
        }

        String out = Cli.onTerminal(env, 80, "-u", pd.url(), "health").out();

        assertEquals(coloured, out.contains(ESCAPE), out);
    }

    @Test
    void aPipeGetsNone() {
        assertFalse(Cli.run("-u", pd.url(), "health", "-o", "table").out().contains(ESCAPE));
        assertFalse(Cli.run("-u", PdServer.unusedUrl(), "health").err().contains(ESCAPE));
    }
}
