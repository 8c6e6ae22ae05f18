package org.pdtoolkit.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.pdtoolkit.net.support.Certificates;
import org.pdtoolkit.net.tls.TlsFiles;

/**
 * Checks that a configuration that asks for protection gets it, or is refused. An input is a list
 * of flags, variables and lines of the file, separated by semicolons.
 */
class RestrictionsTest {
    private static final Map<String, String> SHORTHANDS =
            Map.of(
                    "HTTPS_CLIENTS", "--client-urls=https://0.0.0.0:2379",
                    "HTTP_CLIENTS", "--client-urls=http://0.0.0.0:2379",
                    "HTTPS_PEERS", "--peer-urls=https://192.0.2.1:2380",
                    "HTTP_PEERS", "--peer-urls=http://192.0.2.1:2380");

    @TempDir private static Path folder;
    private static TlsFiles files;

    @BeforeAll
    static void issue() throws Exception {
        files = Certificates.issue().files(folder, true);
    }

    private static LoadResult load(String input) throws IOException {
        List<String> args = new ArrayList<>();
        List<String> lines = new ArrayList<>();
        Map<String, String> environment = new HashMap<>();
        for (String item : input.split("; ")) {
            String text =
                    SHORTHANDS
                            .getOrDefault(item, item)
                            .replace("@", files.authority().orElseThrow().toString());
            if (text.startsWith("--")) {
                args.add(text);
            } else if (text.matches("(PD_NODE|ETCD)_.*")) {
                environment.put(text.split("=", 2)[0], text.split("=", 2)[1]);
            } else {
                lines.add(text);
            }
        }
        args.add("--config=" + Files.write(folder.resolve("pd.conf"), lines));
        args.add("--data-dir=" + folder.resolve("data"));
        args.add("--advertise-client-urls=https://127.0.0.1:2379");
        args.add("--cert=" + files.certificate());
        args.add("--key=" + files.key());
        return ConfigLoader.load(args.toArray(String[]::new), environment);
    }

    private static void assertRefused(String input, String reason) throws IOException {
        LoadResult.Exit exit = assertInstanceOf(LoadResult.Exit.class, load(input), input);
        assertEquals(LoadResult.EXIT_USAGE, exit.code());
        assertTrue(exit.stderrText().contains(reason), exit.stderrText());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "[security]; ca-path = '@'",
                "[security]; ssl-ca = '@'",
                "[security]; anything = 1",
                "[security]; peer-cert-allowed-cn = ['a']",
                "[security.role]; admin = ['cert:a']",
                "[security.roles]; admins = ['cert:a']",
                "[security.encryption]; method = 'aes128-ctr'",
                "[Security]; cacert_path = '@'",
                "[securty]; cacert-path = '@'",
                "[tls]; ca = '@'",
                "[roles]; admin = ['cert:a']",
                "[log]; cacert-path = '@'",
                "[schedule]; cacert-path = '@'",
                "cacert-path = '@'",
                "[labels]; zone = 'a'; cacert-path = '@'",
                "[labels]; cert-allowed-cn = ['a']",
                "[metering]; trusted-ca-file = '@'",
                "[security.encryption.master-key]; cacert-path = '@'",
                "[keyspace.meta-service-groups]; cacert-path = '@'",
                "[tls]; trustedCAFile = '@'",
                "[tls]; rootCA = '@'",
                "[tls]; RootCAs = '@'",
                "[tls]; CAcert = '@'",
                "[tls]; certAllowedCN = ['a']",
                "cacrt = '@'",
                "cert-alowed-cn = ['a']",
                "host-whitelst = 'a'",
                "client-transport-security: {trusted-ca: '@'}",
                "peer-transport-security: {cn: a}",
                "client-transport-securty: {client-cert-auth: true}",
                "security: {ca-path: '@'}",
                "PD_NODE_CA_PATH=@",
                "PD_NODE_CACERT_PATH=@",
                "PD_NODE_TRUSTED_CA_FILE=@",
                "PD_NODE_ROLES_ADMIN=cert:a"
            })
    void aMisspeltOrMisplacedRestrictionIsRefused(String input) throws IOException {
        assertRefused(input, "a security setting is never ignored");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "--client-cert-auth",
                "--peer-client-cert-auth",
                "--cert-allowed-cn=a",
                "--peer-cert-allowed-cn=a",
                "--client-cert-allowed-cn=a",
                "--peer-cert-allowed-hostname=a",
                "--client-cert-allowed-hostname=a",
                "--client-crl-file=@",
                "--peer-crl-file=@",
                "[security]; cert-allowed-cn = ['a']",
                "ETCD_PEER_CLIENT_CERT_AUTH=true",
                "peer-transport-security: {allowed-cn: a}",
                "--peer-cacert=@; --client-cert-allowed-cn=a",
                "--peer-cacert=@; --cert-allowed-cn=a,b"
            })
    void aRestrictionWithoutACaIsRefused(String input) throws IOException {
        assertRefused(input, "needs a CA");
        assertRefused(input + "; HTTPS_CLIENTS; HTTPS_PEERS", "needs a CA");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            textBlock =
                    """
                    --cacert=@; HTTP_CLIENTS                                  | allow-plaintext
                    --cacert=@; HTTP_CLIENTS; HTTPS_PEERS                     | allow-plaintext
                    --trusted-ca-file=@; HTTP_CLIENTS                         | allow-plaintext
                    --cacert=@; --listen-client-http-urls=http://0.0.0.0:2381 | allow-plaintext
                    --cacert=@; HTTP_CLIENTS; --proxy=on                      | allow-plaintext
                    --cacert=@; HTTPS_CLIENTS; HTTP_PEERS                     | trusted-ca-file
                    [security]; cacert-path = '@'; HTTP_PEERS                 | trusted-ca-file
                    --cacert=@; HTTP_PEERS; --allow-plaintext-clients         | trusted-ca-file
                    --peer-trusted-ca-file=@; HTTP_PEERS                      | remove that
                    --trusted-ca-file=@; --peer-client-cert-auth; HTTP_PEERS  | remove that
                    --trusted-ca-file=@; --cert-allowed-cn=a; HTTP_PEERS      | remove that
                    cacert = '@'; PD_NODE_CACERT=                             | would turn off
                    cacert = '@'; --cacert=                                   | would turn off
                    PD_NODE_CACERT=@; --trusted-ca-file=                      | would turn off
                    ETCD_TRUSTED_CA_FILE=@; PD_NODE_CACERT=                   | would turn off
                    role-admin = ['user:a']; --role-admin=                    | would turn off
                    host-whitelist = 'a'; --host-whitelist=                   | would turn off
                    --trusted-ca-file=@; --role-admin=cert:a; HTTP_PEERS      | remove that
                    --cacert=@; HTTPS_CLIENTS; --cors=*                       | list the origins
                    --cacert=@; HTTPS_CLIENTS; --cors=https://a.test,*        | list the origins
                    """)
    void aWayAroundTheCaIsRefused(String input, String reason) throws IOException {
        assertRefused(input, reason);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "HTTPS_CLIENTS; HTTPS_PEERS",
                "[security]; cacert-path = '@'; HTTPS_CLIENTS; HTTPS_PEERS",
                "[security]; cacert-path = ''; cert-allowed-cn = []; redact-info-log ="
                        + " true; ca-path = ''",
                "[security.encryption]; data-encryption-method = 'plaintext';"
                        + " master-key.type = 'file'",
                "[dashboard]; tidb-cacert-path = '@'",
                "[labels]; ca = 'a'; role = 'admin'; admin = 'a'; rootCA = 'a'",
                "[labels]; cacert-path = ''",
                "[keyspace.meta-service-groups]; ca = 'http://127.0.0.1:1'",
                "[security]; cacert-path = ''; --cacert=",
                "client-cert-auth = false; --client-cert-auth=",
                "--role-admin=user:a; HTTP_PEERS",
                "HTTPS_CLIENTS; --cors=*",
                "--cacert=@; HTTPS_CLIENTS; --cors=https://a.test",
                "[future]; cache = 1; role = 'a'",
                "peer-port = 1; secret = 2; local = 3",
                "PD_NODE_CA_SERVICE_HOST=a; PD_NODE_CA_PORT_443_TCP=b; ETCD_CA_CERT_FILE=@",
                "--client-cert-auth=false; --peer-client-cert-auth=false",
                "--cacert=@; --client-urls=http://localhost:2379,http://[::1]:2379",
                "--cacert=@; HTTP_CLIENTS; --allow-plaintext-clients",
                "--cacert=@; --client-urls=https://0.0.0.0:2379,http://0.0.0.0:2381",
                "--cacert=@; HTTPS_CLIENTS; --listen-metrics-urls=http://0.0.0.0:2381",
                "--trusted-ca-file=@; HTTPS_CLIENTS; HTTP_PEERS",
                "ETCD_TRUSTED_CA_FILE=@; HTTPS_CLIENTS; HTTP_PEERS",
                "trusted-ca-file = '@'; HTTPS_CLIENTS; HTTP_PEERS",
                "client-transport-security: {trusted-ca-file: '@'}; HTTPS_CLIENTS; HTTP_PEERS",
                "--peer-cacert=@; HTTP_CLIENTS; HTTPS_PEERS"
            })
    void aSoundOrDeliberateConfigurationStarts(String input) throws IOException {
        LoadResult result = load(input);
        assertInstanceOf(LoadResult.Start.class, result, result.toString());
    }
}
