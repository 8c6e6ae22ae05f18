package org.pdtoolkit.ctl;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the field {@code changed} with failing reads. SettingsGuideTest repeats real writes. */
class ChangedFieldTest {
    private static final String STORES = "GET /pd/api/v1/stores?state=0&state=1&state=2";
    private static final String WRITE = "POST /pd/api/v1/store/1/weight";

    private final PdServer pd = PdServer.abbreviated().on(WRITE, 200, "\"done\"");

    @AfterEach
    void stop() {
        pd.close();
    }

    private Cli weigh(String option, String value) {
        return Cli.run("-u", pd.url(), "store", "weight", "1", "1", "1", option, value);
    }

    @ParameterizedTest
    @CsvSource({
        "200, 200, leader_count, false",
        "200, 200, leader_weight, true",
        "403, 200, leader_count, true",
        "200, 403, leader_count, true"
    })
    void isFalseOnlyIfBothReadsProveIt(int before, int after, String moving, String changed) {
        String list = "{\"stores\":[{\"store\":{\"id\":1},\"status\":{\"%s\":%d}}]}";
        pd.on(STORES, before, list.formatted(moving, 2))
                .on(STORES, after, list.formatted(moving, 1));

        Cli cli = weigh("--jq", ".changed");

        assertEquals(changed + "\n", cli.out(), cli.err());
        assertEquals(1, pd.writes().size());
    }

    @Test
    void costsNoRequestInAFormatThatDoesNotShowIt() {
        assertEquals(0, weigh("-o", "raw").exit());
        assertEquals(
                List.of(), pd.requests().stream().filter(one -> one.startsWith(STORES)).toList());
    }
}
