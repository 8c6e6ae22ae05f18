package org.pdtoolkit.tools.certs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.pdtoolkit.units.CertificateChains;
import org.pdtoolkit.units.PemFile;

/** Tests {@code pd-node certs}, with OpenSSL as an independent verifier. */
class CertsCommandTest {
    private static final Path OPENSSL = Path.of("/usr/bin/openssl");

    @TempDir Path temporary;
    private Path dir;

    private record Result(int exit, String output) {}

    @BeforeEach
    void chooseDirectory() {
        dir = temporary.resolve("it's tls");
    }

    /** Runs a subcommand on {@link #dir}. */
    private Result certs(String line) {
        List<String> args = new ArrayList<>(List.of(line.split(" ")));
        args.add(1, dir.toString());
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        PrintStream out = new PrintStream(bytes, true, StandardCharsets.UTF_8);
        int exit = CertsCommand.run(args.toArray(String[]::new), out, out);
        return new Result(exit, bytes.toString(StandardCharsets.UTF_8));
    }

    private String succeeds(String line) {
        Result result = certs(line);
        assertEquals(0, result.exit(), result.output());
        return result.output();
    }

    private Result openssl(String line) throws Exception {
        assumeTrue(Files.isExecutable(OPENSSL), "needs openssl");
        Process process =
                new ProcessBuilder((OPENSSL + " " + line).split(" "))
                        .directory(dir.toFile())
                        .redirectErrorStream(true)
                        .start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        return new Result(process.waitFor(), output);
    }

    private boolean verifies(String options) throws Exception {
        return openssl("verify -CAfile ca.pem " + options).exit() == 0;
    }

    private X509Certificate certificate(String name) {
        return PemFile.read(dir.resolve(name + ".pem")).certificates().get(0);
    }

    private long daysLeft(String name) {
        Instant end = certificate(name).getNotAfter().toInstant();
        return Duration.between(Instant.now(), end.plusSeconds(3600)).toDays();
    }

    private Map<String, String> files() throws IOException {
        Map<String, String> files = new TreeMap<>();
        try (Stream<Path> all = Files.list(dir)) {
            for (Path file : all.toList()) {
                files.put(file.getFileName().toString(), Files.readString(file));
            }
        }
        return files;
    }

    @Test
    void certificatesAreValidOnlyForTheirHostsAndUsages() throws Exception {
        succeeds("init --member pd1=10.0.1.11,PD1.example,[fd00::1],*.pd.svc --client admin");
        for (String host :
                List.of(
                        "ip 10.0.1.11",
                        "ip fd00::1",
                        "hostname pd1.example",
                        "hostname a.pd.svc")) {
            assertTrue(
                    verifies("-x509_strict -purpose sslserver -verify_" + host + " pd1.pem"), host);
        }
        assertFalse(verifies("-verify_ip 10.0.1.12 pd1.pem"));
        assertTrue(verifies("-x509_strict -purpose sslclient pd1.pem admin.pem"));
        assertFalse(verifies("-purpose sslserver admin.pem"));
        assertEquals(730, daysLeft("pd1"));
        assertEquals(3650, daysLeft("ca"));
        for (String name : List.of("ca", "pd1", "admin")) {
            assertEquals(
                    PosixFilePermissions.fromString("rw-------"),
                    Files.getPosixFilePermissions(dir.resolve(name + "-key.pem")));
            assertEquals(
                    openssl("x509 -noout -pubkey -in " + name + ".pem"),
                    openssl("pkey -pubout -in " + name + "-key.pem"));
        }
    }

    @Test
    void printsTheConfigurationAndQuotesPaths() {
        String out = succeeds("init --member pd1=pd1.example --server kv=10.0.1.21 --client admin");
        assertTrue(out.contains("\nclient-urls = \"https://0.0.0.0:2379\"\n"), out);
        assertTrue(out.contains("advertise-peer-urls = \"https://pd1.example:2380\"\n"), out);
        assertTrue(out.contains("\nca-path = "), out);
        assertTrue(out.contains("/it'\\''s tls/admin-key.pem' health\n"), out);
        String list = succeeds("list");
        assertTrue(
                list.matches("(?s).*\nkv +[0-9-]{10}  729 +10.0.1.21,localhost,127.0.0.1\n.*"),
                list);
    }

    @ParameterizedTest
    @ValueSource(strings = {"rsa:2048", "ed25519", "ec -pkeyopt ec_paramgen_curve:P-384"})
    void addsToAndRenewsTheCaOfAnotherTool(String key) throws Exception {
        Files.createDirectory(dir);
        String create = "req -x509 -nodes -subj /O=x/CN=y -days 10 -keyout ca-key.pem -out ca.pem";
        assertEquals(0, openssl(create + " -newkey " + key).exit());
        String out = succeeds("add --member pd4=10.0.1.14");
        assertTrue(out.contains("warning: the certificates expire with the CA"), out);
        assertEquals(10, daysLeft("pd4"));
        succeeds("renew ca");
        assertTrue(verifies("-purpose sslserver pd4.pem"));
    }

    @Test
    void renewalKeepsKeysAndHostsAndWorksWithTheOldCaFile() throws Exception {
        succeeds("init --member pd1=10.0.1.11 --client admin --days 2");
        Map<String, String> before = files();
        X509Certificate old = certificate("pd1");
        succeeds("renew --days 90");
        assertEquals(before.get("ca.pem"), files().get("ca.pem"));
        assertEquals(90, daysLeft("admin"));
        succeeds("renew pd1 ca");
        assertEquals(730, daysLeft("pd1"));
        assertEquals(before.keySet(), files().keySet());
        assertEquals(before.get("pd1-key.pem"), files().get("pd1-key.pem"));
        assertEquals(old.getPublicKey(), certificate("pd1").getPublicKey());
        assertNotEquals(old.getSerialNumber(), certificate("pd1").getSerialNumber());
        assertEquals(CertificateChains.hosts(old), CertificateChains.hosts(certificate("pd1")));
        assertTrue(verifies("-purpose sslclient pd1.pem admin.pem"));
        Files.writeString(dir.resolve("ca.pem"), before.get("ca.pem"));
        assertTrue(verifies("-purpose sslserver pd1.pem"));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    init --client new                   | ca-key.pem already exists
                    add --client new --client admin     | admin-key.pem already exists
                    add --client new --client NEW       | is taken
                    add --client ca                     | is taken
                    add --client admin-key              | invalid name
                    add --client ../up                  | invalid name
                    add --client a,O=b                  | invalid name
                    add                                 | nothing to add
                    add --member pd2                    | names no host
                    add --member pd2=                   | invalid host
                    add --member pd2=10.0.1.256         | invalid host
                    add --member pd2=10.0.1.12:2379     | without scheme and port
                    add --member pd2=https://pd2        | without scheme and port
                    add --member pd2=0.0.0.0            | not the address to listen on
                    add --client new --days 0           | invalid --days 0
                    renew admin nobody                  | nobody.pem does not exist
                    renew admin ../ca                   | invalid name
                    renew                               | stranger.pem was not signed with
                    """)
    void aRefusedCommandChangesNothing(String line, String message) throws IOException {
        Path own = dir;
        dir = temporary.resolve("other");
        succeeds("init --client stranger");
        Path stranger = dir.resolve("stranger.pem");
        dir = own;
        succeeds("init --client admin");
        Files.copy(stranger, dir.resolve("stranger.pem"));
        Map<String, String> before = files();
        Result result = certs(line);
        assertEquals(2, result.exit(), result.output());
        assertTrue(result.output().contains(message), result.output());
        assertEquals(before, files());
    }

    @Test
    void aMissingOrWrongCaIsNamed() throws IOException {
        assertTrue(certs("add --client a").output().contains("ca.pem does not exist"));
        assertFalse(Files.exists(dir));
        succeeds("init --client admin");
        Files.writeString(dir.resolve("ca-key.pem"), files().get("admin-key.pem"));
        Result mismatch = certs("add --client a");
        assertEquals(3, mismatch.exit());
        assertTrue(mismatch.output().contains("does not belong to"), mismatch.output());
        Files.writeString(dir.resolve("ca.pem"), files().get("admin.pem"));
        assertTrue(certs("add --client a").output().contains("is not a CA certificate"));
    }
}
