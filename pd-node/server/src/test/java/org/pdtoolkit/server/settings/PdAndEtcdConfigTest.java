package org.pdtoolkit.server.settings;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pdtoolkit.config.AutoCompaction;
import org.pdtoolkit.config.ConfigFile;
import org.pdtoolkit.config.LoadResult;
import org.pdtoolkit.config.NodeConfig;
import org.pdtoolkit.config.UnimplementedOptions;

/** Tests command lines and configuration files that were written for pd-server and etcd. */
class PdAndEtcdConfigTest {
    @TempDir private Path folder;

    @Test
    void pdServersCommandLineStartsAMember() {
        NodeConfig config =
                start(
                                "--name=pd1",
                                "--data-dir=" + folder.resolve("pd1"),
                                "--client-urls=http://0.0.0.0:2379",
                                "--advertise-client-urls=http://10.0.1.11:2379",
                                "--peer-urls=http://10.0.1.11:2380",
                                "--advertise-peer-urls=http://10.0.1.11:2380",
                                "--initial-cluster=pd1=http://10.0.1.11:2380,pd2=http://h:2380",
                                "-L",
                                "debug",
                                "--log-file",
                                folder.resolve("log/pd.log").toString())
                        .config();

        assertEquals("pd1", config.name());
        assertEquals("debug", config.logLevel());
        assertEquals(Optional.of(folder.resolve("log/pd.log")), config.logFile());
        assertEquals(List.of("pd1", "pd2"), List.copyOf(config.initialCluster().keySet()));
    }

    @Test
    void etcdsCommandLineStartsAMember() {
        LoadResult.Start start =
                start(
                        "-name",
                        "infra0",
                        "--data-dir=" + folder.resolve("infra0"),
                        "-listen-client-urls=http://127.0.0.1:2379,http://[::1]:2379",
                        "--advertise-client-urls",
                        "http://127.0.0.1:2379",
                        "--listen-peer-urls=http://127.0.0.1:2380",
                        "--initial-advertise-peer-urls=http://127.0.0.1:2380",
                        "--initial-cluster=infra0=http://127.0.0.1:2380",
                        "--initial-cluster-token=etcd-cluster-1",
                        "--initial-cluster-state=new",
                        "--heartbeat-interval=50",
                        "--election-timeout=500",
                        "--snapshot-count=5000",
                        "--experimental-snapshot-catchup-entries=100",
                        "--quota-backend-bytes=2147483648",
                        "--auto-compaction-mode=revision",
                        "--auto-compaction-retention=1000",
                        "--pre-vote=false",
                        "--strict-reconfig-check",
                        "--enable-pprof=false",
                        "--logger=zap",
                        "--log-outputs",
                        "stderr",
                        "--experimental-compact-hash-check-enabled=true",
                        "--proxy=off",
                        "--log-level=error");
        NodeConfig config = start.config();

        assertEquals("infra0", config.name());
        assertEquals(2, config.clientUrls().size());
        assertEquals("etcd-cluster-1", config.initialClusterToken());
        assertEquals(50, config.tickMillis());
        assertEquals(10, config.electionTicks());
        assertEquals(5000, config.snapshotCount());
        assertEquals(100, config.snapshotCatchUpEntries());
        assertEquals(2L << 30, config.quotaBackendBytes());
        assertEquals(
                new AutoCompaction(AutoCompaction.Mode.REVISION, 1000), config.autoCompaction());
        assertEquals(false, config.preVote());
        assertEquals(
                List.of(
                        "ignored because not implemented:"
                                + " --enable-pprof, --logger,"
                                + " --experimental-compact-hash-check-enabled"),
                start.warnings());
    }

    @Test
    void pdServersFileStartsAMember() throws IOException {
        Path file = folder.resolve("pd.toml");
        try (InputStream content =
                PdAndEtcdConfigTest.class.getResourceAsStream("pd-server.toml")) {
            Files.copy(content, file);
        }
        LoadResult.Start start =
                start("--config", file.toString(), "--data-dir", folder.resolve("d").toString());
        NodeConfig config = start.config();

        assertEquals("pd-1", config.name());
        assertEquals(List.of(URI.create("http://10.0.1.11:2380")), config.advertisePeerUrls());
        assertEquals(3, config.initialCluster().size());
        assertEquals(5, config.leaseSeconds());
        assertEquals(5000, config.tsoSaveIntervalMillis());
        assertEquals(500, config.tickMillis());
        assertEquals(6, config.electionTicks());
        assertEquals("warn", config.logLevel());
        assertEquals(Optional.of(Path.of("log/pd.log")), config.logFile());
        assertEquals(28, config.logFileMaxDays());
        assertEquals(
                List.of(
                        "ignored because not implemented:" + " max-concurrent-tso-proxy-streamings",
                        "[dashboard] ignored because not implemented: enable-telemetry",
                        "[metric] ignored because not implemented: interval"),
                start.warnings());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    aes128-ctr | type = "kms"                       | write a key of 64 hexadecimal
                    aes192-ctr | type = "file"                      | needs a master key
                    aes256-ctr | type = "plaintext", path = "/key"  | needs a master key
                    rot13      | type = "file", path = "/key"       | expected plaintext
                    """)
    void encryptionWithoutAKeyFileIsRefused(String method, String key, String advice)
            throws IOException {
        String content =
                "[security.encryption]\ndata-encryption-method = \"%s\"\nmaster-key = { %s }";
        Path file = Files.writeString(folder.resolve("pd.toml"), content.formatted(method, key));

        LoadResult.Exit exit =
                assertInstanceOf(
                        LoadResult.Exit.class, FileSettings.load(args(file.toString()), Map.of()));

        assertTrue(exit.stderrText().contains(advice), exit.stderrText());
    }

    @Test
    void encryptionRedactsTheLogUnlessThatIsTurnedOff() {
        List<String> flags =
                List.of(
                        "--data-encryption-method=aes256-ctr",
                        "--master-key-path=/key",
                        "--redact-info-log=false");
        for (int count : new int[] {0, 2, 3}) {
            LoadResult loaded =
                    FileSettings.load(flags.subList(0, count).toArray(String[]::new), Map.of());
            assertEquals(
                    String.valueOf(count == 2),
                    assertInstanceOf(LoadResult.Start.class, loaded).config().redactInfoLog());
        }
    }

    @ParameterizedTest
    @CsvSource(
            useHeadersInDisplayName = true,
            delimiter = '|',
            textBlock =
                    """
                    CONTENT                      | BECAUSE
                    lease = 3 = 4                | line 1 is not valid TOML
                    lease                        | line 1 is not valid TOML
                    election-interval = 10       | missing unit in "10"
                    'tick-interval = \"100\"'    | missing unit in "100"
                    [lease]                      | -
                    """)
    void refusesAFileThatItCannotUnderstand(String content, String because) throws IOException {
        Path file = Files.writeString(folder.resolve("pd.toml"), content.translateEscapes());
        LoadResult result = FileSettings.load(args(file.toString()), Map.of());

        if (because.equals("-")) {
            assertInstanceOf(LoadResult.Start.class, result);
            return;
        }
        LoadResult.Exit exit = assertInstanceOf(LoadResult.Exit.class, result);
        assertEquals(LoadResult.EXIT_USAGE, exit.code(), exit.stderrText());
        assertTrue(exit.stderrText().contains(because), exit.stderrText());
    }

    /**
     * Unknown keys cause only a warning, as in PD, which logs "Config contains undefined item" and
     * starts.
     */
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    '[schedule]\nlimit = 4'      | unknown key schedule.limit
                    '[logg]\nlevel = \"info\"'   | unknown key logg.level
                    nothing.like.this = 1        | unknown key nothing.like.this
                    leese = 3                    | did you mean "lease"?
                    """)
    void warnsOfKeysThatItDoesNotKnow(String content, String warning) throws IOException {
        Path file = Files.writeString(folder.resolve("pd.toml"), content.translateEscapes());
        LoadResult.Start start =
                assertInstanceOf(
                        LoadResult.Start.class, FileSettings.load(args(file.toString()), Map.of()));
        assertTrue(start.warnings().toString().contains(warning), start.warnings().toString());
    }

    @Test
    void refusesAFileThatIsNoConfiguration() throws IOException {
        Path binary = folder.resolve("binary");
        Files.write(binary, new byte[] {(byte) 0xff, (byte) 0xfe, 0, 1});
        Path huge = folder.resolve("huge");
        Files.write(huge, new byte[(int) ConfigFile.FILE_BYTES_MAX + 1]);

        for (Path file : List.of(binary, huge, folder)) {
            LoadResult.Exit exit =
                    assertInstanceOf(
                            LoadResult.Exit.class,
                            FileSettings.load(args(file.toString()), Map.of()));
            assertEquals(LoadResult.EXIT_USAGE, exit.code());
            assertTrue(exit.stderrText().contains(file.toString()), exit.stderrText());
        }
    }

    @Test
    void theFlatKeyOfPdServersOldFilesStillWorks() throws IOException {
        Path file = Files.writeString(folder.resolve("pd.toml"), "log-level = \"error\"\n");
        LoadResult.Start start =
                assertInstanceOf(
                        LoadResult.Start.class, FileSettings.load(args(file.toString()), Map.of()));

        assertEquals("error", start.config().logLevel());
    }

    /**
     * etcd's environment variables must work, because users export those that "etcdctl member add"
     * prints.
     */
    @Test
    void etcdsVariablesCountAfterThisNodesOwn() {
        Map<String, String> environment =
                Map.of(
                        "ETCD_NAME", "m4",
                        "PD_NODE_NAME", "m5",
                        "ETCD_DATA_DIR", folder.resolve("d").toString(),
                        "ETCD_INITIAL_ADVERTISE_PEER_URLS", "http://10.0.1.11:2380",
                        "ETCD_INITIAL_CLUSTER", "m5=http://10.0.1.11:2380",
                        "ETCD_ENABLE_PPROF", "true",
                        "ETCD_SERVICE_HOST", "10.0.0.1");
        LoadResult.Start start =
                assertInstanceOf(
                        LoadResult.Start.class, FileSettings.load(new String[0], environment));

        assertEquals("m5", start.config().name());
        assertEquals(
                List.of(URI.create("http://10.0.1.11:2380")), start.config().advertisePeerUrls());
        assertEquals(List.of("ignored because not implemented: --enable-pprof"), start.warnings());
    }

    @Test
    void everyFlagOfEtcdIsTakenInBothSpellings() {
        for (String flag : UnimplementedOptions.etcdFlags()) {
            for (String spelling : List.of("--" + flag, "--experimental-" + flag)) {
                LoadResult result =
                        FileSettings.load(
                                new String[] {
                                    spelling + "=false", "--data-dir=" + folder.resolve("d")
                                },
                                Map.of());
                if (result instanceof LoadResult.Exit exit) {
                    // The only acceptable rejection is "not supported yet". It occurs for
                    // unimplemented security flags that the value false does not turn off.
                    assertEquals(
                            LoadResult.EXIT_NOT_SUPPORTED_YET,
                            exit.code(),
                            spelling + " " + exit.stderrText());
                }
            }
        }
    }

    private String[] args(String file) {
        return new String[] {"--config", file, "--data-dir", folder.resolve("d").toString()};
    }

    private static LoadResult.Start start(String... args) {
        LoadResult result = FileSettings.load(args, Map.of());
        if (result instanceof LoadResult.Exit exit) {
            throw new AssertionError(exit.stderrText());
        }
        return (LoadResult.Start) result;
    }
}
