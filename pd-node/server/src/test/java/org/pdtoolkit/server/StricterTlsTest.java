package org.pdtoolkit.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.RevocationServer;
import io.netty.pkitesting.X509Bundle;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLServerSocket;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pdtoolkit.config.ConfigLoader;
import org.pdtoolkit.config.LoadResult;
import org.pdtoolkit.config.NodeConfig;
import org.pdtoolkit.config.TlsSettings;
import org.pdtoolkit.net.port.ClientPort;
import org.pdtoolkit.net.port.HttpReply;
import org.pdtoolkit.net.port.PortLimits;
import org.pdtoolkit.net.support.Certificates;
import org.pdtoolkit.net.support.ClientPorts;
import org.pdtoolkit.net.support.RawHttp;
import org.pdtoolkit.net.tls.TlsContexts;
import org.pdtoolkit.net.tls.TlsFiles;
import org.pdtoolkit.tests.support.Await;

/**
 * Tests the flags that restrict TLS, by connecting as a client or peer and checking whether the
 * connection is accepted.
 */
@Tag("slow")
class StricterTlsTest {

    /** Abbreviations for cipher suite names that are too long for the test table. */
    private static final Map<String, String> SUITES =
            Map.of(
                    "AES_256", "TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384",
                    "AES_128", "TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256");

    @TempDir private Path folder;
    private X509Bundle authority;
    private final Map<String, X509Bundle> people = new java.util.HashMap<>();

    @BeforeEach
    void issue() throws Exception {
        authority = Certificates.authority("CN=test authority");
        for (String name : List.of("node", "alice", "bob")) {
            people.put(
                    name,
                    new CertificateBuilder()
                            .ecp256()
                            .subject("O=test, CN=" + name)
                            .addSanDnsName(name + ".example")
                            .addSanIpAddress("127.0.0.1")
                            .buildIssuedBy(authority));
        }
        Files.writeString(folder.resolve("ca.pem"), authority.getRootCertificatePEM());
        write("node");
    }

    private TlsFiles write(String name) throws IOException {
        return new TlsFiles(
                Files.writeString(
                        folder.resolve(name + ".pem"), people.get(name).getCertificatePathPEM()),
                Files.writeString(
                        folder.resolve(name + ".key"), people.get(name).getPrivateKeyPEM()),
                Optional.of(folder.resolve("ca.pem")));
    }

    /** Writes the CA's revocation list with bob's certificate on it. */
    private void revokeBob() throws Exception {
        RevocationServer published = RevocationServer.getInstance();
        published.register(authority);
        published.revoke(people.get("bob"), Instant.now());
        try (InputStream list = published.getCrlUri(authority).toURL().openStream()) {
            Files.write(folder.resolve("crl"), list.readAllBytes());
        }
    }

    private NodeConfig config(String flag) {
        List<String> args =
                new ArrayList<>(
                        List.of(
                                "--data-dir=" + folder.resolve("data"),
                                "--client-urls=https://127.0.0.1:2379",
                                "--peer-urls=https://127.0.0.1:2380",
                                "--cert=" + folder.resolve("node.pem"),
                                "--key=" + folder.resolve("node.key"),
                                "--cacert=" + folder.resolve("ca.pem")));
        String suite = SUITES.get("AES_256");
        args.add("--" + flag.replace("FOLDER", folder.toString()).replace("AES_256", suite));
        LoadResult result = ConfigLoader.load(args.toArray(String[]::new), Map.of());
        return assertInstanceOf(LoadResult.Start.class, result, result.toString()).config();
    }

    private SSLContext shownBy(String name) throws Exception {
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(
                people.get(name).toKeyManagerFactory().getKeyManagers(),
                authority.toTrustManagerFactory().getTrustManagers(),
                null);
        return context;
    }

    @ParameterizedTest
    @CsvSource(
            useHeadersInDisplayName = true,
            delimiter = '|',
            textBlock =
                    """
                    FLAG                                                 | CLIENT | SPEAKS  | SERVED
                    client-cert-allowed-cn=carol,alice                   | alice  |         | true
                    client-cert-allowed-cn=carol,alice                   | bob    |         | false
                    client-cert-allowed-hostname=c.example,alice.example | alice  |         | true
                    client-cert-allowed-hostname=c.example,alice.example | bob    |         | false
                    client-cert-allowed-hostname=127.0.0.1               | bob    |         | true
                    client-crl-file=FOLDER/crl                           | alice  |         | true
                    client-crl-file=FOLDER/crl                           | bob    |         | false
                    tls-min-version=TLS1.3                               | bob    | TLSv1.3 | true
                    tls-min-version=TLS1.3                               | bob    | TLSv1.2 | false
                    tls-max-version=TLS1.2                               | bob    | TLSv1.2 | true
                    tls-max-version=TLS1.2                               | bob    | TLSv1.3 | false
                    cipher-suites=AES_256                                | bob    | AES_256 | true
                    cipher-suites=AES_256                                | bob    | AES_128 | false
                    cipher-suites=AES_256                                | bob    | TLSv1.3 | true
                    # PD applies its list to clients if it has more than one name.
                    cert-allowed-cn=carol,alice                          | alice  |         | true
                    cert-allowed-cn=carol,alice                          | bob    |         | false
                    cert-allowed-cn=carol,alice                          | node   |         | true
                    cert-allowed-cn=node                                 | bob    |         | true
                    peer-cert-allowed-cn=carol,alice                     | bob    |         | true
                    # What is asked of members is nothing to clients.
                    peer-cert-allowed-cn=alice                           | bob    |         | true
                    """)
    void clientsAreHeldToIt(String flag, String client, String speaks, boolean served)
            throws Exception {
        revokeBob();
        try (ClientPort port =
                ClientPorts.open(
                        NodeAddresses.portTls(config(flag)),
                        List.of(),
                        call ->
                                CompletableFuture.completedFuture(
                                        HttpReply.of(200, "text/plain", call.target())),
                        PortLimits.defaults())) {
            var address = port.addresses().get(0);
            SSLSocket socket =
                    (SSLSocket)
                            shownBy(client)
                                    .getSocketFactory()
                                    .createSocket(address.getAddress(), address.getPort());
            SSLParameters parameters = socket.getSSLParameters();
            if (speaks != null && speaks.startsWith("TLSv")) {
                parameters.setProtocols(new String[] {speaks});
            } else if (speaks != null) {
                parameters.setCipherSuites(new String[] {SUITES.get(speaks)});
            }
            socket.setSSLParameters(parameters);
            try (RawHttp http = new RawHttp(socket)) {
                if (served) {
                    http.send("GET", "/x", Map.of(), "");
                    assertEquals("/x", http.answer().body());
                } else {
                    assertThrows(
                            Exception.class,
                            () -> {
                                http.send("GET", "/x", Map.of(), "");
                                http.answer();
                            });
                }
            }
        }
    }

    /**
     * As in etcd, a member also verifies the peers that it connects to. Revocation applies only to
     * incoming connections.
     */
    @ParameterizedTest
    @CsvSource(
            useHeadersInDisplayName = true,
            delimiter = '|',
            textBlock =
                    """
                    FLAG                                     | OTHER | CALLED | CALLS
                    peer-cert-allowed-cn=alice,node          | alice | true   | true
                    peer-cert-allowed-cn=alice,node          | bob   | false  | false
                    cert-allowed-cn=alice                    | bob   | false  | false
                    peer-cert-allowed-hostname=alice.example | alice | true   | true
                    peer-cert-allowed-hostname=*.example     | alice | false  | false
                    peer-cert-allowed-hostname=alice.example | bob   | false  | false
                    peer-crl-file=FOLDER/crl                 | bob   | true   | false
                    client-cert-allowed-cn=alice             | bob   | true   | true
                    """)
    void membersAreHeldToIt(String flag, String other, boolean called, boolean calls)
            throws Exception {
        revokeBob();
        TlsFiles node = TlsSettings.peers(config(flag)).orElseThrow();

        assertEquals(called, connects(node, write(other)), "the node calls " + other);
        assertEquals(calls, connects(write(other), node), other + " calls the node");
    }

    /** Returns whether a byte can be sent from {@code from} to {@code to}. */
    private static boolean connects(TlsFiles from, TlsFiles to) throws Exception {
        InetAddress loopback = InetAddress.getLoopbackAddress();
        try (SSLServerSocket server =
                (SSLServerSocket)
                        TlsContexts.jdkClient(to)
                                .getServerSocketFactory()
                                .createServerSocket(0, 1, loopback)) {
            server.setNeedClientAuth(true);
            CompletableFuture<Boolean> came =
                    CompletableFuture.supplyAsync(() -> {
                        try (Socket socket = server.accept()) {
                            return socket.getInputStream().read() == 1;
                        } catch (IOException e) {
                            return false;
                        }
                    });
            try (Socket plain = new Socket(loopback, server.getLocalPort());
                    Socket socket =
                            TlsContexts.jdkClient(from)
                                    .getSocketFactory()
                                    .createSocket(
                                            plain, "127.0.0.1", server.getLocalPort(), true)) {
                socket.setSoTimeout(Await.MILLIS);
                socket.getOutputStream().write(1);
                return came.get(Await.MILLIS, TimeUnit.MILLISECONDS);
            } catch (IOException e) {
                return false;
            }
        }
    }

    @Test
    void aRevocationListThatIsNoneIsRefusedByName() throws Exception {
        Files.writeString(folder.resolve("crl"), "no list");
        LoadResult result =
                ConfigLoader.load(
                        new String[] {
                            "--data-dir=" + folder.resolve("data"),
                            "--client-urls=https://127.0.0.1:2379",
                            "--cert=" + folder.resolve("node.pem"),
                            "--key=" + folder.resolve("node.key"),
                            "--cacert=" + folder.resolve("ca.pem"),
                            "--client-crl-file=" + folder.resolve("crl")
                        },
                        Map.of());

        String text = assertInstanceOf(LoadResult.Exit.class, result).stderrText();
        assertEquals(1, text.split(folder.resolve("crl") + " contains ", -1).length - 1, text);
    }
}
