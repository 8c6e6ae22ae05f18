package org.pdtoolkit.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.Status;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pdtoolkit.net.support.RawCall;
import org.pdtoolkit.net.support.RawHttp;
import org.pdtoolkit.server.ApiClient.Response;
import org.pdtoolkit.server.GuardRows.Row;
import org.pdtoolkit.tests.support.Await;

/**
 * Checks that every RPC and HTTP route of a real node enforces authentication, the quota and the
 * size limit. {@code api-guards.txt} has the rows and explains its columns.
 */
class ApiGuardsTest {
    private static final int HUGE_BYTES = 1 << 30;
    private static final Pattern DENIED = Pattern.compile("user name is empty|permission denied");

    @TempDir private Path directory;

    private final List<Row> setup;
    private final List<Row> rows;
    private final List<String> wrong = new ArrayList<>();

    ApiGuardsTest() throws IOException {
        GuardRows table = new GuardRows();
        setup = table.setup;
        rows = table.rows;
    }

    private EmbeddedCluster start() {
        EmbeddedCluster node = EmbeddedCluster.bootstrapped(directory);
        for (Row row : setup) {
            node.require(row.target(), row.request());
        }
        return node;
    }

    private void expect(boolean holds, Row row, String expected, Object actual) {
        if (!holds) {
            wrong.add("%s: expected %s, got %.200s".formatted(row.endpoint(), expected, actual));
        }
    }

    private void assertAllHold() {
        assertTrue(wrong.isEmpty(), () -> String.join("\n", wrong));
    }

    @Test
    void everyEndpointHasARowAndRefusesAnOversizedRequest() throws Exception {
        try (EmbeddedCluster node = EmbeddedCluster.bootstrapped(directory)) {
            Set<String> served = new TreeSet<>(GuardRows.registeredRpcs(node));
            node.routes().forEach(route -> served.add(key(route.replace("*", "GET"))));
            Set<String> listed = new TreeSet<>();
            rows.forEach(row -> listed.add(key(row.endpoint())));
            assertEquals(
                    List.of(),
                    served.stream().filter(name -> !listed.contains(name)).toList(),
                    "add a row to api-guards.txt");
            assertEquals(
                    List.of(),
                    listed.stream().filter(name -> !served.contains(name)).toList(),
                    "rows without an endpoint");
            for (Row listedRow : rows) {
                for (Row row : GuardRows.withGateway(listedRow, node.client("pd1"))) {
                    checkSizeLimit(row, node);
                }
            }
        }
        assertAllHold();
    }

    private static String key(String endpoint) {
        return endpoint.replaceAll("\\{[^}]*}", "{}").replaceAll("\\?.*", "");
    }

    /**
     * Declares the size without sending the body: the request must be rejected before memory is
     * allocated.
     */
    private void checkSizeLimit(Row row, EmbeddedCluster node) throws Exception {
        if (row.isRpc()) {
            try (RawCall call = new RawCall(node.address("pd1"), row.endpoint())) {
                call.send(Unpooled.buffer().writeByte(0).writeInt(HUGE_BYTES));
                String status = call.end.get(Await.SECONDS, TimeUnit.SECONDS);
                expect(
                        status.equals(Integer.toString(Status.Code.RESOURCE_EXHAUSTED.value())),
                        row,
                        "RESOURCE_EXHAUSTED",
                        status);
            }
        } else {
            String[] words = row.target().split(" ");
            Map<String, String> length = Map.of("Content-Length", Integer.toString(HUGE_BYTES));
            int status =
                    RawHttp.request(node.address("pd1"), words[0], words[1], length, "").status();
            expect(status == 413, row, "413", status);
        }
    }

    @Test
    @Tag("slow")
    void aFullStoreRefusesGrowthAndServesTheRest() throws Exception {
        try (EmbeddedCluster node = start()) {
            node.require(
                    "etcdserverpb.Maintenance/Alarm",
                    "action: ACTIVATE alarm: NOSPACE memberID: 1");
            for (Row listed : rows) {
                for (Row row : GuardRows.withGateway(listed, node.client("pd1"))) {
                    long keys = countKeys(node);
                    Response response = node.call(row.target(), row.request());
                    boolean refused = response.text().contains("database space exceeded");
                    boolean holds =
                            switch (row.full()) {
                                case "nospace" -> refused;
                                case "works", "once" -> response.ok() && !refused;
                                case "invalid" -> !response.ok() && !refused;
                                case "read" -> !refused;
                                default -> throw new IllegalArgumentException(row.toString());
                            };
                    expect(holds, row, row.full(), response.text());
                    expect(countKeys(node) <= keys, row, "no new key", "one");
                }
            }
        }
        assertAllHold();
    }

    private static long countKeys(EmbeddedCluster node) {
        return Long.parseLong(
                node.require(
                                "etcdserverpb.KV/Range",
                                "key: '\\0' range_end: '\\0' count_only: true")
                        .field("count"));
    }

    @Test
    @Tag("slow")
    void authenticationCoversEveryEndpointThatExposesKeys() throws Exception {
        try (EmbeddedCluster node = start()) {
            for (String user : List.of("root", "guest")) {
                node.require("etcdserverpb.Auth/UserAdd", "name: '" + user + "' password: 'pw'");
            }
            node.require("etcdserverpb.Auth/UserGrantRole", "user: 'root' role: 'root'");
            node.require("etcdserverpb.Auth/AuthEnable", "");
            checkAccess(node, "", Set.of("login", "grant"), rows);
            List<Row> guarded = rows.stream().filter(row -> !row.auth().equals("open")).toList();
            checkAccess(node, login(node, "guest"), Set.of("grant"), guarded);
            checkAccess(node, login(node, "root"), Set.of(), guarded);
        }
        assertAllHold();
    }

    private static String login(EmbeddedCluster node, String user) {
        return node.require("etcdserverpb.Auth/Authenticate", "name: '" + user + "' password: 'pw'")
                .field("token");
    }

    private void checkAccess(
            EmbeddedCluster node, String token, Set<String> denied, List<Row> checked)
            throws IOException {
        for (Row listed : checked) {
            for (Row row : GuardRows.withGateway(listed, node.client("pd1"))) {
                String header = row.isRpc() ? "token" : "Authorization";
                Response response =
                        node.client("pd1")
                                .call(
                                        row.target(),
                                        row.request(),
                                        token.isEmpty() ? Map.of() : Map.of(header, token));
                boolean expected = denied.contains(row.auth());
                // The audit log quotes the errors of earlier calls, and a snapshot contains it.
                boolean isAuditLog = row.endpoint().matches(".*/(audit|Snapshot)") && response.ok();
                expect(
                        (!isAuditLog && DENIED.matcher(response.text()).find()) == expected,
                        row,
                        (expected ? "denial" : "access") + " for a caller without " + denied,
                        response.text());
                expect(
                        denied.isEmpty() || !response.text().contains("SECRET"),
                        row,
                        "no protected value",
                        response.text());
            }
        }
    }
}
