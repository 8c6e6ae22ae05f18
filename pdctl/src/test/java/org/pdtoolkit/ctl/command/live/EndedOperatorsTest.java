package org.pdtoolkit.ctl.command.live;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.pdtoolkit.ctl.PdServer;
import org.pdtoolkit.ctl.client.Connection;
import org.pdtoolkit.ctl.client.Endpoint;
import org.pdtoolkit.ctl.client.PdClient;

class EndedOperatorsTest {
    private static final String RECORDS = "GET /pd/api/v1/operators/records";

    private static String record(String wallTime, String monotonic) {
        String time = "2026-01-02 " + wallTime + " +0000 UTC m=+" + monotonic;
        return "[\"merge {x} (kind:a, region:5(1, 2), createAt:"
                + time
                + ") finished (finishAt:"
                + time
                + ", duration:1ms)\"]";
    }

    @Test
    void anOperatorIsReportedOnceAlthoughItsTimesJitterOrAPollMissesIt() {
        String since = RECORDS + "?from=1767348000";
        try (PdServer pd = PdServer.abbreviated()) {
            pd.on(RECORDS, 200, record("10:00:00", "1.5"))
                    .on(since, 200, record("10:00:00.001", "1.5"))
                    .on(since, 500, "\"[PD:operator:ErrOperatorNotFound]operator not found\"")
                    .on(since, 200, record("09:59:59.999", "1.5"))
                    .on(since, 200, record("10:00:00.2", "1.7"));
            PdClient client =
                    new PdClient(
                            new Connection(
                                    Endpoint.parseList(pd.url()),
                                    "",
                                    "",
                                    "",
                                    Duration.ofMinutes(1)));
            EndedOperators ended = new EndedOperators();

            for (int expected : List.of(1, 0, 0, 0, 1, 0)) {
                assertEquals(expected, ended.next(client).size());
            }
        }
    }
}
