package org.pdtoolkit.ctl;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import java.util.StringJoiner;
import java.util.concurrent.ConcurrentHashMap;
import org.pdtoolkit.ctl.client.Json;

/**
 * A mock pd-node with stores 1 and 2, for states that a real cluster reaches only after minutes.
 * Each byte in the file {@code DIRECTORY/ID} is one restart of that store.
 */
final class RestartableStores implements AutoCloseable {
    /** Shell syntax in every value that a store can choose. */
    static final String ADDRESS = "$(touch hacked);`touch hacked`'\"";

    /** The stores in maintenance, and who began it. */
    final Map<String, String> maintenance = new ConcurrentHashMap<>();

    /** Any of {@code silent}, {@code busy}, {@code lagging} and {@code leading}, for all stores. */
    final Set<String> faults = ConcurrentHashMap.newKeySet();

    /** The cause against any stop, or an empty string. */
    volatile String cause = "";

    private final Path directory;
    private final HttpServer server;
    private long heartbeat = 1;

    RestartableStores(Path directory) throws IOException {
        this.directory = directory;
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", this::handle);
        server.start();
    }

    String url() {
        return "http://127.0.0.1:" + server.getAddress().getPort();
    }

    private void handle(HttpExchange exchange) throws IOException {
        String route = exchange.getRequestURI().getPath().substring("/pd/api/v1/".length());
        String body =
                switch (exchange.getRequestMethod() + " " + route) {
                    case "GET members" -> Bodies.members("pd1");
                    case "GET stores" -> "{\"stores\":[" + store(1) + "," + store(2) + "]}";
                    case "GET schedulers" -> "[]";
                    case "GET stores/ok-to-stop" -> verdict();
                    case "GET stores/maintenance" -> list();
                    case "POST stores/maintenance" -> begin(exchange);
                    case "DELETE stores/maintenance" -> end(exchange.getRequestURI().getQuery());
                    case "GET config/replication-mode" -> "{\"replication-mode\":\"majority\"}";
                    case "GET regions/store/1", "GET regions/store/2" -> "{\"regions\":[]}";
                    default -> "{}";
                };
        byte[] bytes =
                Abbreviated.response(
                                exchange.getRequestMethod() + " " + exchange.getRequestURI(), body)
                        .getBytes(StandardCharsets.UTF_8);
        exchange.getResponseHeaders().set("Content-Type", "application/json");
        exchange.sendResponseHeaders(200, bytes.length);
        exchange.getResponseBody().write(bytes);
        exchange.close();
    }

    private String store(int id) throws IOException {
        Path restarts = directory.resolve(Integer.toString(id));
        heartbeat += faults.contains("silent") ? 0 : 1;
        return String.format(
                java.util.Locale.ROOT,
                """
                {"store":{"id":%d,"address":%s,"state_name":"Up","start_timestamp":%d,
                "last_heartbeat":%d,"labels":[{"key":"zone","value":"z1"},
                {"key":"k8s.io/a-b","value":"$HOME"}]},"status":{"is_busy":%b,
                "capacity":"1TiB","available":"1TiB","leader_count":0,"region_count":0}}\
                """,
                id,
                Json.compact(ADDRESS + ":2016" + id),
                100 + (Files.exists(restarts) ? Files.size(restarts) : 0),
                heartbeat,
                faults.contains("busy"));
    }

    private String verdict() {
        String problem =
                "{\"count\":1,\"store_ids\":[],\"cause\":\""
                        + cause
                        + "\",\"message\":\"because "
                        + cause
                        + "\"}";
        return "{\"regions\":1,\"affected_regions\":1,\"unconfirmed_store_ids\":[],"
                + "\"store_ids\":[1],\"problems\":["
                + (cause.isEmpty() ? "" : problem)
                + "]}";
    }

    private String list() {
        StringJoiner items = new StringJoiner(",", "{\"stores\":[", "]}");
        boolean leading = faults.contains("leading");
        boolean lagging = faults.contains("lagging");
        String item =
                """
                {"store_id":%s,"who":%s,"since":1,"expires":2,"start_timestamp_at_begin":100,
                "leaders_moved":%b,"leader_count":%s,"caught_up":%b,"lagging_regions":%s}\
                """;
        maintenance.forEach((id, who) ->
                items.add(
                        item.formatted(
                                id,
                                Json.compact(who),
                                !leading,
                                leading ? 1 : 0,
                                !lagging,
                                lagging ? 1 : 0)));
        return items.toString();
    }

    private String begin(HttpExchange exchange) throws IOException {
        Object body =
                Json.parse(
                        new String(
                                exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8));
        for (Object id : Trees.list(body, "store_ids")) {
            maintenance.putIfAbsent(id.toString(), Trees.text(body, "who"));
        }
        return "{}";
    }

    private String end(String query) {
        for (String parameter : query.split("&", -1)) {
            maintenance.remove(parameter.replace("store_id=", ""));
        }
        return "{}";
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
