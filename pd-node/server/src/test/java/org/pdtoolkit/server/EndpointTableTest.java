package org.pdtoolkit.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pdtoolkit.pdapi.access.ApiRoute;
import org.pdtoolkit.pdapi.access.EndpointTable;
import org.pdtoolkit.server.ApiClient.Response;
import org.pdtoolkit.server.GuardRows.Row;

/**
 * Compares {@code endpoints.txt} with a running node, and sends every request of {@code
 * api-guards.txt} through a read-only proxy. {@link RolesTest} checks the flag {@code local} on a
 * follower.
 */
@Tag("slow")
class EndpointTableTest {
    /** The writes that {@code api-guards.txt} lists as storing nothing. */
    private static final Pattern WRITES_TO_MEMORY =
            Pattern.compile("pdpb.PD/(RegionHeartbeat|ReportBuckets)");

    /** The reads that {@code api-guards.txt} lists as something else. */
    private static final Pattern OTHER_READS =
            Pattern.compile(
                    "GET .*|POST .*/metric/query.*"
                            + "|.*/(Tso|Authenticate|(List|Get)ResourceGroups?)");

    private static GuardRows table;
    @AutoClose private static EmbeddedCluster node;
    private static ApiClient proxy;

    @BeforeAll
    static void start(@TempDir Path directory) throws IOException {
        table = new GuardRows();
        node = EmbeddedCluster.bootstrapped(directory);
        table.setup.forEach(row -> node.require(row.target(), row.request()));
        proxy =
                node.startProxy(
                        List.of("--proxy=readonly", "--endpoints=" + node.clientUrl("pd1")));
    }

    @Test
    void everyRegisteredEndpointHasARowAndEveryRowAnEndpoint() {
        Set<String> registered = new HashSet<>(GuardRows.registeredRpcs(node));
        node.routes().forEach(route -> registered.add(route.replaceAll("\\{[^}]*}", "{}")));
        Set<String> rows = EndpointTable.endpoints();

        assertEquals(
                List.of(),
                registered.stream().filter(name -> !rows.contains(name)).toList(),
                "add a row to endpoints.txt");
        assertEquals(
                List.of(),
                rows.stream().filter(name -> !registered.contains(name)).toList(),
                "rows of endpoints.txt without an endpoint");
    }

    @Test
    void everyHttpWriteIsAuditedAndOnlyPdPathsAreForwarded() {
        for (ApiRoute route : ApiRoute.all()) {
            boolean writes = route.rule().effect() != EndpointTable.Effect.READ;
            assertEquals(
                    writes && !route.group().equals("not built"),
                    route.rule().audited(),
                    route::toString);
            assertTrue(
                    route.rule().local() || route.path().matches("/(pd|resource-manager)/.*"),
                    route::toString);
        }
    }

    @Test
    void aReadOnlyProxyServesEveryReadAndRefusesEveryWrite() throws IOException {
        List<String> wrong = new ArrayList<>();
        for (Row listed : table.rows) {
            boolean read =
                    listed.full().equals("read")
                            ? !WRITES_TO_MEMORY.matcher(listed.endpoint()).matches()
                            : OTHER_READS.matcher(listed.endpoint()).matches();
            for (Row row : GuardRows.withGateway(listed, proxy)) {
                Response response = proxy.call(row.target(), row.request());
                boolean holds =
                        read
                                ? !isRefusal(response) && (response.ok() || failsDirectly(row))
                                : isRefusal(response);
                if (!holds) {
                    wrong.add("%s: got %.100s".formatted(row.endpoint(), response.text()));
                }
            }
        }
        assertTrue(wrong.isEmpty(), () -> String.join("\n", wrong));
    }

    @Test
    void aReadOnlyProxyKnowsEveryFormOfARequest() {
        proxy.require("POST /v3beta/kv/range", "{\"key\":\"YQ==\"}");
        proxy.require("POST /pd/api/v1/cluster/status", "");
        proxy.require("OPTIONS /pd/api/v1/stores", "");
        assertTrue(proxy.call("GET /pd/api/v1/none", "").text().startsWith("404 "));
        for (String write :
                List.of(
                        "POST /v3beta/kv/put",
                        "POST /pd/api/v1/%63onfig",
                        "POST /pd/api/v1/cluster/status/../../config",
                        "POST /pd/api/v1/config?/cluster/status",
                        "POST /pd/api/v1/none")) {
            assertTrue(isRefusal(proxy.call(write, "{}")), write);
        }
    }

    private static boolean isRefusal(Response response) {
        return response.text().equals("501 ") || response.text().contains("proxy is read-only");
    }

    private static boolean failsDirectly(Row row) {
        return !node.call(row.target(), row.request()).ok();
    }
}
