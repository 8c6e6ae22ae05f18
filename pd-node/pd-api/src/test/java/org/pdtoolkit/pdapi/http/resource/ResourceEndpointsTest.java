package org.pdtoolkit.pdapi.http.resource;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.pdtoolkit.cluster.keyspace.KeyspaceDirectory;
import org.pdtoolkit.cluster.resource.ResourceGroups;
import org.pdtoolkit.cluster.settings.ControllerSettings;
import org.pdtoolkit.cluster.support.MemoryKv;
import org.pdtoolkit.cluster.support.ScriptedScheduling;
import org.pdtoolkit.net.port.HttpCall;
import org.pdtoolkit.net.port.HttpReply;
import org.pdtoolkit.net.rest.Router;
import org.pdtoolkit.placement.election.LeaderWriter;

/** Checks that the responses match PD's. */
class ResourceEndpointsTest {
    private static final String PAGE = "/resource-manager/api/v1/config/keyspace/service-limit";

    private final Router router = new Router();

    private String answer(String method, String path, String body) {
        return send(method, PAGE + path, body);
    }

    private String send(String method, String target, String body) {
        HttpCall call =
                new HttpCall(
                        method,
                        target,
                        List.of(),
                        body.getBytes(StandardCharsets.UTF_8),
                        new InetSocketAddress(0),
                        new CompletableFuture<>());
        HttpReply reply = router.route(call, call.rawPath()).toCompletableFuture().join();
        return reply.status() + " " + new String(reply.body(), StandardCharsets.UTF_8);
    }

    @BeforeEach
    void open() {
        MemoryKv kv = new MemoryKv();
        ResourceGroups groups = new ResourceGroups(kv, () -> 1_700_000_000_000L);
        groups.begin(new LeaderWriter(kv, List.of()), failure -> {});
        KeyspaceDirectory keyspaces = new KeyspaceDirectory(new ScriptedScheduling()::records);
        new ResourceEndpoints(groups, new ControllerSettings(kv), keyspaces).addTo(router);
    }

    @Test
    void groupsAreReadAndShownAsGoDoesIt() {
        String group = Router.RESOURCE_ROOT + "api/v1/config/group";
        assertEquals(
                "200 Success!",
                send(
                        "POST",
                        group,
                        "{\"Name\":\"g\",\"Mode\":1,\"R_U_Settings\":{\"r_u\":{\"Settings\":"
                                + "{\"fill_rate\":1000}}},\"runaway_settings\":{\"rule\":"
                                + "{\"exec_elapsed_time_ms\":1000},\"action\":2},\"x\":1}"));
        String shown = send("GET", group + "/g", "");
        assertTrue(shown.contains("\"fill_rate\": 1000"), shown);
        assertTrue(shown.contains("\"exec_elapsed_time_ms\": 1000"), "a number: " + shown);
        assertTrue(shown.contains("\"action\": 2"), shown);
        assertEquals(
                "400 invalid character near byte 1: the request body is not valid JSON",
                send("POST", group, "x"));
        assertTrue(
                send("PUT", group, "{\"priority\":-5}")
                        .startsWith("400 invalid resource group JSON: legacy JSON: json: "));
    }

    @Test
    void theLimitOfAKeyspaceIsSetAndShown() {
        assertEquals("200 Success!", answer("POST", "", "{\"service_limit\":12.5}"));
        assertEquals(
                """
                200 {
                    "service_limit": 12.5,
                    "available_tokens": 0,
                    "last_update": "2023-11-14T22:13:20Z"
                }\
                """,
                answer("GET", "", ""));
        assertEquals(
                "400 service_limit must be non-negative",
                answer("POST", "", "{\"service_limit\":-1}"));
        assertEquals(
                "404 [PD:resourcemanager:ErrKeyspaceNotExistsByName]keyspace not found with name:"
                        + " nobody",
                answer("GET", "/nobody", ""));
    }
}
