package org.pdtoolkit.ctl.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.security.KeyStore;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509ExtendedTrustManager;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Compares pdctl's host check with the JDK's, in handshakes on loopback. */
@Tag("slow")
class ServerTrustTest {
    private static final String ACCEPTED = "accepted";
    private static final List<String> LABELS = List.of("pd", "PD", "pd1", "i", "xn--bcher-kva");
    private static final List<String> ODD_LABELS = List.of("*", "*", "p*", "*d", "-", "", "1");
    private static final List<String> ADDRESSES =
            List.of(
                    "127.0.0.1",
                    "127.0.0.2",
                    "::1",
                    "0:0:0:0:0:0:0:1",
                    "::ffff:127.0.0.1",
                    "FE::A");

    private final Random random = new Random(1);
    private final X509Bundle authority = authority();

    private static X509Bundle authority() {
        try {
            return new CertificateBuilder()
                    .subject("CN=authority")
                    .setIsCertificateAuthority(true)
                    .buildSelfSigned();
        } catch (Exception e) {
            throw new IllegalStateException(e);
        }
    }

    @Test
    void generatedNamesGetTheJdksVerdictAndMessage() throws Exception {
        int cases = Integer.getInteger("hosts.cases", 120);
        int accepted = 0;
        for (int i = 0; i < cases; i++) {
            String host = host();
            String commonName = random.nextBoolean() ? host : "other";
            List<GeneralName> names = new ArrayList<>();
            for (int count = random.nextInt(3); count > 0; count--) {
                names.add(
                        random.nextInt(host.matches("[0-9.]+|.*:.*") ? 2 : 8) == 0
                                ? new GeneralName(GeneralName.iPAddress, pick(ADDRESSES))
                                : new GeneralName(GeneralName.dNSName, similar(host)));
            }
            X509Bundle leaf = leaf(commonName, names).buildIssuedBy(authority);

            String expected = connect(jdk(), leaf, host);
            assertEquals(
                    expected,
                    connect(new ServerTrust(jdk(), false), leaf, host),
                    host + " with CN=" + commonName + " and " + names);
            accepted += expected.equals(ACCEPTED) ? 1 : 0;
        }
        assertTrue(cases / 6 < accepted && accepted < cases * 5 / 6, accepted + " accepted");
    }

    @ParameterizedTest
    @CsvSource({"pd.example, pd.example", "pd.example, *.example", "pd_1, pd_1"})
    void aListedHostStillNeedsATrustedCa(String host, String name) throws Exception {
        CertificateBuilder leaf = leaf("pd", List.of(new GeneralName(GeneralName.dNSName, name)));
        ServerTrust trust = new ServerTrust(jdk(), false);

        assertEquals(ACCEPTED, connect(trust, leaf.buildIssuedBy(authority), host));
        assertNotEquals(ACCEPTED, connect(trust, leaf.buildIssuedBy(authority()), host));
        assertNotEquals(ACCEPTED, connect(trust, leaf.buildIssuedBy(authority), "a." + host));
    }

    /** Encodes the names itself, because the builder refuses wildcards and invalid names. */
    private static CertificateBuilder leaf(String commonName, List<GeneralName> names)
            throws IOException {
        CertificateBuilder builder = new CertificateBuilder().subject("CN=" + commonName);
        return names.isEmpty()
                ? builder
                : builder.addExtensionOctetString(
                        Extension.subjectAlternativeName.getId(),
                        false,
                        new GeneralNames(names.toArray(GeneralName[]::new)).getEncoded());
    }

    private String pick(List<String> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    /** Returns a host that the JDK takes for valid. */
    private String host() {
        return switch (random.nextInt(8)) {
            case 0, 1 -> pick(ADDRESSES);
            case 2 -> pick(List.of("127.1", "1", "1.0.0.127.1", "bücher.pd", "ı.pd"));
            case 3 -> pick(LABELS);
            case 4 -> pick(LABELS) + "." + pick(LABELS) + "." + pick(LABELS);
            default -> pick(LABELS) + "." + pick(LABELS);
        };
    }

    /** Returns a DNS name that is the host, or differs from it in one place. */
    private String similar(String host) {
        List<String> labels =
                new ArrayList<>(List.of(host.replaceAll("[^\\p{ASCII}]", "i").split("\\.", -1)));
        switch (random.nextInt(8)) {
            case 0 -> labels.set(0, "*");
            case 1 -> labels.set(random.nextInt(labels.size()), pick(ODD_LABELS));
            case 2 -> labels.set(random.nextInt(labels.size()), pick(LABELS));
            case 3 -> labels.add(random.nextInt(labels.size() + 1), pick(ODD_LABELS));
            case 4 -> labels.remove(0);
            default -> {}
        }
        String name = String.join(".", labels);
        return name.isEmpty() ? "*" : name;
    }

    private X509ExtendedTrustManager jdk() {
        return (X509ExtendedTrustManager) authority.toTrustManager();
    }

    /** Returns {@link #ACCEPTED}, or the message of the refusal. */
    private static String connect(TrustManager trust, X509Bundle leaf, String host)
            throws Exception {
        SSLContext server = SSLContext.getInstance("TLS");
        server.init(keyManagers(leaf), new TrustManager[0], null);
        SSLContext client = SSLContext.getInstance("TLS");
        client.init(null, new TrustManager[] {trust}, null);
        InetAddress loopback = InetAddress.getLoopbackAddress();
        try (ServerSocket port =
                        server.getServerSocketFactory().createServerSocket(0, 1, loopback);
                Socket plain = new Socket(loopback, port.getLocalPort());
                Socket accepted = port.accept();
                SSLSocket socket =
                        (SSLSocket) client.getSocketFactory().createSocket(plain, host, 1, true)) {
            plain.setTcpNoDelay(true);
            accepted.setTcpNoDelay(true);
            CompletableFuture<Void> served = CompletableFuture.runAsync(() -> serve(accepted));
            SSLParameters parameters = socket.getSSLParameters();
            parameters.setEndpointIdentificationAlgorithm("HTTPS");
            socket.setSSLParameters(parameters);
            try {
                socket.startHandshake();
                return ACCEPTED;
            } catch (IOException e) {
                return e.getMessage();
            } finally {
                served.join();
            }
        }
    }

    /** Uses JKS, because PKCS12 takes longer to encrypt the key than the handshake takes. */
    private static KeyManager[] keyManagers(X509Bundle leaf) throws Exception {
        KeyStore store = KeyStore.getInstance("JKS");
        store.load(null, null);
        store.setKeyEntry(
                "leaf", leaf.getKeyPair().getPrivate(), new char[0], leaf.getCertificatePath());
        KeyManagerFactory factory = KeyManagerFactory.getInstance("SunX509");
        factory.init(store, new char[0]);
        return factory.getKeyManagers();
    }

    private static void serve(Socket socket) {
        try {
            ((SSLSocket) socket).startHandshake();
        } catch (IOException e) {
            // The client has refused the certificate, and reports why.
        }
    }
}
