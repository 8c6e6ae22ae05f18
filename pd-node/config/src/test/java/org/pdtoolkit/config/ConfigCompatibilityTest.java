package org.pdtoolkit.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.URI;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.pdtoolkit.net.support.Certificates;
import org.pdtoolkit.net.tls.TlsFiles;

/**
 * Checks that the loader accepts the variations that users, scripts and editors produce in options,
 * URLs and files.
 */
class ConfigCompatibilityTest {
    @Test
    void everyIgnoredFlagIsListedAsADifference() throws IOException {
        String page = Files.readString(Path.of("../docs/DEVIATIONS.md"));
        assertEquals(
                List.of(),
                UnimplementedOptions.etcdFlags().stream()
                        .filter(flag -> !page.contains("`--" + flag + "`"))
                        .toList());
    }

    @TempDir private Path folder;

    @ParameterizedTest
    @CsvSource(
            useHeadersInDisplayName = true,
            delimiter = '|',
            textBlock =
                    """
                    FLAG                  | TEXT                         | MEANS
                    --advertise-peer-urls | http://tidb_pd_1:2380        | http://tidb_pd_1:2380
                    --advertise-peer-urls | http://knöten.example:1      | http://knöten.example:1
                    --advertise-peer-urls | HTTP://H:2380                | http://H:2380
                    --advertise-peer-urls | 'http://a:1, http://b:1'     | http://a:1,http://b:1
                    --advertise-peer-urls | 'http://a:1,,http://b:1,'    | http://a:1,http://b:1
                    --peer-urls           | 'http://127.0.0.1:2380,'     | http://127.0.0.1:2380
                    --peer-urls           | http://127.0.0.1:2380/       | http://127.0.0.1:2380
                    --advertise-peer-urls | https://[::1]:2380/          | https://[::1]:2380
                    --join                | 'http://a_b:1/, http://c:1/' | http://a_b:1,http://c:1
                    """)
    void urlsAreReadAsEtcdReadsThem(String flag, String text, String means) {
        NodeConfig config = start(Map.of(), flag + "=" + text, "--initial-cluster=").config();
        List<URI> expected = Arrays.stream(means.split(",")).map(URI::create).toList();

        assertEquals(
                expected,
                switch (flag) {
                    case "--join" -> config.join().orElseThrow();
                    case "--peer-urls" -> config.peerUrls();
                    default -> config.advertisePeerUrls();
                });
    }

    @ParameterizedTest
    @ValueSource(strings = {"pd 1", "rack/7", "knöten"})
    void namesMayHoldWhatPdAndEtcdTake(String name) {
        NodeConfig config =
                start(
                                Map.of(),
                                "--name=" + name,
                                "--initial-cluster=" + name + "=http://127.0.0.1:2380/")
                        .config();

        assertEquals(name, config.name());
        assertEquals(List.of("http://127.0.0.1:2380"), config.initialCluster().get(name));
    }

    @ParameterizedTest
    @CsvSource({"0.1ms,1", "100s,10000", "7ms,7"})
    void tsoUpdateIntervalIsClamped(String text, long millis) {
        LoadResult.Start start = start(Map.of(), "--tso-update-physical-interval=" + text);

        assertEquals(millis, start.config().tsoUpdateIntervalMillis());
        assertEquals(millis == 7, start.warnings().isEmpty(), () -> "" + start.warnings());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "--quota-backend-bytes=-1",
                "--snapshot-count=0",
                "--debug",
                "--listen-peer-urls=http://127.0.0.1:2380 , http://127.0.0.1:2380",
            })
    void acceptsValuesThatEtcdAccepts(String flag) {
        NodeConfig config = start(Map.of(), flag).config();

        assertEquals(1, config.peerUrls().size());
        assertEquals(10_000, config.snapshotCount());
        assertEquals(flag.contains("quota"), config.quotaBackendBytes() == Long.MAX_VALUE);
        assertFalse(config.quotaIsSet(), "the heap decides");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "--bcrypt-cost=99",
                "--bcrypt-cost=-1",
                "--auto-compaction-mode=revision --auto-compaction-retention=1h",
            })
    void warnsAboutValuesThatEtcdReinterprets(String flags) {
        LoadResult.Start start = start(Map.of(), flags.split(" "));

        assertEquals(1, start.warnings().size(), () -> "" + start.warnings());
        assertEquals(10, start.config().auth().bcryptCost());
    }

    @Test
    void unusedOptionIsNotValidated() {
        assertEquals(
                Optional.of("nonsense"),
                start(Map.of(), "--metrics-addr=nonsense").config().metricsAddr());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    a=http://127.0.0.1:2380,
                    ,a=http://127.0.0.1:2380
                    ' a = http://127.0.0.1:2380 , b=http://b_1:2380,, '
                    'a=http://127.0.0.1:2380,\n  b=http://b_1:2380\n'
                    """)
    void initialClusterToleratesWhitespaceAndExtraCommas(String text) {
        NodeConfig config =
                start(Map.of(), "--name=a", "--initial-cluster=" + text.translateEscapes())
                        .config();

        assertEquals(List.of("http://127.0.0.1:2380"), config.initialCluster().get("a"));
        assertTrue(config.initialCluster().size() <= 2);
    }

    @ParameterizedTest
    @CsvSource(
            useHeadersInDisplayName = true,
            textBlock =
                    """
                    CHARSET,  MARK,  LINES
                    UTF-8,    false, LF
                    UTF-8,    true,  LF
                    UTF-8,    true,  CRLF
                    UTF-16LE, true,  CRLF
                    UTF-16BE, true,  LF
                    """)
    void aFileIsReadAsEditorsSaveIt(String charset, boolean mark, String lines) throws IOException {
        String text = (mark ? "\uFEFF" : "") + "name = \"knöten\"\nlease = 5\n";
        Path file = folder.resolve("pd.toml");
        Files.write(
                file,
                text.replace("\n", lines.equals("CRLF") ? "\r\n" : "\n")
                        .getBytes(Charset.forName(charset)));

        NodeConfig config = start(Map.of(), "--config=" + file).config();

        assertEquals("knöten", config.name());
        assertEquals(5, config.leaseSeconds());
    }

    @Test
    void aFileInAnOldCharsetIsRefusedWithItsName() throws IOException {
        Path file = folder.resolve("pd.toml");
        Files.write(file, "name = \"knöten\"".getBytes(StandardCharsets.ISO_8859_1));

        assertTrue(refusal(Map.of(), "--config=" + file).contains(file + " is not UTF-8 text"));
    }

    /**
     * Checks that conflicting aliases of an option are rejected, both as flags and as environment
     * variables.
     */
    @ParameterizedTest
    @CsvSource(
            useHeadersInDisplayName = true,
            delimiter = '|',
            textBlock =
"""
ONE                | VALUE              | OTHER                     | ITS
listen-client-urls | http://127.0.0.1:1 | client-urls               | http://127.0.0.1:2
heartbeat-interval | 100                | tick-interval             | 200ms
pre-vote           | true               | enable-prevote            | false
max-learners       | 1                  | experimental-max-learners | 2
""")
    void spellingsThatContradictEachOtherAreRefusedFromEverySource(
            String one, String value, String other, String otherValue) {
        String flags = refusal(Map.of(), "--" + one + "=" + value, "--" + other + "=" + otherValue);
        String variables = refusal(Map.of(variable(one), value, variable(other), otherValue));

        for (String spelling : List.of("--" + one, "--" + other)) {
            assertTrue(flags.contains(spelling), flags);
        }
        for (String spelling : List.of(variable(one), variable(other))) {
            assertTrue(variables.contains(spelling), variables);
        }
        assertTrue(variables.contains("set the same option to different values"), variables);
    }

    @Test
    void aliasesWithEquivalentValuesAreAccepted() {
        Map<String, String> variables = new HashMap<>();
        variables.put("ETCD_HEARTBEAT_INTERVAL", "100");
        variables.put("ETCD_TICK_INTERVAL", "100ms");
        variables.put("ETCD_PRE_VOTE", "true");
        variables.put("ETCD_ENABLE_PREVOTE", "");

        assertEquals(100, start(variables).config().tickMillis());
    }

    @Test
    void aFileThatContradictsItselfIsRefused() throws IOException {
        Path file =
                Files.writeString(
                        folder.resolve("pd.toml"),
                        "cert = \"a.pem\"\n[security]\ncert-path = \"b.pem\"\n");

        String text = refusal(Map.of(), "--config=" + file);

        assertTrue(text.contains("security.cert-path in " + file + " and cert in " + file), text);
    }

    @Test
    void etcdsFileStartsAMember() throws Exception {
        TlsFiles files = Certificates.issue().files(folder, true);
        Path file =
                Files.writeString(
                        folder.resolve("etcd.conf.yml"),
                        """
                        # This is the configuration file for the etcd server.
                        name: 'm1'
                        data-dir: %1$s/data
                        wal-dir:
                        heartbeat-interval: 100
                        election-timeout: 1000
                        listen-peer-urls: https://127.0.0.1:2380
                        listen-client-urls: "https://127.0.0.1:2379,https://[::1]:2379"
                        advertise-client-urls: https://127.0.0.1:2379
                        initial-advertise-peer-urls: https://127.0.0.1:2380
                        initial-cluster: m1=https://127.0.0.1:2380,
                        initial-cluster-token: 'etcd-cluster'
                        initial-cluster-state: 'new'
                        discovery:
                        proxy: 'off'
                        experimental-snapshot-catch-up-entries: 7
                        client-transport-security:
                          cert-file: %1$s/node.pem
                          key-file: %1$s/node.key
                          client-cert-auth: true
                          trusted-ca-file: %1$s/ca.pem
                          auto-tls: false
                        peer-transport-security:
                          cert-file: %1$s/node.pem
                          key-file: %1$s/node.key
                          allowed-cn:
                        log-outputs: [stderr]
                        enable-pprof: true
                        cipher-suites: []
                        """
                                .formatted(folder));

        LoadResult result =
                ConfigLoader.load(new String[] {"--config-file", file.toString()}, Map.of());

        LoadResult.Start start =
                assertInstanceOf(LoadResult.Start.class, result, result.toString());
        assertEquals("m1", start.config().name());
        assertEquals(2, start.config().clientUrls().size());
        assertEquals(7, start.config().snapshotCatchUpEntries());
        assertEquals(Optional.of(files.certificate()), start.config().security().cert());
        assertEquals(files.authority(), start.config().peerSecurity().caCert());
        assertEquals(
                List.of("ignored because not implemented: --enable-pprof"),
                start.warnings().stream().filter(w -> w.contains("not implemented")).toList());
    }

    /**
     * If a file has both a deprecated key and its replacement, the replacement wins and a warning
     * is logged, as in pd-server.
     */
    @Test
    void newKeyOverridesDeprecatedKey() throws IOException {
        Path file =
                Files.writeString(
                        folder.resolve("pd.toml"),
                        "log-level = \"error\"\n[log]\nlevel = \"debug\"\n");

        LoadResult.Start start = start(Map.of(), "--config=" + file);

        assertEquals("debug", start.config().logLevel());
        assertTrue(start.warnings().toString().contains("log-level in "), "" + start.warnings());
    }

    @ParameterizedTest
    @CsvSource(
            useHeadersInDisplayName = true,
            textBlock =
                    """
                    FLAG,                                        VALUE
                    experimental-watch-progress-notify-interval, 5s
                    experimental-corrupt-check-time,             5m
                    experimental-max-learners,                   2
                    experimental-snapshot-catchup-entries,       7
                    experimental-initial-corrupt-check,          true
                    log-package-levels,                          etcdserver=WARNING
                    snapshot,                                    true
                    """)
    void olderSpellingsOfEtcdStillCount(String flag, String value) {
        start(Map.of(), "--" + flag + "=" + value);
        start(Map.of(), "-" + flag, value);
        start(Map.of(variable(flag), value));
    }

    @Test
    void olderSpellingsInTheEnvironmentAreNotJustIgnored() {
        String text = refusal(Map.of(variable("experimental-corrupt-check-time"), "soon"));

        assertTrue(text.contains("ETCD_EXPERIMENTAL_CORRUPT_CHECK_TIME"), text);
    }

    @ParameterizedTest
    @CsvSource(
            useHeadersInDisplayName = true,
            textBlock =
                    """
                    FLAG,                         VALUE
                    auto-tls,                     true
                    peer-auto-tls,                true
                    tls-min-version,              TLS1.3
                    tls-max-version,              TLS1.2
                    cipher-suites,                TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256
                    """)
    void transportOptionsOnlyWarnWithoutTls(String flag, String value) {
        for (LoadResult.Start start :
                List.of(
                        start(Map.of(), "--" + flag + "=" + value),
                        start(Map.of(variable(flag), value)))) {
            assertTrue(
                    start.warnings().toString().contains("--" + flag + " has no effect without"),
                    "" + start.warnings());
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"auto-tls", "peer-auto-tls"})
    void autoTlsIsRejectedWithHttpsUrls(String flag) throws Exception {
        TlsFiles files = Certificates.issue().files(folder, true);
        String[] args = {
            "--client-urls=https://127.0.0.1:2379",
            "--cert=" + files.certificate(),
            "--key=" + files.key(),
            "--" + flag
        };
        for (LoadResult result :
                List.of(
                        load(Map.of(), args),
                        load(Map.of(variable(flag), "true"), Arrays.copyOf(args, 3)))) {
            LoadResult.Exit exit = assertInstanceOf(LoadResult.Exit.class, result);
            assertEquals(LoadResult.EXIT_NOT_SUPPORTED_YET, exit.code(), exit.stderrText());
            assertTrue(
                    exit.stderrText().contains("--" + flag + " \"true\" is not supported yet"),
                    exit.stderrText());
        }
    }

    @ParameterizedTest
    @CsvSource(
            useHeadersInDisplayName = true,
            delimiter = '|',
            textBlock =
                    """
                    FLAGS                                            | BECAUSE
                    tls-min-version=TLS1.1                           | unexpected TLS version
                    tls-min-version=TLS1.3 tls-max-version=TLS1.2    | min version (TLS1.3) is
                    tls-min-version=TLS1.3 cipher-suites=SUITE       | when only TLS1.3 is enabled
                    cipher-suites=TLS_RSA_WITH_RC4_128_SHA           | supports none of
                    cipher-suites=SUIT                               | unexpected TLS cipher suite
                    peer-cert-allowed-cn=a peer-cert-allowed-hostname=b | are mutually exclusive
                    client-crl-file=/nonexistent/crl                 | cannot read file
                    """)
    void rejectsUnsatisfiableTlsOptions(String flags, String because) throws Exception {
        TlsFiles files = Certificates.issue().files(folder, true);
        List<String> args =
                new ArrayList<>(
                        List.of(
                                "--client-urls=https://127.0.0.1:2379",
                                "--cert=" + files.certificate(),
                                "--key=" + files.key(),
                                "--cacert=" + files.authority().orElseThrow()));
        for (String flag : flags.split(" ")) {
            args.add("--" + flag.replace("SUITE", "TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256"));
        }

        String text = refusal(Map.of(), args.toArray(String[]::new));

        assertTrue(text.contains(because), text);
    }

    /**
     * Clients and peers may use different CAs, because etcd has separate TLS files for each. PD has
     * a single set.
     */
    @ParameterizedTest
    @CsvSource(
            useHeadersInDisplayName = true,
            delimiter = '|',
            nullValues = "-",
            textBlock =
                    """
                    GIVEN                | CLIENT | PEER
                    cert ca              | ca a   | ca a
                    peer                 | - b    | - b
                    cert peer-ca         | - a    | cb a
                    cert ca peer         | ca a   | ca b
                    cert ca peer peer-ca | ca a   | cb b
                    """)
    void clientsAndPeersMayHaveAuthoritiesOfTheirOwn(String given, String client, String peer)
            throws Exception {
        Map<String, Path> made = new HashMap<>();
        for (String side : List.of("", "peer-")) {
            TlsFiles files =
                    Certificates.issue()
                            .files(Files.createDirectory(folder.resolve(side + "tls")), true);
            made.put(side + "cert-file", files.certificate());
            made.put(side + "key-file", files.key());
            made.put(side + "trusted-ca-file", files.authority().orElseThrow());
        }
        Map<String, String> environment = new HashMap<>();
        for (String word : given.split(" ")) {
            for (String flag :
                    switch (word) {
                        case "cert" -> List.of("cert-file", "key-file");
                        case "peer" -> List.of("peer-cert-file", "peer-key-file");
                        default -> List.of(word.replace("ca", "trusted-ca-file"));
                    }) {
                environment.put(variable(flag), made.get(flag).toString());
            }
        }

        NodeConfig config = start(environment).config();

        assertEquals(expected(client, made), config.security());
        assertEquals(expected(peer, made), config.peerSecurity());
    }

    private static NodeConfig.Security expected(String text, Map<String, Path> made) {
        String[] words = text.split(" ");
        String side = words[1].equals("a") ? "" : "peer-";
        return new NodeConfig.Security(
                Optional.ofNullable(
                        switch (words[0]) {
                            case "ca" -> made.get("trusted-ca-file");
                            case "cb" -> made.get("peer-trusted-ca-file");
                            default -> null;
                        }),
                Optional.of(made.get(side + "cert-file")),
                Optional.of(made.get(side + "key-file")));
    }

    /**
     * TLS options cause only warnings while all URLs use http, because etcd also ignores invalid
     * TLS files in that case.
     */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "--cert=/nonexistent/a.pem",
                "--cert=/nonexistent/a.pem --key=/nonexistent/a.key",
                "--trusted-ca-file=/nonexistent/ca.pem",
                "--discovery-cert=/nonexistent/a.pem",
                "--discovery-proxy=http://proxy:3128",
                "--discovery-srv-name=green"
            })
    void ineffectiveOptionsOnlyWarn(String flags) {
        assertFalse(start(Map.of(), flags.split(" ")).warnings().isEmpty());
    }

    @Test
    void aCheckFindsWhatTheStartWouldFind() throws Exception {
        Path file = Files.createFile(folder.resolve("file"));
        for (String flag :
                List.of(
                        "--storage=tape",
                        "--log-file=" + folder,
                        "--log-file=" + file.resolve("pd.log"),
                        "--auth-token=jwt,sign-method=HS256,priv-key=" + file)) {
            refusal(Map.of(), "--config-check", flag);
        }
    }

    /** {@code --config-check} must find the same problems as a real start. */
    @Test
    void aKeyOfAnotherCertificateIsAProblem() throws Exception {
        TlsFiles files = Certificates.issue().files(folder, false);
        Files.writeString(files.key(), Certificates.issue().node().getPrivateKeyPEM());
        String[] args = {
            "--config-check",
            "--cert=" + files.certificate(),
            "--key=" + files.key(),
            "--client-urls=https://127.0.0.1:2379"
        };

        String text = refusal(Map.of(), args);

        assertTrue(text.contains("private key does not match public key"), text);
        assertTrue(text.contains(files.key().toString()), text);
    }

    private static String variable(String flag) {
        return "ETCD_" + flag.toUpperCase(Locale.ROOT).replace('-', '_');
    }

    private LoadResult load(Map<String, String> environment, String... args) {
        List<String> all = new ArrayList<>(List.of(args));
        all.add("--data-dir=" + folder.resolve("data"));
        all.add("--advertise-client-urls=http://127.0.0.1:2379");
        return ConfigLoader.load(all.toArray(String[]::new), environment);
    }

    private LoadResult.Start start(Map<String, String> environment, String... args) {
        LoadResult result = load(environment, args);
        if (result instanceof LoadResult.Exit exit) {
            throw new AssertionError(exit.stderrText());
        }
        return (LoadResult.Start) result;
    }

    private String refusal(Map<String, String> environment, String... args) {
        LoadResult.Exit exit =
                assertInstanceOf(LoadResult.Exit.class, load(environment, args), "not refused");
        assertEquals(LoadResult.EXIT_USAGE, exit.code(), exit.stderrText());
        return exit.stderrText();
    }
}
