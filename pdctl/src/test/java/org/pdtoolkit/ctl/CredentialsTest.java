package org.pdtoolkit.ctl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Base64;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests where pdctl gets a password from, and to which cluster it sends it. */
class CredentialsTest {
    private static final String PASSWORD = "pä ss:\"w\\";

    private final PdServer prod = PdServer.abbreviated().on("GET /pd/api/v1/cluster", 200, "{}");
    private final PdServer other = PdServer.abbreviated().on("GET /pd/api/v1/cluster", 200, "{}");

    @TempDir Path home;

    @BeforeEach
    void addContext() {
        Map<String, String> secret = Map.of("PDCTL_PASSWORD", PASSWORD);
        Cli added = run(secret, "-u " + prod.url() + " context add prod --user ops");
        assertEquals(0, added.exit(), added.err());
        assertEquals(0, run(Map.of(), "context use prod").exit());
    }

    @AfterEach
    void stop() {
        prod.close();
        other.close();
    }

    private Cli run(Map<String, String> variables, String line) {
        Map<String, String> env = new HashMap<>(variables);
        env.put("HOME", home.toString());
        return Cli.run(env, InputStream.nullInputStream(), line.split(" "));
    }

    private String sent(PdServer pd, Map<String, String> variables, String flags) {
        Cli cli = run(variables, ("cluster " + flags).strip());
        assertEquals(0, cli.exit(), cli.err());
        String header = pd.lastAuthorization();
        return header == null
                ? ""
                : new String(
                        Base64.getDecoder().decode(header.substring("Basic ".length())),
                        StandardCharsets.UTF_8);
    }

    @Test
    void thePasswordIsKeptInAPrivateFileUntilTheContextIsRemoved() throws IOException {
        Path file = home.resolve(".config/pdctl/prod.password");

        assertEquals("ops:" + PASSWORD, sent(prod, Map.of(), ""));
        assertEquals(
                "rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(file)));
        assertFalse(Files.readString(file.resolveSibling("config.toml")).contains("pä"));
        assertFalse(run(Map.of(), "context -o json").out().contains("pä"));

        assertEquals(0, run(Map.of(), "context remove prod").exit());
        assertFalse(Files.exists(file));
    }

    @Test
    void aSavedPasswordGoesOnlyToItsOwnClusterAndUser() {
        assertEquals("", sent(other, Map.of(), "-u " + other.url()));
        assertEquals("", sent(other, Map.of("PD_ADDR", other.url()), ""));
        assertEquals("", sent(other, Map.of(), "-u " + other.url() + "," + prod.url()));
        assertEquals("ops:" + PASSWORD, sent(prod, Map.of(), "-u " + prod.hostAndPort()));
        assertEquals("root:x", sent(prod, Map.of("PDCTL_USER", "root", "PDCTL_PASSWORD", "x"), ""));

        Cli cli = run(Map.of(), "cluster --user root");
        assertEquals(2, cli.exit());
        assertTrue(cli.err().contains("no password for user 'root'"), cli.err());
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE"})
    void aPasswordFileMayBeSavedAsWindowsDoes(String charset) throws IOException {
        Path file = home.resolve("secret");
        Files.writeString(file, "\uFEFF" + PASSWORD + "\r\n", Charset.forName(charset));
        String flags = "--user root --password-file " + file;

        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r--r--"));
        assertEquals("root:" + PASSWORD, sent(prod, Map.of(), flags));

        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r-----"));
        assertEquals("root:" + PASSWORD, sent(prod, Map.of(), flags));
        assertEquals("", run(Map.of(), "cluster " + flags).err());
    }

    @Test
    void aPasswordOnTheCommandLineIsRefusedAndNotRepeated() {
        Cli cli = run(Map.of(), "cluster --user root:hunter2");

        assertEquals(2, cli.exit());
        assertFalse(cli.err().contains("hunter2"), cli.err());
    }

    @Test
    void noContextIsAddedWithoutAPassword() {
        assertEquals(2, run(Map.of(), "context add test --user root").exit());
        assertFalse(run(Map.of(), "context").out().contains("test"));
    }

    @Test
    void aMountedSecretGetsOneWarning() throws IOException {
        Path version = Files.createDirectory(home.resolve("..2026_01_01"));
        Path file = Files.writeString(version.resolve("password"), PASSWORD);
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("r--r--r--"));
        Files.createSymbolicLink(home.resolve("..data"), version.getFileName());
        Path link = Files.createSymbolicLink(home.resolve("password"), Path.of("..data/password"));

        Cli cli =
                Cli.script(
                        "cluster\ncluster\n",
                        "-u=" + prod.url(),
                        "--user=root",
                        "--password-file=" + link);

        assertEquals(0, cli.exit(), cli.err());
        assertEquals(1, cli.err().lines().count(), cli.err());
        assertTrue(cli.err().startsWith("warning: the password file " + link), cli.err());
        assertEquals(
                "root:" + PASSWORD, sent(prod, Map.of(), "--user root --password-file ~/password"));
    }

    @Test
    @Timeout(value = 600, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void aPasswordFromAPipeServesEveryRequest() throws Exception {
        String flags =
                "--user root --password-file "
                        + Pipes.create(home.resolve("pipe"), PASSWORD + "\n");

        assertEquals("root:" + PASSWORD, sent(prod, Map.of(), flags));
        assertEquals("root:" + PASSWORD, sent(prod, Map.of(), flags));
    }

    @Test
    void aContextCannotReferToAFileDescriptor() {
        Cli cli = run(Map.of(), "context add test --cacert /dev/fd/63");

        assertEquals(2, cli.exit());
        assertTrue(cli.err().contains("cannot refer to /dev/fd/63"), cli.err());
    }
}
