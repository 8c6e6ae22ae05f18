package org.pdtoolkit.tests.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.pdtoolkit.tests.support.ClusterSpec;
import org.pdtoolkit.wire.resource_manager.DeleteResourceGroupRequest;
import org.pdtoolkit.wire.resource_manager.DeleteResourceGroupResponse;
import org.pdtoolkit.wire.resource_manager.ResourceManagerGrpc;

/** Tests the calls that TiDB repeats or cannot handle an error of, and refused changes. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class RepeatedAndRefusedCallsTest {
    @AutoClose private ProcessCluster cluster;
    private PlainClient client;

    @BeforeAll
    void start(@TempDir Path directory) {
        cluster = new ProcessCluster(ClusterSpec.of(1, directory).hosted());
        cluster.start();
        client = new PlainClient(cluster);
        client.bootstrap();
    }

    private String send(String method, String path, String body, String... headers) {
        return client.send("pd1", method, "/pd/api/v1/" + path, body, headers);
    }

    @Test
    void aResourceGroupThatIsGoneCanBeDeletedAgain() {
        DeleteResourceGroupRequest request =
                DeleteResourceGroupRequest.newBuilder().setResourceGroupName("gone").build();

        DeleteResourceGroupResponse response =
                ResourceManagerGrpc.newBlockingStub(
                                cluster.endpoints().channel(cluster.clientUrl("pd1")))
                        .deleteResourceGroup(request);

        assertEquals("Success!", response.getBody());
    }

    @Test
    void aMissingRegionIsEmptyForPdsClientAndAnErrorForOthers() {
        String found = send("GET", "region/id/9", "", "X-Caller-ID", "tidb");

        assertEquals(
                """
                200 {"id":0,"start_key":"","end_key":"","leader":{"role_name":""},"cpu_usage":0,\
                "written_bytes":0,"read_bytes":0,"written_keys":0,"read_keys":0,\
                "approximate_size":0,"approximate_keys":0,"approximate_kv_size":0,\
                "approximate_columnar_kv_size":0}\
                """,
                found);
        assertTrue(send("GET", "region/id/9", "").startsWith("404 "));
        for (String tool : List.of("pdctl", "pd-ctl")) {
            assertTrue(send("GET", "region/id/9", "", "X-Caller-ID", tool).startsWith("404 "));
        }
    }

    @Test
    void aRefusedRemovalKeepsThePriority() {
        assertTrue(send("POST", "members/name/pd1", "{\"leader-priority\":5}").startsWith("200 "));

        assertTrue(send("DELETE", "members/name/pd1", "").startsWith("500 "));

        assertTrue(send("GET", "members", "").contains("\"leader_priority\": 5"));
    }

    /** Without force, the last store cannot be deleted, and labels are merged. */
    @ParameterizedTest
    @ValueSource(strings = {"false", "0", "False"})
    void forceFalseDoesNotForce(String value) {
        String deletion = send("DELETE", "store/1?force=" + value, "");
        send("POST", "store/1/label", "{\"zone\":\"a\"}");
        send("POST", "store/1/label?force=" + value, "{\"rack\":\"b\"}");

        assertFalse(deletion.startsWith("200 "), deletion);
        String store = send("GET", "store/1", "");
        assertTrue(store.contains("zone") && !store.contains("physically_destroyed"), store);
    }
}
