package org.pdtoolkit.tools.simulator;

import com.google.protobuf.ByteString;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.grpc.Channel;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.pdtoolkit.net.member.Destination;
import org.pdtoolkit.net.member.MemberConnections;
import org.pdtoolkit.net.member.MemberDialer;
import org.pdtoolkit.wire.etcdserverpb.KVGrpc;
import org.pdtoolkit.wire.etcdserverpb.LeaseGrantRequest;
import org.pdtoolkit.wire.etcdserverpb.LeaseGrpc;
import org.pdtoolkit.wire.etcdserverpb.PutRequest;

/**
 * The TiDB of {@code --workload tidb}. It runs no SQL: it registers in PD's etcd as TiDB does, and
 * serves the names of the simulated tables on a loopback status port.
 */
public final class SimTidb implements AutoCloseable {
    private static final int LEASE_SECONDS = 45;
    private static final int REGISTER_SECONDS = 15;

    private final HttpServer server;
    private final SimSchema schema;
    private final List<String> urls;
    private final MemberConnections channels;
    private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor();

    /** Opens the status port, on any free port. */
    public SimTidb(List<String> urls, SimSchema schema) {
        channels = MemberDialer.ofClient(Optional.empty()).connections("simulation");
        this.urls = urls;
        this.schema = schema;
        try {
            server =
                    HttpServer.create(
                            new InetSocketAddress(InetAddress.getByName("127.0.0.1"), 0), 0);
        } catch (IOException e) {
            throw new StoresException("cannot open the simulated TiDB's status port: " + e);
        }
        server.createContext("/", this::respond);
        server.start();
        register();
    }

    private void respond(HttpExchange exchange) throws IOException {
        try (exchange) {
            String json =
                    schema.page(
                            exchange.getRequestURI().getPath(),
                            Objects.requireNonNullElse(exchange.getRequestURI().getQuery(), ""));
            byte[] body =
                    (json == null ? "[schema:1146]Table does not exist" : json)
                            .getBytes(StandardCharsets.UTF_8);
            exchange.sendResponseHeaders(json == null ? 400 : 200, body.length);
            exchange.getResponseBody().write(body);
        }
    }

    /** Writes the topology keys with a new lease, and schedules the next time. */
    private void register() {
        boolean registered = urls.stream().anyMatch(this::registerAt);
        if (!thread.isShutdown()) {
            thread.schedule(this::register, registered ? REGISTER_SECONDS : 1, TimeUnit.SECONDS);
        }
    }

    private boolean registerAt(String url) {
        String prefix = "/topology/tidb/simulated-tidb:4000/";
        String info =
                "{\"ip\":\"127.0.0.1\",\"status_port\":" + server.getAddress().getPort() + "}";
        try {
            Channel member = channels.to(Destination.at(url));
            long lease =
                    LeaseGrpc.newBlockingStub(member)
                            .withDeadlineAfter(PdSession.CALL_SECONDS, TimeUnit.SECONDS)
                            .leaseGrant(
                                    LeaseGrantRequest.newBuilder().setTTL(LEASE_SECONDS).build())
                            .getID();
            put(member, prefix + "info", info, lease);
            put(member, prefix + "ttl", System.currentTimeMillis() + "000000", lease);
            return true;
        } catch (StatusRuntimeException unavailable) {
            return false;
        }
    }

    private static void put(Channel member, String key, String value, long lease) {
        KVGrpc.newBlockingStub(member)
                .withDeadlineAfter(PdSession.CALL_SECONDS, TimeUnit.SECONDS)
                .put(
                        PutRequest.newBuilder()
                                .setKey(ByteString.copyFromUtf8(key))
                                .setValue(ByteString.copyFromUtf8(value))
                                .setLease(lease)
                                .build());
    }

    @Override
    public void close() {
        thread.shutdownNow();
        server.stop(0);
        channels.close();
    }
}
