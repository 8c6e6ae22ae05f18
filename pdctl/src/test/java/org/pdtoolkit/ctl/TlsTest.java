package org.pdtoolkit.ctl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.Key;
import java.security.KeyPairGenerator;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.util.Arrays;
import java.util.Base64;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests TLS with PEM files, and the errors for invalid files. */
@Tag("slow")
class TlsTest {
    private static final char[] PASSWORD = "changeit".toCharArray();

    @TempDir static Path files;
    private static SSLContext serverContext;

    @BeforeAll
    static void makeCertificates() throws Exception {
        KeyStore rsa = selfSigned("rsa", "-keyalg", "RSA", "-keysize", "2048");
        KeyStore ec = selfSigned("ec", "-keyalg", "EC", "-groupname", "secp256r1");
        writePem("server.crt", "CERTIFICATE", rsa.getCertificate("rsa").getEncoded());
        writePem("client.crt", "CERTIFICATE", ec.getCertificate("ec").getEncoded());
        Key key = ec.getKey("ec", PASSWORD);
        writeKey("client.key", "PRIVATE KEY", key.getEncoded());
        writeKey("wrong.key", "EC PRIVATE KEY", key.getEncoded());
        writePem("rsa.crt", "CERTIFICATE", rsa.getCertificate("rsa").getEncoded());
        KeyStore other = selfSigned("other", "-keyalg", "EC");
        writeKey("other.key", "PRIVATE KEY", other.getKey("other", PASSWORD).getEncoded());
        writeOlderForms(rsa.getKey("rsa", PASSWORD).getEncoded(), key.getEncoded());
        writeKey("secret.key", "ENCRYPTED PRIVATE KEY", key.getEncoded());
        writeKey("garbage.key", "PRIVATE KEY", new byte[] {1, 2, 3});
        writeKey("cert.key", "CERTIFICATE", ec.getCertificate("ec").getEncoded());
        writeKey("rsa.key", "PRIVATE KEY", rsa.getKey("rsa", PASSWORD).getEncoded());
        Files.copy(files.resolve("client.key"), files.resolve("open.key"));
        Files.setPosixFilePermissions(
                files.resolve("open.key"), PosixFilePermissions.fromString("rw-r--r--"));

        KeyManagerFactory keys =
                KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        keys.init(rsa, PASSWORD);
        KeyStore clients = KeyStore.getInstance("PKCS12");
        clients.load(null, null);
        clients.setCertificateEntry("client", ec.getCertificate("ec"));
        TrustManagerFactory trust =
                TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        trust.init(clients);
        serverContext = SSLContext.getInstance("TLS");
        serverContext.init(keys.getKeyManagers(), trust.getTrustManagers(), null);
    }

    /** Writes PKCS #1 and SEC 1 keys, as older openssl did, by stripping the PKCS #8 header. */
    private static void writeOlderForms(byte[] rsa, byte[] ec) throws IOException {
        writeKey("pkcs1.key", "RSA PRIVATE KEY", Arrays.copyOfRange(rsa, 26, rsa.length));
        byte[] sec1 = new byte[39];
        System.arraycopy(new byte[] {0x30, 37, 2, 1, 1, 4, 32}, 0, sec1, 0, 7);
        System.arraycopy(ec, ec.length - 32, sec1, 7, 32);
        writeKey("sec1.key", "EC PRIVATE KEY", sec1);
        Path file = files.resolve("sec1.key");
        String curve =
                "-----BEGIN EC PARAMETERS-----\nBggqhkjOPQMBBw==\n-----END EC PARAMETERS-----";
        Files.writeString(file, "Some - text\r\n" + curve + "\r\n" + Files.readString(file));
    }

    private static KeyStore selfSigned(String name, String... algorithm) throws Exception {
        Path store = files.resolve(name + ".p12");
        String[] command = {
            Path.of(System.getProperty("java.home"), "bin", "keytool").toString(),
            "-genkeypair",
            "-alias",
            name,
            "-dname",
            "CN=" + name,
            "-ext",
            "san=ip:127.0.0.1",
            "-storetype",
            "PKCS12",
            "-keystore",
            store.toString(),
            "-storepass",
            "changeit"
        };
        ProcessBuilder builder = new ProcessBuilder(command);
        builder.command().addAll(java.util.List.of(algorithm));
        builder.redirectErrorStream(true).redirectOutput(ProcessBuilder.Redirect.DISCARD);
        Process process = builder.start();
        assertTrue(process.waitFor(300, TimeUnit.SECONDS) && process.exitValue() == 0);
        KeyStore keys = KeyStore.getInstance("PKCS12");
        try (InputStream in = Files.newInputStream(store)) {
            keys.load(in, PASSWORD);
        }
        Certificate certificate = keys.getCertificate(name);
        assertEquals("X.509", certificate.getType());
        return keys;
    }

    private static void writeKey(String name, String kind, byte[] der) throws IOException {
        writePem(name, kind, der);
        Files.setPosixFilePermissions(
                files.resolve(name), PosixFilePermissions.fromString("rw-------"));
    }

    private static void writePem(String name, String kind, byte[] der) throws IOException {
        String base64 = Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(der);
        Files.writeString(
                files.resolve(name),
                "-----BEGIN " + kind + "-----\n" + base64 + "\n-----END " + kind + "-----\n");
    }

    private static String file(String name) {
        return files.resolve(name).toString();
    }

    private static Cli health(PdServer pd, String... flags) {
        pd.on("GET /pd/api/v1/health", 200, "[]");
        String[] words = new String[flags.length + 3];
        System.arraycopy(new String[] {"health", "-u", pd.url()}, 0, words, 0, 3);
        System.arraycopy(flags, 0, words, 3, flags.length);
        return Cli.run(words);
    }

    @ParameterizedTest
    @CsvSource({"Ed25519", "Ed448", "RSASSA-PSS"})
    void aKeyOfAnotherTypeMatchesOnlyItsCertificate(String type) throws Exception {
        KeyStore store = selfSigned(type, "-keyalg", type);
        writePem("typed.crt", "CERTIFICATE", store.getCertificate(type).getEncoded());
        writeKey("typed.key", "PRIVATE KEY", store.getKey(type, PASSWORD).getEncoded());
        writeKey(
                "stranger.key",
                "PRIVATE KEY",
                KeyPairGenerator.getInstance(type).generateKeyPair().getPrivate().getEncoded());
        try (PdServer pd = PdServer.startTls(serverContext, false)) {
            String trust = "--cacert=" + file("server.crt");
            String certificate = "--cert=" + file("typed.crt");

            Cli own = health(pd, trust, certificate, "--key=" + file("typed.key"));
            assertEquals(0, own.exit(), own.err());
            Cli other = health(pd, trust, certificate, "--key=" + file("stranger.key"));
            assertTrue(other.err().contains("does not match the certificate"), other.err());
        }
    }

    @Test
    void aTrustedServerAnswers() {
        try (PdServer pd = PdServer.startTls(serverContext, false)) {
            Cli flags = health(pd, "--cacert", file("server.crt"));
            assertEquals(0, flags.exit(), flags.err());
            assertEquals("[]\n", flags.out());
            Map<String, String> env = Map.of("CA_PATH", file("server.crt"), "PD_ADDR", pd.url());
            assertEquals(0, Cli.run(env, System.in, "health").exit());
        }
    }

    @Test
    void tidbIsVerifiedLikePdAndGetsTheClientCertificate() {
        try (PdServer tidb = PdServer.startTls(serverContext, true)) {
            tidb.on("GET /status", 200, "{\"version\":\"8\"}").on("GET /schema", 200, "[]");
            String line =
                    "-u "
                            + PdServer.unusedUrl().replace("http", "https")
                            + " --tidb "
                            + tidb.hostAndPort()
                            + " table shop --cert "
                            + file("client.crt")
                            + " --key "
                            + file("client.key")
                            + " --cacert ";
            Cli trusted = Cli.run((line + file("server.crt")).split(" "));
            assertTrue(trusted.err().contains("database shop does not exist"), trusted.err());
            int requests = tidb.requests().size();
            Cli untrusted = Cli.run((line + file("client.crt")).split(" "));
            assertEquals(4, untrusted.exit(), untrusted.err());
            assertEquals(requests, tidb.requests().size());
        }
    }

    @Test
    void anUntrustedServerIsRefusedWithTheFlagToUse() {
        try (PdServer pd = PdServer.startTls(serverContext, false)) {
            Cli cli = health(pd);
            assertEquals(4, cli.exit(), cli.err());
            assertTrue(cli.err().contains("not signed by a trusted CA"), cli.err());
            assertTrue(cli.err().contains("hint: pass the cluster's CA with --cacert"), cli.err());
        }
    }

    @Test
    void aClientCertificateIsShownToAServerThatWantsOne() {
        try (PdServer pd = PdServer.startTls(serverContext, true)) {
            Cli with =
                    health(
                            pd,
                            "--cacert=" + file("server.crt"),
                            "--cert=" + file("client.crt"),
                            "--key=" + file("client.key"));
            assertEquals(0, with.exit(), with.err());
            Cli without = health(pd, "--cacert", file("server.crt"));
            assertEquals(4, without.exit(), without.err());
        }
    }

    @ParameterizedTest
    @CsvSource({"client.crt, sec1.key", "client.crt, client.key"})
    void olderFormsOfKeysAreTaken(String cert, String key) {
        try (PdServer pd = PdServer.startTls(serverContext, true)) {
            Cli cli =
                    health(
                            pd,
                            "--cacert=" + file("server.crt"),
                            "--cert=" + file(cert),
                            "--key=" + file(key));
            assertEquals(0, cli.exit(), cli.err());
        }
    }

    /**
     * Checks that a PKCS #1 RSA key is loaded. The server does not trust this client certificate,
     * so the test expects a rejected handshake rather than a key file error.
     */
    @Test
    void anRsaKeyOfTheOlderFormIsTaken() {
        try (PdServer pd = PdServer.startTls(serverContext, false)) {
            Cli cli =
                    health(
                            pd,
                            "--cacert=" + file("server.crt"),
                            "--cert=" + file("rsa.crt"),
                            "--key=" + file("pkcs1.key"));
            assertEquals(0, cli.exit(), cli.err());
        }
    }

    @Test
    void aPlainServerOnATlsAddressIsRecognised() {
        try (PdServer pd = PdServer.abbreviated()) {
            String url = pd.url().replace("http:", "https:");
            Cli cli = Cli.run("-u", url, "--timeout", "5s", "health");
            assertEquals(4, cli.exit(), cli.err());
            assertTrue(cli.err().contains("failed the TLS handshake"), cli.err());
            // The server may respond in plain text or close the connection. Both errors must
            // mention TLS.
            assertTrue(cli.err().matches("(?s).*(does not use|server uses) TLS.*"), cli.err());
        }
    }

    @ParameterizedTest
    @CsvSource(
            useHeadersInDisplayName = true,
            delimiter = '|',
            textBlock =
                    """
                    CACERT     | CERT       | KEY         | EXIT | SAYS
                    nosuch.crt |            |             | 4    | --cacert
                    client.key |            |             | 4    | contains no certificate
                    server.crt | client.crt |             | 2    | --cert is given without --key
                    server.crt |            | client.key  | 2    | --key is given without --cert
                    server.crt | nosuch.crt | client.key  | 4    | does not exist
                    server.crt | client.crt | nosuch.key  | 4    | does not exist
                    server.crt | client.crt | .           | 4    | cannot be read
                    server.crt | client.crt | wrong.key   | 4    | an invalid private key
                    server.crt | client.crt | other.key   | 4    | pass the private key of
                    server.crt | client.crt | pkcs1.key   | 4    | does not match
                    server.crt | client.crt | secret.key  | 4    | an encrypted key
                    server.crt | client.crt | garbage.key | 4    | an invalid private key
                    server.crt | client.crt | cert.key    | 4    | no private key
                    server.crt | client.crt | rsa.key     | 4    | pass the private key of
                    """)
    void aWrongFileIsNamedWithWhatWasExpected(
            String cacert, String cert, String key, int exit, String says) {
        String[] words = {
            "health",
            "-u=https://127.0.0.1:1",
            "--cacert=" + (cacert == null ? "" : file(cacert)),
            "--cert=" + (cert == null ? "" : file(cert)),
            "--key=" + (key == null ? "" : file(key))
        };

        Cli cli = Cli.run(words);

        assertEquals(exit, cli.exit(), cli.err());
        assertTrue(cli.err().contains(says), cli.err());
    }

    @Test
    void doctorWarnsOfACertificateThatEndsSoon() throws Exception {
        KeyStore soon = selfSigned("soon", "-keyalg", "EC", "-validity", "10");
        writePem("soon.crt", "CERTIFICATE", soon.getCertificate("soon").getEncoded());
        KeyManagerFactory keys =
                KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        keys.init(soon, PASSWORD);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(keys.getKeyManagers(), null, null);
        try (PdServer pd = PdServer.startTls(context, false)) {
            String member = "{\"name\":\"pd1\",\"client_urls\":[\"" + pd.url() + "\"]}";
            Map.of(
                            "GET /pd/api/v1/members",
                            "{\"members\":[" + member + "],\"leader\":" + member + "}",
                            "GET /pd/api/v1/health",
                            "[" + member + "]")
                    .forEach((call, body) -> pd.on(call, 200, Abbreviated.response(call, body)));

            String ca = files.resolve("soon.crt").toString();
            Cli cli = Cli.run("-u", pd.url(), "--cacert", ca, "doctor", "-o", "tsv");

            assertTrue(
                    cli.out().contains("certificates\twarning\tthe certificate of pd1 expires on "),
                    cli.out());
        }
    }

    @Test
    void requestsOfOtherKindsGoTheSameWay() {
        try (PdServer pd = PdServer.startTls(serverContext, true)) {
            pd.on("PATCH /pd/api/v2/keyspaces/a/config", 200, "{}");

            Cli cli =
                    Cli.run(
                            "-u",
                            pd.url(),
                            "--cacert",
                            file("server.crt"),
                            "--cert",
                            file("client.crt"),
                            "--key",
                            file("client.key"),
                            "keyspace",
                            "update-config",
                            "a",
                            "--update",
                            "b=1");

            assertEquals("{}\n", cli.out(), cli.err());
        }
    }

    @Test
    void aKeyThatAllUsersCanReadWorksWithAWarning() {
        try (PdServer pd = PdServer.startTls(serverContext, true)) {
            pd.on("GET /pd/api/v1/cluster", 200, "{}");

            Cli cli =
                    Cli.run(
                            "cluster",
                            "-u=" + pd.url(),
                            "--cacert=" + file("server.crt"),
                            "--cert=" + file("client.crt"),
                            "--key=" + file("open.key"));

            assertEquals(0, cli.exit(), cli.err());
            assertTrue(cli.err().startsWith("warning: the key " + file("open.key")), cli.err());
        }
    }

    @Test
    @Timeout(value = 600, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void filesFromPipesServeEveryConnection() throws Exception {
        Path ca =
                Pipes.create(
                        files.resolve("ca.pipe"), Files.readString(files.resolve("server.crt")));
        Path both =
                Pipes.create(
                        files.resolve("both.pipe"),
                        Files.readString(files.resolve("client.crt"))
                                + Files.readString(files.resolve("client.key")));
        try (PdServer pd = PdServer.startTls(serverContext, true)) {
            pd.on("GET /pd/api/v1/cluster", 200, "{}");

            // Another timeout makes pdctl set up TLS again.
            Cli cli =
                    Cli.script(
                            "cluster\ncluster --timeout 30s\n",
                            "-u=" + pd.url(),
                            "--cacert=" + ca,
                            "--cert=" + both,
                            "--key=" + both);

            assertEquals(new Cli(0, "{}\n{}\n", ""), cli);
        }
    }
}
