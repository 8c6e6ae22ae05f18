package org.pdtoolkit.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pdtoolkit.config.ConfigLoader;
import org.pdtoolkit.config.LoadResult;
import org.pdtoolkit.config.RoleKeys;
import org.pdtoolkit.config.TlsSettings;
import org.pdtoolkit.net.support.Certificates;

/** Tests that {@code --config-check} finds roles that lock callers out or have no effect. */
class RoleConfigTest {
    @TempDir private static Path directory;

    @BeforeAll
    static void writeFiles() throws Exception {
        TestRoles.issueCertificates(directory);
        Files.copy(directory.resolve("tls/ca.pem"), directory.resolve("copy.pem"));
        Certificates.issue().files(Files.createDirectory(directory.resolve("other")), true);
        Files.writeString(
                directory.resolve("tls.toml"),
                """
                client-urls = "https://127.0.0.1:2379"
                peer-urls = "https://127.0.0.1:2380"
                peer-cert-allowed-cn = ["pd1", "pd2"]
                [security.roles]
                admin = ["cert:admin", "user:root"]
                store = ["cert:store"]
                member = ["cert:pd1", "cert:pd2"]
                """);
        Files.writeString(
                directory.resolve("tls-any-peer.toml"),
                Files.readString(directory.resolve("tls.toml"))
                        .replaceFirst("peer-cert-allowed-cn.*", ""));
        Files.writeString(directory.resolve("plain.toml"), "");
    }

    private static LoadResult load(String file, String flags) {
        List<String> args = new ArrayList<>(List.of(flags.split(" ")));
        args.add("--config=" + directory.resolve(file + ".toml"));
        args.add("--data-dir=" + directory.resolve("data"));
        if (file.startsWith("tls")) {
            args.addAll(TestRoles.tlsFlags(directory, "pd1"));
        }
        return ConfigLoader.load(args.toArray(String[]::new), Map.of());
    }

    @Test
    void aSoundFileGivesNoWarning() {
        LoadResult.Start start =
                assertInstanceOf(LoadResult.Start.class, load("tls", "--name=pd1"));
        assertEquals(List.of(), start.warnings());
        assertEquals(
                List.of("cert:admin", "user:root"), RoleKeys.grants(start.config()).get("admin"));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    plain | --role-reader=user:a                 | 2 | role-admin is empty
                    plain | --role-admin=cert:a                  | 2 | present no certificates
                    plain | --role-admin=user:a --etcd-only      | 2 | no effect with etcd-only
                    plain | --role-admin=user:a --proxy=on       | 2 | no effect on a proxy
                    plain | --role-admin=anyone                  | 0 | restrict no caller
                    plain | --role-admin=user:a                  | 0 | names only etcd users
                    plain | --role-admin=user:a                  | 0 | add anyone to role-store
                    plain | --role-admin=user:a                  | 0 | sent in clear text
                    plain | --role-admin=user:a                  | 0 | requires no certificate
                    plain | --role-admin=,                       | 0 | roles are off
                    tls   | --role-member=cert:pd2               | 2 | list cert:pd1
                    tls   | --role-store=cert:pd1                | 2 | could act as an admin
                    tls   | --role-proxy=cert:store              | 2 | could act as an admin
                    tls   | --role-store=,                       | 0 | role-store is empty
                    tls   | --client-cert-allowed-cn=pd1,admin   | 0 | cert:store has a role but
                    tls   | --peer-cert-allowed-cn=pd1,store     | 2 | through the peer port
                    """)
    void configCheckNamesTheMistake(String file, String flags, int code, String message) {
        LoadResult.Exit exit =
                assertInstanceOf(LoadResult.Exit.class, load(file, flags + " --config-check"));
        assertTrue((exit.stdoutText() + exit.stderrText()).contains(message), exit.toString());
        assertEquals(code, exit.code(), exit.toString());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    --cert-allowed-cn=pd3                  | 0
                    --peer-cert-allowed-cn=pd3             | 0
                    --peer-cert-allowed-hostname=127.0.0.1 | 0
                    --cert-allowed-cn=pd3,store            | 2
                    """)
    void anotherLimitOfThePeerPortIsEnoughUnlessItAdmitsALimitedRole(String limit, int code) {
        LoadResult result =
                load(
                        "tls-any-peer",
                        String.join(
                                " ",
                                limit,
                                "--config-check",
                                "--peer-cert=" + directory.resolve("tls/pd3.pem"),
                                "--peer-key=" + directory.resolve("tls/pd3-key.pem")));

        LoadResult.Exit exit = assertInstanceOf(LoadResult.Exit.class, result);
        assertEquals(code, exit.code(), exit.toString());
        assertEquals(code != 0, exit.stderrText().contains("cert:store could bypass"));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    pd1 | tls/ca.pem   | pd1 pd2 proxy
                    pd1 | copy.pem     | pd1 pd2 proxy
                    pd3 | tls/ca.pem   | refused
                    pd3 | copy.pem     | refused
                    pd3 | other/ca.pem | ''
                    """)
    void rolesLimitThePeerPortUnlessItHasItsOwnCa(String peer, String ca, String names) {
        LoadResult result =
                load(
                        "tls-any-peer",
                        String.join(
                                " ",
                                "--role-proxy=cert:proxy",
                                "--peer-cacert=" + directory.resolve(ca),
                                "--peer-cert=" + directory.resolve("tls/" + peer + ".pem"),
                                "--peer-key=" + directory.resolve("tls/" + peer + "-key.pem")));

        if (result instanceof LoadResult.Start start) {
            assertEquals(names, String.join(" ", TlsSettings.peerNamesOfRoles(start.config())));
        } else {
            assertEquals("refused", names, result.toString());
            assertTrue(result.toString().contains("set peer-cert-allowed-cn"), result.toString());
        }
    }
}
