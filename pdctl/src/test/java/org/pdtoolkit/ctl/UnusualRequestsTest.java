package org.pdtoolkit.ctl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.InputStream;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * Checks that unusual requests, such as PATCH or a GET with a body, follow the same retry and
 * timeout rules as the others.
 */
class UnusualRequestsTest {
    private static final String PATCH = "PATCH /pd/api/v2/keyspaces/a/config";
    private static final String HISTORY = "GET /pd/api/v1/hotspot/regions/history";

    private final PdServer pd = PdServer.abbreviated();

    @AfterEach
    void stop() {
        pd.close();
    }

    private static Cli change(String urls, String... flags) {
        String flag = String.join(" ", flags);
        String line = "keyspace update-config a --update b=1 -u " + urls + " " + flag;
        return Cli.run(line.split(" "));
    }

    @Test
    void aWriteIsSentOnceAndItsEndMayBeUnknown() {
        pd.closeWithoutResponse(PATCH);

        Cli cli = change(PdServer.unusedUrl() + "," + pd.url() + "," + pd.url());

        assertEquals(5, cli.exit(), cli.err());
        assertTrue(cli.err().contains("may have taken effect"), cli.err());
        assertEquals(List.of(PATCH + " {\"config\":{\"b\":\"1\"}}"), pd.writes());
    }

    @Test
    void refusedConnectionIsReported() {
        Cli cli = change(PdServer.unusedUrl());

        assertEquals(4, cli.exit(), cli.err());
        assertTrue(cli.err().contains("connection refused"), cli.err());
    }

    @Test
    void unresponsiveServerTimesOut() {
        pd.stall(PATCH);

        Cli cli = change(pd.url(), "--timeout", "3s");

        assertEquals(5, cli.exit(), cli.err());
        assertTrue(cli.err().contains("timed out"), cli.err());
    }

    @Test
    void aKeyspaceMayTakeLongerThanOtherAnswers() throws InterruptedException {
        CountDownLatch split = new CountDownLatch(1);
        String create = "POST /pd/api/v2/keyspaces";
        pd.on(create, split, 200, "{\"id\":1}");
        Thread store =
                new Thread(() -> {
                    try {
                        Thread.sleep(1_000);
                    } catch (InterruptedException e) {
                        Thread.currentThread().interrupt();
                    }
                    split.countDown();
                });
        store.start();
        Map<String, String> env = Map.of("PDCTL_TIMEOUT", "100ms", "PD_ADDR", pd.url());

        Cli patient = Cli.run(env, InputStream.nullInputStream(), "keyspace", "create", "a");
        store.join();

        assertEquals(0, patient.exit(), patient.err());
    }

    @Test
    void getWithABodyIsSentToEachMember() {
        String row =
                """
                {"update_time":%d,"region_id":%d,"peer_id":3,"store_id":1,"is_leader":true,\
                "is_learner":false,"hot_region_type":"write","hot_degree":4,"flow_bytes":0.5,\
                "key_rate":0,"query_rate":0,"start_key":"","end_key":""}\
                """;
        String rows = "{\"history_hot_region\":[%s]}";
        pd.on(HISTORY, 200, rows.formatted(row.formatted(5, 1)))
                .on(HISTORY, 200, rows.formatted(row.formatted(7, 2)));

        Cli cli = Cli.run("-u", pd.url() + "," + pd.url(), "hot", "history", "0", "9");

        assertEquals(
                rows.formatted(row.formatted(7, 2) + "," + row.formatted(5, 1)) + "\n",
                cli.out(),
                cli.err());
        assertTrue(
                pd.requests().stream().anyMatch(r -> r.startsWith(HISTORY + " {\"end_time\":9,")));
    }
}
