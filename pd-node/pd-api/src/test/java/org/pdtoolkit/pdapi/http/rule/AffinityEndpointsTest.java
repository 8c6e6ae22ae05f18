package org.pdtoolkit.pdapi.http.rule;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.cluster.rule.AffinityRecords;
import org.pdtoolkit.cluster.rule.AffinityRequests;
import org.pdtoolkit.cluster.rule.LabelRecords;
import org.pdtoolkit.cluster.store.StoreRecords;
import org.pdtoolkit.cluster.support.ScriptedPlacement;
import org.pdtoolkit.cluster.support.ScriptedScheduling;
import org.pdtoolkit.net.port.HttpCall;
import org.pdtoolkit.net.port.HttpReply;
import org.pdtoolkit.net.rest.Router;
import org.pdtoolkit.placement.keys.KeyPath;
import org.pdtoolkit.wire.metapb.NodeState;
import org.pdtoolkit.wire.metapb.Store;

/** Tests the affinity group endpoints. Most expected responses were recorded from PD. */
class AffinityEndpointsTest {
    private static final long NOW = 1_700_000_000_000L;
    private static final String NEW =
            "\"id\":\"%s\",\"create_timestamp\":1700000000,\"phase\":\"pending\","
                    + "\"range_count\":%d,\"region_count\":0,\"affinity_region_count\":0";

    private final ScriptedPlacement placement = new ScriptedPlacement();
    private final ScriptedScheduling cluster =
            new ScriptedScheduling(
                    new StoreRecords(), new LabelRecords(() -> NOW), new AffinityRecords());
    private final Router router = new Router();

    @BeforeEach
    void open() {
        placement.bootstrapped = true;
        for (long id = 1; id <= 4; id++) {
            Store store =
                    Store.newBuilder()
                            .setId(id)
                            .setAddress("127.0.0.1:" + id)
                            .setVersion("8.5.0")
                            .setNodeState(NodeState.Serving)
                            .build();
            cluster.with(KeyPath.storePath(id), Bytes.wrap(store.toByteArray()));
        }
        new AffinityEndpoints(placement, new AffinityRequests(cluster, () -> NOW)).addTo(router);
        assertEquals(
                "200 {\"affinity_groups\":{\"t7\":{" + NEW.formatted("t7", 1) + "}}}",
                answer("POST", "", groups("t7", "azA1", "azA4")));
    }

    private static String groups(String id, String start, String end) {
        return "{\"affinity_groups\":{\"%s\":{\"ranges\":[%s]}}}".formatted(id, range(start, end));
    }

    private static String range(String start, String end) {
        return "{\"start_key\":\"%s\",\"end_key\":\"%s\"}".formatted(start, end);
    }

    private String answer(String method, String path, String body) {
        HttpCall call =
                new HttpCall(
                        method,
                        "/pd/api/v2/affinity-groups" + path,
                        List.of(),
                        body.getBytes(StandardCharsets.UTF_8),
                        new InetSocketAddress(0),
                        new CompletableFuture<>());
        HttpReply reply = router.route(call, call.rawPath()).toCompletableFuture().join();
        String text = new String(reply.body(), StandardCharsets.UTF_8);
        return reply.status() + " " + text.replaceAll("\\n *", "").replace("\": ", "\":");
    }

    @Test
    void aGroupIsPlacedShownAndDeleted() {
        String placed =
                "200 {\"id\":\"t7\",\"create_timestamp\":1700000000,\"leader_store_id\":1,"
                        + "\"voter_store_ids\":[1,2,3],\"phase\":\"preparing\",\"range_count\":1,"
                        + "\"region_count\":0,\"affinity_region_count\":0}";
        assertEquals(
                placed,
                answer("PUT", "/t7", "{\"leader_store_id\":1,\"voter_store_ids\":[3,1,2]}"));
        assertEquals(placed, answer("GET", "/t7", ""));
        assertEquals(
                "200 \"Affinity group deleted successfully.\"",
                answer("DELETE", "/t7?force=true", ""));
        assertEquals("200 {\"affinity_groups\":{}}", answer("GET", "", ""));
        assertEquals(
                List.of(), cluster.scheduling.cluster().labels().all(), "its keys are free again");
    }

    @Test
    void fieldsMayBeWrittenInAnyCase() {
        assertEquals(
                "200 {\"affinity_groups\":{\"t8\":{" + NEW.formatted("t8", 1) + "}}}",
                answer(
                        "POST",
                        "",
                        "{\"Affinity_Groups\":{\"t8\":{\"Ranges\":"
                                + "[{\"Start_Key\":\"eA==\",\"END_KEY\":\"eQ==\"}]}}}"));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '\0',
            textBlock =
"""
PUT    | /t7     | {"leader_store_id":"1"}   | leader_store_id of type uint64
PUT    | /t7     | {"voter_store_ids":["1"]} | voter_store_ids of type uint64
POST   | ?delete | {"ids":"t7"}              | ids of type []string
PATCH  |         | {"add":{}}                | add of type []handlers.GroupRanges
POST   |         | {"affinity_groups":[]}    | affinity_groups of type map[string]
""")
    void aFieldOfAnotherTypeIsNamed(String method, String path, String body, String field) {
        String answer = answer(method, path == null ? "" : path, body);
        assertTrue(answer.startsWith("400 \"[PD:gin:ErrBindJSON]json: cannot unmarshal "), answer);
        assertTrue(answer.contains(field), answer);
    }

    @Test
    void keyRangesAreAddedAndRemoved() {
        String add = "{\"add\":[{\"id\":\"t7\",\"ranges\":[" + range("azA4", "azA8") + "]}]}";
        assertEquals(
                "200 {\"affinity_groups\":{\"t7\":{" + NEW.formatted("t7", 2) + "}}}",
                answer("PATCH", "", add));
        String remove = add.replace("add", "remove");
        assertEquals(
                "200 {\"affinity_groups\":{\"t7\":{" + NEW.formatted("t7", 1) + "}}}",
                answer("PATCH", "", remove));
        assertEquals(
                "404 \"[PD:affinity:ErrAffinityGroupNotFound]affinity group t7 not found\"",
                answer("PATCH", "", remove),
                "that range is gone");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '\0',
            textBlock =
                    """
                    PUT    | /t7 | {"leader_store_id":4,"voter_store_ids":[1,2,3]} \
                    | 400 Content] leader must be in voter stores
                    PUT    | /t7 | {"leader_store_id":1} \
                    | 400 Content] leader_store_id and voter_store_ids are required
                    PUT    | /t7 | {"leader_store_id":1,"voter_store_ids":[1,9]} \
                    | 400 Content] store 9 does not exist
                    PUT    | /t7 | {"leader_store_id":1,"voter_store_ids":[1,1]} \
                    | 400 Content] duplicate voter store ID
                    PUT    | /t9 | {"leader_store_id":1,"voter_store_ids":[1,2,3]} \
                    | 404 NotFound]affinity group t9 not found
                    DELETE | /t7 | \
                    | 400 Content] affinity group t7 has key ranges, use force=true to delete
                    DELETE | /t9 | \
                    | 404 NotFound]affinity group t9 not found
                    GET    | /t9 | \
                    | 404 NotFound]affinity group t9 not found
                    POST   |     | {"affinity_groups":{}} \
                    | 400 Content] no affinity groups provided
                    POST   |     | {"affinity_groups":{"t7":{"ranges":[{}]}}} \
                    | 409 Exist]affinity group t7 already exists
                    POST   |     | {"affinity_groups":{"t8":{"ranges":[]}}} \
                    | 400 Content] no key ranges provided for group t8
                    POST   |     | {"affinity_groups":{"t8":{"ranges":[{}]}}} \
                    | 400 Content] key range overlaps between groups: t8 and t7
                    """)
    void aBadRequestIsRefusedAndChangesNothing(
            String method, String path, String body, String answer) {
        int written = cluster.written;
        String[] parts = answer.split(" ", 2);
        String text = parts[1].replace("] ", "]invalid affinity group content, ");
        assertEquals(
                parts[0] + " \"[PD:affinity:ErrAffinityGroup" + text + "\"",
                answer(method, path == null ? "" : path, body == null ? "" : body));
        assertEquals(written, cluster.written);
    }
}
