package org.pdtoolkit.tests.tikv;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.pdtoolkit.tests.process.ProcessCluster;
import org.pdtoolkit.tests.process.Reelection;
import org.pdtoolkit.tests.support.Await;
import org.pdtoolkit.tests.support.ClusterSpec;
import org.pdtoolkit.tests.support.TestHttp;

/**
 * Elects the same member again while the regions of real TiKV stores hibernate. The environment
 * variable {@code TIKV_SERVER} is the absolute path of tikv-server. Logs and data stay in {@code
 * target/real-hibernation-*}.
 */
@Tag("long")
@Tag("real")
class RealTikvHibernationTest {
    private static final int STORES = 3;

    /** A store also reconnects if one of its calls happens to arrive between the two terms. */
    private static final int ELECTIONS = 2;

    /** With this, a hibernated region never reports by itself before the test gives up. */
    private static final String RARE_CHECKS =
            """

            [raftstore]
            pd-heartbeat-tick-interval = "2s"
            peer-stale-state-check-interval = "30m"
            abnormal-leader-missing-duration = "1h"
            """;

    /** PD splits the first region at both ends of the default keyspace. */
    private static final int REGIONS = 3;

    private final List<TikvProcess> stores = new ArrayList<>();
    private final TestHttp http = TestHttp.plain();
    private ProcessCluster cluster;
    private PdApi pd;

    @AfterEach
    void stop() {
        stores.forEach(TikvProcess::close);
        if (cluster != null) {
            cluster.close();
        }
    }

    @Test
    void hibernatedRegionsReportWhenTheSameMemberWinsAgain() throws IOException {
        String binary = System.getenv().getOrDefault("TIKV_SERVER", "");
        assumeFalse(binary.isEmpty(), "set TIKV_SERVER to the path of tikv-server");
        start(binary);

        for (int election = 0; election < ELECTIONS; election++) {
            Await.until("the hibernation of all peers", () -> hibernated() == STORES * REGIONS);
            Instant begin = Instant.now();
            Reelection.force(cluster);

            Await.until(
                    "a heartbeat of each region",
                    () -> pd.get("/regions/repairs").path("unreported").asInt(-1) == 0);
            System.out.println("all reported after " + Duration.between(begin, Instant.now()));
            assertEquals(REGIONS, pd.get("/regions").path("count").asInt());
        }
    }

    private void start(String binary) throws IOException {
        Path directory =
                Files.createTempDirectory(Path.of("target").toAbsolutePath(), "real-hibernation-");
        cluster = new ProcessCluster(ClusterSpec.of(1, directory));
        cluster.start();
        cluster.awaitAll(Await.LIMIT);
        pd = new PdApi(cluster.endpoints());
        for (int i = 1; i <= STORES; i++) {
            TikvProcess store =
                    new TikvProcess(binary, directory.resolve("tikv" + i), cluster.clientUrls());
            stores.add(store);
            store.startWithDefaultRegions(RARE_CHECKS);
        }
        Await.until("the status ports", () -> stores.stream().allMatch(this::responds));
        // An operator would wake its region.
        pd.call("POST", "/config", "{\"leader-schedule-limit\": 0}");
    }

    private boolean responds(TikvProcess store) {
        store.check();
        return pd.send("GET", store.statusUrl(), "").isPresent();
    }

    private int hibernated() {
        String series = "tikv_raftstore_hibernated_peer_state{state=\"hibernated\"}";
        return stores.stream().mapToInt(store -> (int) store.metric(http, "http", series)).sum();
    }
}
