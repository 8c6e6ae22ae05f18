package org.pdtoolkit.tests.process;

import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.pdtoolkit.tests.process.ProcessCluster.flags;

import io.netty.pkitesting.X509Bundle;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pdtoolkit.net.support.CertificateMistake;
import org.pdtoolkit.net.tls.TlsContexts;
import org.pdtoolkit.net.tls.TlsFiles;
import org.pdtoolkit.tests.support.Await;
import org.pdtoolkit.tests.support.ClusterSpec;
import org.pdtoolkit.tests.support.Ports;

/** Tests that pdctl and the logs of both members name the cause of each TLS mistake. */
@Tag("long")
class TlsMistakesTest {

    @TempDir static Path directory;
    private static X509Bundle authority;
    private static TlsFiles good;

    /** The client and peer ports of the correct member, followed by those of the other. */
    private static int port;

    private static NodeProcess correct;

    @BeforeAll
    static void startCorrectMember() throws Exception {
        Pdctl.assumePackaged();
        authority = CertificateMistake.authority();
        good = CertificateMistake.NONE.write(directory, authority);
        port = Ports.free(4);
        correct = start(0, "https", good);
        awaitLog(correct, "starting member");
    }

    @AfterAll
    static void stop() {
        if (correct != null) {
            correct.close();
        }
    }

    private static NodeProcess start(int member, String scheme, TlsFiles files) throws IOException {
        Path folder = Files.createTempDirectory(directory, "member");
        ClusterSpec spec =
                ClusterSpec.named(List.of("m0", "m1"), folder)
                        .firstPort(port)
                        .flags(flags(files))
                        .flags("--client-cert-allowed-cn=node", "--peer-cert-allowed-cn=node");
        return new ProcessCluster(scheme.equals("https") ? spec.https() : spec).start("m" + member);
    }

    private static void awaitLog(NodeProcess node, String pattern) {
        Await.until(
                "a log line that matches " + pattern,
                () -> node.output().lines().anyMatch(line -> line.matches(".*" + pattern + ".*")));
    }

    /** Sends a write, which must be reported as not sent rather than as possibly applied. */
    private static void assertPdctlSays(String address, List<String> flags, String message)
            throws Exception {
        List<String> command = new ArrayList<>(List.of("--timeout=60s", "-u", address));
        command.addAll(flags);
        command.addAll(List.of("keyspace", "update-config", "a", "--update", "b=1"));
        String output = Pdctl.run(Map.of(), command);
        assertTrue(output.startsWith("4 "), output);
        assertTrue(output.contains(message), output);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    NO_CLIENT_AUTH | usage clientAuth               | usage clientAuth
                    OTHER_CA       | not signed by the cluster's CA | not signed by a trusted CA
                    EXPIRED        | expired at                     | expired at
                    OTHER_NAME     | check cert-allowed-cn          | stranger.* is not allowed
                    """)
    void aWrongClientCertificate(CertificateMistake mistake, String message, String logged)
            throws Exception {
        assertPdctlSays("127.0.0.1:" + port, flags(mistake.write(directory, authority)), message);
        awaitLog(correct, "handshake with a client failed.*" + logged);
    }

    @Test
    void noClientCertificate() throws Exception {
        assertPdctlSays(
                "127.0.0.1:" + port, flags(good).subList(0, 1), "requires a client certificate");
        awaitLog(correct, "handshake with a client failed.*sent no client certificate");
    }

    @Test
    void httpAgainstHttps() throws Exception {
        assertPdctlSays("http://127.0.0.1:" + port, flags(good), "use https:// instead of http://");
        awaitLog(correct, "handshake with a client failed.*does not use TLS");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    NO_SAN         | has no subject alternative name (SAN)
                    WRONG_HOST     | is not valid for 127.0.0.1, only for 127.0.0.9
                    NO_SERVER_AUTH | lacks the extended key usage serverAuth
                    OTHER_CA       | is not signed by a trusted CA; its issuer is CN=test CA
                    EXPIRED        | expired at
                    """)
    void aWrongServerCertificate(CertificateMistake mistake, String message) throws Exception {
        try (ServerSocket server =
                TlsContexts.jdkClient(mistake.write(directory, authority))
                        .getServerSocketFactory()
                        .createServerSocket(0, 1, InetAddress.getByName("127.0.0.1"))) {
            new Thread(() -> handshake(server)).start();
            assertPdctlSays(
                    "127.0.0.1:" + server.getLocalPort(),
                    flags(good),
                    "the server certificate " + message);
        }
    }

    private static void handshake(ServerSocket server) {
        try (Socket socket = server.accept()) {
            System.err.println("unexpected request byte " + socket.getInputStream().read());
        } catch (IOException e) {
            // pdctl aborts the handshake.
            return;
        }
    }

    @Test
    void aMemberWithoutClientAuth() throws Exception {
        assertMembersLog(
                CertificateMistake.NO_CLIENT_AUTH,
                "usage clientAuth",
                "CN=node .*usage clientAuth");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    NO_SAN     | no subject alternative name | CN=node has no subject alternative
                    WRONG_HOST | only for 127.0.0.9          | CN=node .*only for 127.0.0.9
                    OTHER_CA   | not signed by a trusted CA  | CN=node is not signed by a trusted
                    EXPIRED    | expired at                  | CN=node expired at
                    OTHER_NAME | common name 'stranger'      | stranger.* is not allowed
                    """)
    void aMemberWithAWrongCertificate(CertificateMistake mistake, String own, String other)
            throws Exception {
        assertMembersLog(mistake, own, other);
    }

    private static void assertMembersLog(CertificateMistake mistake, String own, String other)
            throws Exception {
        try (NodeProcess wrong = start(1, "https", mistake.write(directory, authority))) {
            awaitLog(wrong, "rejected this member's certificate: .*" + own);
            awaitLog(correct, "handshake with a peer failed.*" + other);
        }
    }

    @Test
    void aMemberWithoutTls() throws Exception {
        try (NodeProcess wrong = start(1, "http", good)) {
            awaitLog(wrong, "the other side uses TLS, but this member's peer-urls use http://");
            awaitLog(correct, "handshake with a peer failed.*does not use TLS");
            assertPdctlSays("127.0.0.1:" + (port + 2), flags(good), "the server does not use TLS");
            awaitLog(wrong, "the client uses TLS, but this member's client-urls use http://");
        }
    }
}
