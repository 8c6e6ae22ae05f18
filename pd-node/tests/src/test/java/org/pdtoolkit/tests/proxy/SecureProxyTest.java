package org.pdtoolkit.tests.proxy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.KV;
import io.etcd.jetcd.Watch;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.handler.ssl.SslContext;
import java.net.URI;
import java.net.http.HttpClient;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pdtoolkit.net.support.Certificates;
import org.pdtoolkit.net.tls.TlsFiles;
import org.pdtoolkit.tests.process.NodeProcess;
import org.pdtoolkit.tests.process.ProcessCluster;
import org.pdtoolkit.tests.support.Await;
import org.pdtoolkit.tests.support.ClusterSpec;
import org.pdtoolkit.tests.support.TestHttp;
import org.pdtoolkit.wire.etcdserverpb.KVGrpc;
import org.pdtoolkit.wire.etcdserverpb.RangeRequest;

/** Tests proxies in front of a TLS-only member that requires client certificates. */
@Tag("long")
class SecureProxyTest {
    private static final int SECONDS = 60;
    private static final String UNTRUSTED = "PKIX path";

    @TempDir static Path directory;
    private static Certificates certificates;
    private static TlsFiles papers;
    @AutoClose private static ProcessCluster member;

    @BeforeAll
    static void start() throws Exception {
        certificates = Certificates.issue();
        papers = certificates.files(directory, true);
        member =
                new ProcessCluster(
                        ClusterSpec.of(1, directory).flags("--etcd-only"), Optional.of(papers));
        member.start();
    }

    private static ProxyClient proxy(String name, String scheme, TlsFiles trusts, String members)
            throws Exception {
        HttpClient http =
                scheme.equals("https")
                        ? HttpClient.newBuilder().sslContext(certificates.clientContext()).build()
                        : HttpClient.newHttpClient();
        String url = member.clientUrl(name).replace("https", scheme);
        NodeProcess process =
                member.addProxy(
                        name,
                        "--proxy=on",
                        // The first handshake of a cold JVM can take seconds on a busy machine.
                        "--proxy-dial-timeout=30s",
                        members,
                        "--client-urls=" + url,
                        "--cacert=" + trusts.authority().orElseThrow());
        return new ProxyClient(process, url, new TestHttp(http));
    }

    private static SslContext grpcContext() throws Exception {
        return GrpcSslContexts.forClient()
                .trustManager(certificates.authority().toTrustManagerFactory())
                .keyManager(certificates.node().toKeyManagerFactory())
                .build();
    }

    private static String clientUrl() {
        return member.clientUrls().get(0);
    }

    @Test
    void clientsBehindTlsReachMembersBehindTls() throws Exception {
        try (ProxyClient proxy =
                proxy("both", "https", papers, member.spec().initialCluster()).start()) {
            proxy.awaitEndpoints(Set.of(clientUrl()));
            assertTrue(proxy.get("/version").body().contains("\"etcdserver\":"));
            try (Client client =
                    Client.builder().endpoints(proxy.url()).sslContext(grpcContext()).build()) {
                assertKeysAndWatchesPass(client);
            }
        }
    }

    /** The client uses plaintext; only the connection from the proxy to the member uses TLS. */
    @Test
    void clientsInTheClearReachMembersBehindTls() throws Exception {
        try (ProxyClient proxy =
                proxy("inside", "http", papers, "--endpoints=" + clientUrl()).start()) {
            proxy.awaitEndpoints(Set.of(clientUrl()));
            assertTrue(proxy.get("/version").body().contains("\"etcdserver\":"));
            try (Client client = Client.builder().endpoints(proxy.url()).build()) {
                assertKeysAndWatchesPass(client);
            }
        }
    }

    private static void assertKeysAndWatchesPass(Client client) throws Exception {
        KV kv = client.getKVClient();
        ByteSequence key = ByteSequence.from("k", StandardCharsets.UTF_8);
        long revision = get(kv.put(key, key)).getHeader().getRevision();
        assertEquals(1, get(kv.get(key)).getCount());
        CompletableFuture<Long> seen = new CompletableFuture<>();
        Watch.Watcher watcher =
                client.getWatchClient()
                        .watch(key, answer -> seen.complete(answer.getHeader().getRevision()));
        try (watcher) {
            Await.until("an event", () -> get(kv.put(key, key)) != null && seen.isDone());
        }
        assertTrue(get(seen) > revision);
    }

    private static <T> T get(CompletableFuture<T> future) throws Exception {
        return future.get(SECONDS, TimeUnit.SECONDS);
    }

    @Test
    void membersThatAreNotTrustedAreNamedInTheLog() throws Exception {
        TlsFiles other =
                Certificates.issue().files(Files.createDirectory(directory.resolve("other")), true);
        for (String members :
                List.of(member.spec().initialCluster(), "--endpoints=" + clientUrl())) {
            String name = "mistaken-" + members.substring(2, members.indexOf('='));
            try (ProxyClient proxy = proxy(name, "http", other, members).start()) {
                Await.until("reason", () -> proxy.process().output().contains(UNTRUSTED));
                assertEquals(Set.of(), proxy.endpoints());
                assertEquals(503, proxy.get("/version").statusCode());
                StatusRuntimeException refused = refusal(proxy.url());
                assertEquals(Status.Code.UNAVAILABLE, refused.getStatus().getCode());
                assertEquals(
                        "httpproxy: zero endpoints currently available",
                        refused.getStatus().getDescription());
            }
        }
    }

    private static StatusRuntimeException refusal(String url) {
        URI uri = URI.create(url);
        ManagedChannel channel =
                NettyChannelBuilder.forAddress(uri.getHost(), uri.getPort()).usePlaintext().build();
        try {
            return Assertions.assertThrows(
                    StatusRuntimeException.class,
                    () ->
                            KVGrpc.newBlockingStub(channel)
                                    .withDeadlineAfter(SECONDS, TimeUnit.SECONDS)
                                    .range(RangeRequest.getDefaultInstance()));
        } finally {
            channel.shutdownNow();
        }
    }
}
