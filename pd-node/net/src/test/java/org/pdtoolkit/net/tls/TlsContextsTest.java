package org.pdtoolkit.net.tls;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.math.BigInteger;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLHandshakeException;
import javax.net.ssl.SSLServerSocket;
import javax.net.ssl.SSLSocket;
import org.apache.hc.core5.http.message.BasicClassicHttpRequest;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pdtoolkit.http.HttpSender;
import org.pdtoolkit.net.support.Certificates;
import org.pdtoolkit.tests.support.Await;
import org.pdtoolkit.units.PemFile;
import org.pdtoolkit.units.TlsFileException;

/** Tests client and server contexts that are built from the same files. */
@Tag("slow")
class TlsContextsTest {

    @TempDir private Path folder;
    private X509Bundle authority;
    private TlsFiles files;
    private SSLServerSocket server;

    @BeforeEach
    void issue() throws Exception {
        authority = Certificates.authority("CN=test authority");
        write(node("localhost"));
        Path ca = Files.writeString(folder.resolve("ca.pem"), authority.getRootCertificatePEM());
        files =
                new TlsFiles(
                        folder.resolve("node.pem"), folder.resolve("node.key"), Optional.of(ca));
    }

    @AfterEach
    void close() throws IOException {
        if (server != null) {
            server.close();
        }
    }

    private X509Bundle node(String name) throws Exception {
        return new CertificateBuilder()
                .ecp256()
                .subject("CN=node")
                .addExtensionOctetString("2.5.29.17", false, dnsName(name))
                .buildIssuedBy(authority);
    }

    /**
     * Encodes a subject alternative name extension directly in DER, because the certificate builder
     * rejects invalid DNS names.
     */
    private static byte[] dnsName(String name) {
        byte[] text = name.getBytes(StandardCharsets.US_ASCII);
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        out.writeBytes(new byte[] {0x30, (byte) (text.length + 2), (byte) 0x82});
        out.write(text.length);
        out.writeBytes(text);
        return out.toByteArray();
    }

    private void write(X509Bundle node) throws IOException {
        Files.writeString(folder.resolve("node.pem"), node.getCertificatePathPEM());
        Files.writeString(folder.resolve("node.key"), node.getPrivateKeyPEM());
    }

    /** Sends one byte to each connection until the test ends. */
    private void serve() throws IOException {
        server =
                (SSLServerSocket)
                        TlsContexts.jdkClient(files)
                                .getServerSocketFactory()
                                .createServerSocket(0, 50, InetAddress.getLoopbackAddress());
        Thread answering =
                new Thread(() -> {
                    while (!server.isClosed()) {
                        try (Socket socket = server.accept()) {
                            socket.getOutputStream().write(1);
                        } catch (IOException e) {
                            // The client rejected the certificate, or the test has ended.
                            continue;
                        }
                    }
                });
        answering.setDaemon(true);
        answering.start();
    }

    private X509Certificate call(SSLContext context, String host) throws IOException {
        Socket plain = new Socket(server.getInetAddress(), server.getLocalPort());
        try (SSLSocket socket =
                (SSLSocket)
                        context.getSocketFactory()
                                .createSocket(plain, host, server.getLocalPort(), true)) {
            assertEquals(1, socket.getInputStream().read());
            return (X509Certificate) socket.getSession().getPeerCertificates()[0];
        }
    }

    @Test
    void anHttpClientWithoutFilesVerifiesServersWithTheSystemTrustStore() throws IOException {
        serve();
        URI url = URI.create("https://localhost:" + server.getLocalPort());
        SSLHandshakeException untrusted;
        try (HttpSender client = TlsContexts.http(Optional.empty(), Await.LIMIT)) {
            untrusted =
                    assertThrows(
                            SSLHandshakeException.class,
                            () ->
                                    client.call(
                                            new BasicClassicHttpRequest("GET", url),
                                            Await.LIMIT,
                                            0));
        }
        assertTrue(untrusted.getMessage().contains("PKIX"), untrusted.getMessage());
    }

    @ParameterizedTest
    @CsvSource(
            useHeadersInDisplayName = true,
            textBlock =
                    """
                    ISSUED_FOR,  CALLED,      FINE
                    localhost,   localhost,   true
                    localhost,   elsewhere,   false
                    # Java alone refuses the next ones, whatever they are issued for.
                    tidb_pd_1,   tidb_pd_1,   true
                    tidb_pd_1,   tidb_pd_2,   false
                    *.a.example, pd_1.a.example, true
                    *.a.example, pd_1.b.example, false
                    """)
    void aServerIsToHaveACertificateForItsName(String issuedFor, String called, boolean fine)
            throws Exception {
        write(node(issuedFor));
        serve();
        var context = TlsContexts.jdkClient(files);
        if (fine) {
            call(context, called);
        } else {
            assertThrows(SSLException.class, () -> call(context, called));
        }
    }

    /**
     * Replaces the TLS files one at a time, as an administrator would, and leaves the first
     * half-written for a while.
     */
    @Test
    void renewedFilesCountSoonAndNoCallFailsMeanwhile() throws Exception {
        var context = TlsContexts.jdkClient(files);
        AtomicInteger reads = new AtomicInteger();
        ReloadingSslContext following =
                new ReloadingSslContext(
                        new ReloadingSslContext.Sources(
                                Optional.of(files.certificate()),
                                Optional.of(files.key()),
                                files.authority(),
                                TlsRules.NONE,
                                false),
                        file -> {
                            reads.incrementAndGet();
                            return PemFile.bytes(file);
                        });
        X509Bundle renewed = node("localhost");
        BigInteger wanted = renewed.getCertificate().getSerialNumber();
        var before = following.current();
        String chain = renewed.getCertificatePathPEM();

        Files.writeString(files.certificate(), chain.substring(0, chain.length() / 2));
        TimeUnit.MILLISECONDS.sleep(1_500);
        assertEquals(before, following.current(), "half a file counts");
        Files.writeString(files.certificate(), chain);
        TimeUnit.MILLISECONDS.sleep(1_500);
        assertEquals(before, following.current(), "a certificate counts without its key");
        Files.writeString(files.key(), renewed.getPrivateKeyPEM());

        Await.until("the new certificate", () -> following.current() != before);
        serve();
        assertEquals(wanted, call(context, "localhost").getSerialNumber());

        int read = reads.get();
        long twoLooks = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(2_500);
        while (System.nanoTime() < twoLooks) {
            following.current();
            TimeUnit.MILLISECONDS.sleep(10);
        }
        assertEquals(read, reads.get(), "files that did not change are read");
    }

    @Test
    void aKeyOfAnotherCertificateIsRefused() throws Exception {
        Files.writeString(files.key(), node("localhost").getPrivateKeyPEM());

        TlsFileException refused =
                assertThrows(TlsFileException.class, () -> TlsContexts.check(files));

        for (Path file : new Path[] {files.certificate(), files.key()}) {
            assertTrue(refused.getMessage().contains(file.toString()), refused.getMessage());
        }
        assertTrue(
                refused.getMessage().contains("private key does not match public key"),
                refused.getMessage());
    }
}
