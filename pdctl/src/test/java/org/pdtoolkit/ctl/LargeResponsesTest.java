package org.pdtoolkit.ctl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.util.Collections;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.pdtoolkit.ctl.client.Connection;
import org.pdtoolkit.ctl.client.Endpoint;
import org.pdtoolkit.ctl.client.ParallelReads;
import org.pdtoolkit.ctl.client.PdClient;
import org.pdtoolkit.ctl.model.ClusterState;
import org.pdtoolkit.ctl.model.HotLeaders;
import org.pdtoolkit.ctl.model.Metrics;
import org.pdtoolkit.ctl.model.RegionLists;
import org.pdtoolkit.tests.support.Await;

/** Tests that pdctl keeps only what it needs of the responses that grow with a cluster. */
class LargeResponsesTest {
    private static final String API = "GET /pd/api/v1/";

    private final PdServer pd = PdServer.abbreviated();
    private final PdClient client =
            new PdClient(new Connection(Endpoint.parseList(pd.url()), "", "", "", Await.LIMIT));

    @AfterEach
    void stop() {
        pd.close();
    }

    @Test
    void onlyTheMetricsThatPdctlUsesAreKept() {
        String pairs = "pd_schedule_filter{source=\"1\",target=\"2\"} 7\n".repeat(50_000);
        pd.on("GET /metrics", 200, "# HELP x\n" + pairs + "etcd_server_has_leader 1\n" + pairs);

        Metrics metrics = Metrics.read(client);

        assertEquals(List.of("etcd_server_has_leader 1"), metrics.lines());
        assertThrows(IllegalArgumentException.class, () -> metrics.sum("pd_schedule_filter", ""));
    }

    @Test
    void theHottestLeadersAreKeptIfTheServerSendsAll() throws InterruptedException {
        String stores =
                IntStream.range(0, 10)
                        .mapToObj(LargeResponsesTest::hotStore)
                        .collect(Collectors.joining(",", "{", "}"));
        pd.on(API + "members", 200, "{}")
                .on(API + "health", 200, "[]")
                .on(
                        API + "stores",
                        200,
                        "{\"stores\":[{\"store\":{\"id\":1},"
                                + "\"status\":{\"leader_count\":0,\"region_count\":0}}]}")
                .on(API + "hotspot/stores", 200, "{}")
                .on(API + "operators", 200, "[]")
                .on(API + "regions/count", 200, "{\"count\":1}")
                .on(
                        API + "hotspot/regions/read",
                        200,
                        "{\"as_peer\":" + stores + ",\"as_leader\":null}")
                .on(
                        API + "hotspot/regions/write",
                        200,
                        "{\"as_peer\":{},\"as_leader\":" + stores + "}");

        List<ClusterState.Hot> hot = ClusterState.read(client).hot();

        pd.awaitRequest(API + "hotspot/regions/write?hottest=500");
        assertEquals(
                IntStream.range(0, 500).mapToObj(rank -> "" + (2_999 - rank)).toList(),
                hot.stream().map(ClusterState.Hot::region).toList());
        assertEquals(3_000, HotLeaders.all(client).size());
    }

    @Test
    void aLongRegionListIsRequestedOnceAndNotCopied() {
        String region = "{\"id\":7,\"start_key\":\"" + "AB".repeat(1_000) + "\"}";
        String list = RegionLists.json(Collections.nCopies(9_000, region));
        pd.verbatim(API + "regions", "{\"count\":0}").verbatim(API + "regions", list);
        // The first run loads the jq library.
        assertEquals("0\n", Cli.run("-u", pd.url(), "region", "--jq", ".count").out());

        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();

        long before = threads.getCurrentThreadAllocatedBytes();
        Cli filtered = Cli.run("-u", pd.url(), "region", "--jq", "[.regions[].id] | add");
        long allocated = threads.getCurrentThreadAllocatedBytes() - before;

        assertEquals(new Cli(0, "63000\n", ""), filtered);
        assertTrue(allocated < 4L * list.length(), allocated + " bytes allocated");
        assertTrue(Cli.run("-u", pd.url(), "region").out().equals(list + "\n"));
        assertEquals(3, pd.requests().size());
    }

    private static String hotStore(int store) {
        return IntStream.range(0, 300)
                .mapToObj(i -> "{\"region_id\":%1$d,\"flow_bytes\":%1$d}".formatted(10 * i + store))
                .collect(Collectors.joining(",", "\"" + store + "\":{\"statistics\":[", "]}"));
    }

    @Test
    void aParallelReadThatRunsOutOfMemorySaysSo() {
        OutOfMemoryError error =
                assertThrows(
                        OutOfMemoryError.class,
                        () ->
                                ParallelReads.map(
                                        List.of(1),
                                        item -> {
                                            throw new OutOfMemoryError("planted");
                                        }));
        assertTrue(error.getMessage().contains("planted"));
    }
}
