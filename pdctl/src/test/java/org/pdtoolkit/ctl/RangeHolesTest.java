package org.pdtoolkit.ctl;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests {@code region range-holes} on a cluster without holes. */
class RangeHolesTest {
    @ParameterizedTest
    @ValueSource(strings = {"null", "[]"})
    void onlyATerminalGetsASentence(String response) {
        try (PdServer pd = PdServer.abbreviated()) {
            pd.on("GET /pd/api/v1/regions/range-holes", 200, response);
            String[] command = {"-u", pd.url(), "region", "range-holes", "-o", "table"};
            Cli piped = Cli.run(command);
            assertEquals(0, piped.exit(), piped.err());
            assertEquals("", piped.out() + piped.err());
            assertEquals(
                    "no holes: the regions cover all keys\n", Cli.onTerminal(80, command).out());
        }
    }
}
