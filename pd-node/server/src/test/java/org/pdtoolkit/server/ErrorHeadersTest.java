package org.pdtoolkit.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvFileSource;
import org.pdtoolkit.net.port.RawBytesMarshaller;
import org.pdtoolkit.net.support.RawHttp;
import org.pdtoolkit.wire.ClusterErrors;
import org.pdtoolkit.wire.ConfigErrors;
import org.pdtoolkit.wire.DataErrors;
import org.pdtoolkit.wire.ErrorCatalogue;
import org.pdtoolkit.wire.ErrorRow;
import org.pdtoolkit.wire.GroupErrors;
import org.pdtoolkit.wire.RequestErrors;

/** Tests that an error's code and hint reach the client, also through a follower and a proxy. */
@Tag("slow")
class ErrorHeadersTest {
    private static final String CODE = "pd-error-code";
    private static final String HINT = "pd-error-hint";
    private static final Map<String, String> ADMIN = TestRoles.basic("admin", TestRoles.PASSWORD);
    private static final Map<String, ManagedChannel> CHANNELS = new HashMap<>();

    private static TestRoles roles;
    private static EmbeddedCluster cluster;
    private static String leader;
    private static String follower;

    private record Outcome(String status, String code, String hint) {}

    @BeforeAll
    static void start(@TempDir Path directory) {
        roles = new TestRoles(directory, false);
        cluster = roles.cluster();
        roles.start();
        leader = cluster.awaitLeader();
        follower = TestRoles.other(leader);
    }

    @AfterAll
    static void stop() {
        CHANNELS.values().forEach(ManagedChannel::shutdownNow);
        cluster.close();
    }

    @ParameterizedTest
    @CsvFileSource(resources = "error-headers.txt", delimiter = '|', quoteCharacter = '\0')
    void everyPathSendsTheCodeAndHint(String code, String status, String endpoint, String request)
            throws IOException {
        Outcome expected = new Outcome(status, code, hintOf(code));
        String body = request == null ? "" : request;
        if (endpoint.contains(" ")) {
            for (String node : List.of(leader, follower, "proxy")) {
                assertEquals(expected, http(node, endpoint, body), node);
            }
            return;
        }
        assertEquals(expected, rpc(leader, endpoint, body, ADMIN));
        // A follower forwards pdpb.PD only on request, and the other PD services never.
        if (endpoint.matches("pdpb.*|etcdserverpb.*|v3.*")) {
            Map<String, String> headers = new HashMap<>(ADMIN);
            if (endpoint.startsWith("pdpb")) {
                headers.put("pd-forwarded-host", cluster.clientUrl(leader));
            }
            assertEquals(expected, rpc(follower, endpoint, body, headers), "follower");
            assertEquals(expected, rpc("proxy", endpoint, body, headers), "proxy");
        }
    }

    @Test
    void aFollowerSaysThatItIsNotTheLeader() {
        for (String method : List.of("pdpb.PD/AllocID", "meta_storagepb.MetaStorage/Get")) {
            assertEquals(
                    new Outcome("UNAVAILABLE", "PD-1001", hintOf("PD-1001")),
                    rpc(follower, method, "", ADMIN));
        }
    }

    @Test
    void theCallersTextStaysOutOfTheHeaders() throws IOException {
        String name = "a\\r\\nSet-Cookie: é" + "x".repeat(20_000);

        Outcome outcome = http(follower, "POST /pd/api/v1/config", "{\"" + name + "\":1}");

        assertEquals(new Outcome("400", "PD-1803", hintOf("PD-1803")), outcome);
    }

    @Test
    void successHasNeither() throws IOException {
        assertEquals(new Outcome("200", null, null), http(follower, "GET /pd/api/v1/stores", ""));
        assertEquals(
                new Outcome("OK", null, null),
                rpc(leader, "etcdserverpb.KV/Range", "key: 'k'", ADMIN));
    }

    @Test
    void theStatusAndMessageOfAnErrorInTheResponseHeaderAreUnchanged() {
        ApiClient.Response response =
                roles.withPassword(leader, "admin").call("pdpb.PD/GetStore", "store_id: 9");

        assertFalse(response.ok());
        assertTrue(
                response.text().contains("message: \"invalid store ID 9, not found\""),
                response.text());
    }

    private static String hintOf(String code) {
        return Stream.<ErrorRow[]>of(
                        ErrorCatalogue.values(),
                        ClusterErrors.values(),
                        ConfigErrors.values(),
                        DataErrors.values(),
                        GroupErrors.values(),
                        RequestErrors.values())
                .flatMap(Stream::of)
                .filter(row -> row.code().equals(code))
                .findFirst()
                .orElseThrow()
                .hint();
    }

    private static InetSocketAddress address(String node) {
        return new InetSocketAddress("127.0.0.1", URI.create(cluster.clientUrl(node)).getPort());
    }

    private static Outcome http(String node, String endpoint, String body) throws IOException {
        String[] words = endpoint.split(" ");
        RawHttp.Response response = RawHttp.request(address(node), words[0], words[1], ADMIN, body);
        assertFalse(response.body().contains("PD-"), response.body());
        assertNull(response.fields().get("set-cookie"));
        return new Outcome(
                Integer.toString(response.status()),
                response.fields().get(CODE),
                response.fields().get(HINT));
    }

    private static Outcome rpc(
            String node, String method, String request, Map<String, String> fields) {
        MethodDescriptor<byte[], byte[]> descriptor =
                MethodDescriptor.newBuilder(
                                RawBytesMarshaller.INSTANCE, RawBytesMarshaller.INSTANCE)
                        .setFullMethodName(method)
                        .setType(MethodDescriptor.MethodType.UNARY)
                        .build();
        ClientCall<byte[], byte[]> call =
                CHANNELS.computeIfAbsent(
                                node,
                                name ->
                                        NettyChannelBuilder.forAddress(address(name))
                                                .usePlaintext()
                                                .build())
                        .newCall(descriptor, CallOptions.DEFAULT);
        Metadata headers = new Metadata();
        fields.forEach((name, value) -> headers.put(key(name), value));
        CompletableFuture<Outcome> outcome = new CompletableFuture<>();
        call.start(
                new ClientCall.Listener<>() {
                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        outcome.complete(
                                new Outcome(
                                        status.getCode().name(),
                                        trailers.get(key(CODE)),
                                        trailers.get(key(HINT))));
                    }
                },
                headers);
        call.request(2);
        call.sendMessage(roles.withPassword(node, "admin").message(method, request).toByteArray());
        call.halfClose();
        return outcome.join();
    }

    private static Metadata.Key<String> key(String name) {
        return Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER);
    }
}
