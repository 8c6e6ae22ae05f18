package org.pdtoolkit.tests.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.charset.StandardCharsets;
import java.util.Base64;
import org.pdtoolkit.tests.support.Await;
import org.pdtoolkit.tests.support.TestHttp;

/** Ends the term of a PD leader without ending its clients' connections. */
public final class Reelection {
    private Reelection() {}

    /** Deletes the leader's key, so that the same member wins a new term at once. */
    public static void force(ProcessCluster cluster) {
        String leader = cluster.awaitLeader();
        String url = cluster.clientUrl(leader);
        String id =
                TestHttp.plain()
                        .get(url + "/pd/api/v1/cluster")
                        .body()
                        .replaceAll("(?s).*\"id\": ?(\\d+).*", "$1");
        String key =
                "{\"key\":\"%s\"}"
                        .formatted(
                                Base64.getEncoder()
                                        .encodeToString(
                                                ("/pd/" + id + "/leader")
                                                        .getBytes(StandardCharsets.UTF_8)));
        String outcome = TestHttp.plain().outcome("POST", url + "/v3/kv/deleterange", key);
        assertTrue(outcome.startsWith("200"), outcome);
        Await.until(
                "the new term",
                () -> TestHttp.plain().outcome("POST", url + "/v3/kv/range", key).contains("kvs"));
        assertEquals(leader, cluster.awaitLeader());
    }
}
