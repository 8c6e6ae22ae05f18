package org.pdtoolkit.tools.simulator;

import com.google.protobuf.ByteString;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.netty.handler.ssl.JdkSslContext;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.hc.core5.http.ClassicHttpRequest;
import org.apache.hc.core5.http.ContentType;
import org.apache.hc.core5.http.io.entity.StringEntity;
import org.apache.hc.core5.http.message.BasicClassicHttpRequest;
import org.pdtoolkit.http.HttpResult;
import org.pdtoolkit.http.HttpSender;
import org.pdtoolkit.net.tls.TlsContexts;
import org.pdtoolkit.net.tls.TlsFiles;
import org.pdtoolkit.wire.metapb.StoreLabel;

/** The status ports of the simulated TiFlash stores, and the placement rule of their replicas. */
final class SimTiflash implements AutoCloseable {
    /** The default of {@code --tiflash-start}. */
    static final int START_SECONDS = 15;

    static final StoreLabel LABEL =
            StoreLabel.newBuilder().setKey("engine").setValue("tiflash").build();

    private static final String HOST = "127.0.0.1";
    private static final String STATUS_PATH = "/tiflash/store-status";
    private static final int REPLICAS_MAX = 2;
    private static final String GROUP = "{\"id\":\"tiflash\",\"index\":120,\"override\":false}";
    private static final String RULE =
            """
            {"group_id":"tiflash","id":"table-101-r","index":120,"start_key":"%s","end_key":"%s",\
            "role":"learner","count":%d,\
            "label_constraints":[{"key":"engine","op":"in","values":["tiflash"]}]}\
            """;

    private final Optional<TlsFiles> tls;
    private final Map<Integer, HttpServer> ports = new ConcurrentHashMap<>();
    private final Map<Integer, SimStore> stores = new ConcurrentHashMap<>();

    SimTiflash(Optional<TlsFiles> tls) {
        this.tls = tls;
    }

    /** Returns the status address of a store. The first call opens it, on any free port. */
    String statusAddress(int number) {
        return HOST + ":" + ports.computeIfAbsent(number, this::open).getAddress().getPort();
    }

    /** Makes the status port of the store's number describe this store. */
    void serve(SimStore store) {
        stores.put(store.number, store);
    }

    private HttpServer open(int number) {
        InetSocketAddress address = new InetSocketAddress(HOST, 0);
        try {
            HttpServer server = tls.isEmpty() ? HttpServer.create(address, 0) : secure(address);
            server.createContext(STATUS_PATH, exchange -> respond(stores.get(number), exchange));
            server.start();
            return server;
        } catch (IOException e) {
            throw new StoresException("cannot open the status port of store " + number + ": " + e);
        }
    }

    private HttpServer secure(InetSocketAddress address) throws IOException {
        HttpsServer server = HttpsServer.create(address, 0);
        JdkSslContext context = (JdkSslContext) TlsContexts.peerPort(tls.orElseThrow());
        server.setHttpsConfigurator(new HttpsConfigurator(context.context()));
        return server;
    }

    /** Sends the status. A stopped store closes the connection without a response. */
    private static void respond(SimStore store, HttpExchange exchange) throws IOException {
        try (exchange) {
            if (store != null && store.alive()) {
                String status = store.takesQueries(PdSession.millis()) ? "Running" : "Ready";
                exchange.sendResponseHeaders(200, status.length());
                exchange.getResponseBody().write(status.getBytes(StandardCharsets.UTF_8));
            }
        }
    }

    /**
     * Writes the rule group and the rule of {@code ALTER TABLE ... SET TIFLASH REPLICA}, through
     * the first member that accepts them. Without TiDB's keys, the table is the whole key space.
     */
    void setReplicas(List<String> urls, KeyFormat keys, int tiflashStores) {
        boolean tables = keys == KeyFormat.TIDB;
        String rule =
                RULE.formatted(
                        tables ? hex(keys.boundary(1, 20)) : "",
                        tables ? hex(keys.boundary(4, 20)) : "",
                        Math.min(tiflashStores, REPLICAS_MAX));
        long end = PdSession.millis() + PdSession.BOOTSTRAP_SECONDS * 1_000L;
        for (int attempt = 0; ; attempt++) {
            String config = urls.get(attempt % urls.size()) + "/pd/api/v1/config/";
            try {
                post(tls, config + "rule_group", GROUP);
                post(tls, config + "rule", rule);
                return;
            } catch (IOException e) {
                if (PdSession.millis() > end) {
                    throw new StoresException("cannot write the rule of TiFlash: " + e);
                }
                PdSession.pause();
            }
        }
    }

    private static String hex(ByteString key) {
        return HexFormat.of().formatHex(key.toByteArray());
    }

    private static void post(Optional<TlsFiles> tls, String url, String json) throws IOException {
        ClassicHttpRequest request = new BasicClassicHttpRequest("POST", URI.create(url));
        request.setEntity(new StringEntity(json, ContentType.APPLICATION_JSON));
        Duration timeout = Duration.ofSeconds(PdSession.CALL_SECONDS);
        try (HttpSender sender = TlsContexts.http(tls, timeout)) {
            HttpResult response = sender.call(request, timeout, 1 << 20);
            String failure = url + " returned " + response.status() + ": " + response.text();
            if (response.status() >= 500) {
                throw new IOException(failure);
            }
            if (response.status() != 200) {
                throw new StoresException("PD rejected the rule of TiFlash: " + failure.strip());
            }
        }
    }

    @Override
    public void close() {
        ports.values().forEach(server -> server.stop(0));
    }
}
