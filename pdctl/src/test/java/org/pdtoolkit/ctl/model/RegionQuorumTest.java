package org.pdtoolkit.ctl.model;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pdtoolkit.api.StoreApi;
import org.pdtoolkit.ctl.Abbreviated;
import org.pdtoolkit.ctl.PdServer;
import org.pdtoolkit.ctl.client.Connection;
import org.pdtoolkit.ctl.client.Endpoint;
import org.pdtoolkit.ctl.client.PdClient;

class RegionQuorumTest {
    private static final String API = "GET /pd/api/v1/";

    private final PdServer pd = PdServer.abbreviated();
    private final PdClient client =
            new PdClient(
                    new Connection(
                            Endpoint.parseList(pd.url()), "", "", "", Duration.ofSeconds(30)));

    @AfterEach
    void stop() {
        pd.close();
    }

    private static String store(int id, String state, long silentSeconds, boolean heard) {
        return ("{\"store\":{\"id\":%d,\"state_name\":\"%s\",\"last_heartbeat\":%d000000000},"
                        + "\"status\":{\"capacity\":\"%s\",\"region_count\":9}}")
                .formatted(
                        id,
                        state,
                        Instant.now().getEpochSecond() - silentSeconds,
                        heard ? "1TiB" : "0B");
    }

    private StoreLiveness stores(String... stores) {
        return StoreLiveness.of(
                client,
                Abbreviated.read(StoreApi.Stores.class, "{\"stores\":" + List.of(stores) + "}"));
    }

    /** Stores 1 to 3 are alive, and 4 and 5 are dead. */
    private StoreLiveness twoDead() {
        return stores(
                store(1, "Up", 0, true),
                store(2, "Up", 0, true),
                store(3, "Offline", 0, true),
                store(4, "Disconnected", 30, true),
                store(5, "Offline", 30, true));
    }

    /** Builds a region from peers such as 4v: a store and Voter, Learner, Incoming or Demoting. */
    private static String region(int id, String peers, String more) {
        List<String> list = new ArrayList<>();
        for (String peer : peers.split(" ", -1)) {
            int role = "vlid".indexOf(peer.charAt(1));
            list.add("{\"store_id\":" + peer.charAt(0) + ",\"role\":" + role + "}");
        }
        return "{\"id\":" + id + ",\"epoch\":{\"version\":1},\"peers\":" + list + more + "}";
    }

    @ParameterizedTest
    @CsvSource({
        "1v 2v 4v, true",
        "1v 4v 5v, false",
        "1v 4v, false",
        "1v 4v 5v 2l 3l, false",
        "1v 4l 5l, true",
        "1v 4v 5d 2i, false",
        "1v 4v 2d 5i, false",
        "1v 2v 4d 5i, true",
        "1v 4v 9v, false"
    })
    void aRegionNeedsAMajorityOfLiveVotersInEachConfiguration(String peers, boolean quorum) {
        pd.on(API + "regions/store/4?distinct", 200, "{\"regions\":[" + region(1, peers, "") + "]}")
                .on(API + "regions/store/5?distinct", 200, "{\"regions\":null}");

        assertEquals(quorum ? 0 : 1, RegionQuorum.read(client, twoDead()).lost());
    }

    @Test
    void countsEachRegionOnceAndWeighsGroups() {
        String both = region(10, "1v 4v 5v", ",\"same_placement\":7");
        pd.on(
                        API + "regions/store/4?distinct",
                        200,
                        "{\"regions\":[" + both + "," + region(11, "1v 2v 4v", "") + "]}")
                .on(
                        API + "regions/store/5?distinct",
                        200,
                        "{\"regions\":[" + both + "," + region(12, "5v", "") + "]}");

        RegionQuorum quorum = RegionQuorum.read(client, twoDead());

        assertEquals(8, quorum.lost());
        assertEquals(1, quorum.degraded());
        assertEquals(List.of(10L, 12L), quorum.examples());
        assertEquals(List.of(4L, 5L), quorum.failedStores());
    }

    @Test
    void aHealthyClusterCostsNoRequest() {
        assertEquals(0, RegionQuorum.read(client, stores(store(1, "Up", 0, true))).lost());
        assertEquals(List.of(), pd.requests());
    }

    @ParameterizedTest
    @CsvSource({
        "Up,           200, 2,  UNKNOWN",
        "Up,           9,   2,  UNKNOWN",
        "Offline,      9,   2,  UNKNOWN",
        "Up,           5,   60, LIVE",
        "Up,           5,     , LIVE",
        "Offline,      200, 2,  UNKNOWN",
        "Offline,      200, 60, SILENT",
        "Disconnected, 200, 60, SILENT",
        "Disconnected, 200,   , UNKNOWN",
        "Disconnected, 400,   , SILENT"
    })
    void aNewLeaderDoesNotDeclareStoresDead(
            String state, long silentSeconds, Long leaderAge, StoreLiveness.State expected) {
        if (leaderAge != null) {
            Instant elected = Instant.now().minusSeconds(leaderAge);
            pd.on(API + "members/elections", 200, "[{\"time\":\"" + elected + "\"}]");
        }

        assertEquals(expected, stores(store(1, state, silentSeconds, false)).states().get(1L));
    }
}
