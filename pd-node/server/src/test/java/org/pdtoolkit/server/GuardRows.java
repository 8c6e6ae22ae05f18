package org.pdtoolkit.server;

import com.google.protobuf.util.JsonFormat;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.pdtoolkit.etcdapi.gateway.GatewayRoute;
import org.pdtoolkit.tests.support.TestHttp;

/** The rows of {@code api-guards.txt}: an example request for every RPC and HTTP route. */
final class GuardRows {
    final List<Row> setup = new ArrayList<>();
    final List<Row> rows = new ArrayList<>();

    /**
     * A row of {@code api-guards.txt}: an endpoint, and its expected behavior with authentication
     * enabled and with a full store.
     *
     * @param endpoint an RPC name, or an HTTP method and path with example values in its
     *     placeholders
     */
    record Row(String auth, String full, String endpoint, String request) {
        String target() {
            return endpoint.replaceAll("[{}]", "");
        }

        boolean isRpc() {
            return !endpoint.contains(" ");
        }
    }

    GuardRows() throws IOException {
        try (InputStream in = getClass().getResourceAsStream("api-guards.txt")) {
            for (String line : new String(in.readAllBytes(), StandardCharsets.UTF_8).split("\n")) {
                if (!line.isBlank() && !line.startsWith("#")) {
                    String[] parts = line.split(" <- ", 2);
                    String[] words = parts[0].split(" +", 3);
                    Row row =
                            new Row(words[0], words[1], words[2], parts.length > 1 ? parts[1] : "");
                    (row.auth().equals("setup") ? setup : rows).add(row);
                }
            }
        }
    }

    /** Returns a row and, for an RPC, the same row for each of its paths in the JSON gateway. */
    static List<Row> withGateway(Row row, ApiClient client) throws IOException {
        List<Row> all = new ArrayList<>(List.of(row));
        for (GatewayRoute route : GatewayRoute.ROUTES) {
            if (route.method().getFullMethodName().equals(row.endpoint())) {
                String json =
                        JsonFormat.printer().print(client.message(row.endpoint(), row.request()));
                // This request can succeed only once, and the gRPC row has already sent it. Do not
                // require success when it is repeated through the JSON gateway.
                String full = row.full().equals("once") ? "read" : row.full();
                all.add(new Row(row.auth(), full, "POST " + route.path(), json));
            }
        }
        return all;
    }

    /** Returns the RPCs that pd1 has registered, each of which has metrics from the start. */
    static List<String> registeredRpcs(EmbeddedCluster cluster) {
        return Pattern.compile(
                        "grpc_server_started_total"
                                + "\\{grpc_method=\"(\\w+)\",grpc_service=\"([\\w.]+)\"")
                .matcher(TestHttp.plain().get(cluster.clientUrl("pd1") + "/metrics").body())
                .results()
                .map(rpc -> rpc.group(2) + "/" + rpc.group(1))
                .toList();
    }
}
