package org.pdtoolkit.tests.process;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pdtoolkit.net.support.Certificates;
import org.pdtoolkit.net.tls.TlsFiles;
import org.pdtoolkit.tests.support.Await;
import org.pdtoolkit.tests.support.ClusterSpec;
import org.pdtoolkit.tests.support.Elections;
import org.pdtoolkit.wire.etcdserverpb.KVGrpc;
import org.pdtoolkit.wire.etcdserverpb.PutRequest;

/**
 * Rotates a cluster to a new CA under continuous writes, in the documented order: trust both CAs,
 * replace the certificates, remove the old CA.
 */
@Tag("long")
class RenewedCertificatesTest {
    private static final long PAUSE_NANOS = 40_000_000;

    @TempDir private Path folder;

    private final AtomicInteger written = new AtomicInteger();
    private final Queue<String> failures = new ConcurrentLinkedQueue<>();
    private volatile boolean writing = true;

    /** The clients' current certificate and trusted CAs. */
    private volatile Identity client;

    private record Identity(KeyManagerFactory keys, List<X509Bundle> trusted) {
        /**
         * Builds the key store once for all connections, because that takes longer than a
         * handshake.
         */
        Identity(X509Bundle shown, List<X509Bundle> trusted) throws Exception {
            this(shown.toKeyManagerFactory(), trusted);
        }

        SslContext grpc() throws Exception {
            return GrpcSslContexts.forClient()
                    .trustManager(
                            trusted.stream()
                                    .map(X509Bundle::getRootCertificate)
                                    .toArray(X509Certificate[]::new))
                    .keyManager(keys)
                    .build();
        }
    }

    @Test
    void noCallFailsAndTheOldCertificateIsReplaced() throws Exception {
        X509Bundle oldAuthority = Certificates.authority("CN=old authority");
        X509Bundle newAuthority = Certificates.authority("CN=new authority");
        X509Bundle oldNode = node(oldAuthority, "old");
        X509Bundle newNode = node(newAuthority, "new");
        TlsFiles files =
                new TlsFiles(
                        folder.resolve("node.pem"),
                        folder.resolve("node.key"),
                        Optional.of(folder.resolve("ca.pem")));
        trust(files, oldAuthority);
        write(files, oldNode);
        Identity outdated = new Identity(oldNode, List.of(oldAuthority, newAuthority));
        client = outdated;
        List<Thread> clients = new ArrayList<>();
        try (ProcessCluster cluster =
                new ProcessCluster(
                        ClusterSpec.of(3, folder).flags(Elections.slowWith("--etcd-only")),
                        Optional.of(files))) {
            cluster.start();
            EtcdSession.untilServed(Await.LIMIT, () -> put(cluster.clientUrls().get(0)));
            for (String url : cluster.clientUrls()) {
                clients.add(start(() -> writeOverOneConnection(url)));
                clients.add(start(() -> writeOverNewConnections(url)));
            }
            awaitMoreWrites();

            trust(files, oldAuthority, newAuthority);
            // Wait until every member has reloaded the CA file. Before that, a member may reject
            // the others' new certificates.
            Identity renewed = new Identity(newNode, List.of(oldAuthority, newAuthority));
            for (String url : cluster.clientUrls()) {
                Await.until("trust in the new CA at " + url, () -> !refuses(url, renewed));
            }
            write(files, newNode);
            client = renewed;
            for (String url : everyUrl(cluster)) {
                Await.value(
                        "the new certificate at " + url,
                        () -> certificateNameAt(url),
                        "CN=new"::equals);
            }
            trust(files, newAuthority);
            Await.until(
                    "refusal of the old authority",
                    () -> cluster.clientUrls().stream().allMatch(url -> refuses(url, outdated)));
            awaitMoreWrites();
            writing = false;
            for (Thread thread : clients) {
                thread.join(Await.MILLIS);
            }
            assertEquals(List.of(), List.copyOf(failures), written + " calls were answered");
        } finally {
            writing = false;
        }
    }

    private static X509Bundle node(X509Bundle authority, String name) throws Exception {
        return new CertificateBuilder()
                .ecp256()
                .subject("CN=" + name)
                .addSanIpAddress("127.0.0.1")
                .buildIssuedBy(authority);
    }

    private static void trust(TlsFiles files, X509Bundle... authorities) throws IOException {
        StringBuilder text = new StringBuilder();
        for (X509Bundle authority : authorities) {
            text.append(authority.getRootCertificatePEM()).append('\n');
        }
        Files.writeString(files.authority().orElseThrow(), text);
    }

    /**
     * Writes the files one at a time, as cp would, so the key and the certificate briefly do not
     * match.
     */
    private static void write(TlsFiles files, X509Bundle node) throws Exception {
        Files.writeString(files.certificate(), node.getCertificatePathPEM());
        TimeUnit.MILLISECONDS.sleep(300);
        Files.writeString(files.key(), node.getPrivateKeyPEM());
    }

    private static Thread start(Runnable client) {
        Thread thread = new Thread(client, "client");
        thread.setDaemon(true);
        thread.start();
        return thread;
    }

    private void awaitMoreWrites() {
        int wanted = written.get() + 60;
        Await.until("more writes", () -> written.get() >= wanted);
    }

    /** Runs a client that keeps one connection open. */
    private void writeOverOneConnection(String url) {
        try {
            ManagedChannel channel = connect(url);
            while (writing) {
                put(channel, url);
            }
            channel.shutdownNow();
        } catch (Exception e) {
            failures.add(url + ": " + e);
        }
    }

    /** Runs a client that opens a new connection for each call. */
    private void writeOverNewConnections(String url) {
        while (writing) {
            try {
                put(url);
            } catch (RuntimeException e) {
                failures.add(url + ": " + e);
            }
        }
    }

    private void put(String url) {
        ManagedChannel channel = connect(url);
        try {
            put(channel, url);
        } finally {
            channel.shutdownNow();
        }
    }

    private void put(ManagedChannel channel, String url) {
        ByteString key = ByteString.copyFrom(url, StandardCharsets.UTF_8);
        KVGrpc.newBlockingStub(channel)
                .withDeadlineAfter(Await.SECONDS, TimeUnit.SECONDS)
                .put(PutRequest.newBuilder().setKey(key).build());
        written.incrementAndGet();
        LockSupport.parkNanos(PAUSE_NANOS);
    }

    private ManagedChannel connect(String url) {
        return connect(url, client);
    }

    private static ManagedChannel connect(String url, Identity shown) {
        URI uri = URI.create(url);
        try {
            return NettyChannelBuilder.forAddress(uri.getHost(), uri.getPort())
                    .sslContext(shown.grpc())
                    .build();
        } catch (Exception e) {
            throw new IllegalStateException(e);
        }
    }

    private boolean refuses(String url, Identity shown) {
        ManagedChannel channel = connect(url, shown);
        try {
            put(channel, url);
            return false;
        } catch (StatusRuntimeException e) {
            return true;
        } finally {
            channel.shutdownNow();
        }
    }

    private static List<String> everyUrl(ProcessCluster cluster) {
        List<String> urls = new ArrayList<>(cluster.clientUrls());
        cluster.spec().names().forEach(name -> urls.add(cluster.peerUrl(name)));
        return urls;
    }

    /** Returns the name in the certificate that a port presents. */
    private String certificateNameAt(String url) throws Exception {
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(
                client.keys().getKeyManagers(),
                InsecureTrustManagerFactory.INSTANCE.getTrustManagers(),
                null);
        URI uri = URI.create(url);
        try (SSLSocket socket =
                (SSLSocket) context.getSocketFactory().createSocket(uri.getHost(), uri.getPort())) {
            socket.startHandshake();
            X509Certificate leaf = (X509Certificate) socket.getSession().getPeerCertificates()[0];
            return leaf.getSubjectX500Principal().getName();
        }
    }
}
