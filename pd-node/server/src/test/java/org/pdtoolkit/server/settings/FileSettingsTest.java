package org.pdtoolkit.server.settings;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pdtoolkit.cluster.record.ConfigTable;
import org.pdtoolkit.cluster.settings.ControllerSettings;
import org.pdtoolkit.cluster.support.MemoryKv;
import org.pdtoolkit.config.LoadResult;
import org.pdtoolkit.placement.election.LeaderWriter;
import org.pdtoolkit.wire.JsonTree;

/**
 * Tests how the cluster-wide settings in PD's configuration file are read, validated and stored.
 */
class FileSettingsTest {
    private static final String CONFIG = MemoryKv.ROOT + "config";
    private static final String FIVE = "replication.max-replicas = 5";

    @TempDir private Path folder;

    private final MemoryKv kv = new MemoryKv();

    /**
     * Loads a configuration file with the given content, in which a semicolon stands for a line
     * break.
     */
    private LoadResult load(String toml, boolean check) throws IOException {
        Path file = Files.writeString(folder.resolve("pd.toml"), toml.replace(';', '\n'));
        String[] args = {
            "--config=" + file, "--data-dir=" + folder.resolve("data"), "--config-check=" + check
        };
        return FileSettings.load(args, Map.of());
    }

    private FileSettings settings(String toml) throws IOException {
        LoadResult result = load(toml, false);
        return new FileSettings(
                assertInstanceOf(LoadResult.Start.class, result, result.toString())
                        .config()
                        .clusterSettings());
    }

    private SettingsSeed lead(String toml) throws IOException {
        SettingsSeed seed = new SettingsSeed(kv, kv::key, settings(toml));
        seed.seed(new LeaderWriter(kv, List.of())).join();
        return seed;
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    replication.location-labels = ["a","b"] | replication.location-labels | "a,b"
                    replication.max-replicas = "5"          | replication.max-replicas    | 5
                    replication.max-replicas = 0            | replication.max-replicas    | 3
                    schedule.enable-witness = true          | schedule.enable-witness     | "true"
                    schedule.max-store-down-time = "120m" \
                        | schedule.max-store-down-time | "2h0m0s"
                    schedule.split-merge-interval = "0s" \
                        | schedule.split-merge-interval | "1h0m0s"
                    schedule.low-space-ratio = 1.0          | schedule.low-space-ratio    | 1
                    schedule.max-merge-region-size = 0      | schedule.max-merge-region-size | 0
                    schedule.disable-make-up-replica = true \
                        | schedule.enable-make-up-replica | "false"
                    schedule.store-balance-rate = 9 | schedule.default-store-limit.add-peer | 9
                    [schedule.store-limit.1];add-peer = 2 | schedule.store-limit \
                        | {"1":{"add-peer":2,"remove-peer":0}}
                    [[schedule.schedulers]];type = "label";[[schedule.schedulers]];type = "gone" \
                        | schedule.schedulers-v2 \
                        | [{"type":"label","args":null,"disable":false,"args-payload":""}]
                    [[label-property.reject-leader]];key = "a";value = "b" \
                        | label-property.reject-leader | [{"key":"a","value":"b"}]
                    keyspace.pre-alloc = ["a"]              | keyspace.pre-alloc          | ["a"]
                    [keyspace.meta-service-groups];"a.b" = "h:1" \
                        | keyspace.meta-service-groups | {"a.b":"h:1"}
                    pd-server.gc-tuner-threshold = 2        | pd-server.gc-tuner-threshold | 0.9
                    [controller.request-unit];read-base-cost = 0.25 \
                        | controller.request-unit.read-base-cost | 0.25
                    cluster-version = "8.5.0"               | cluster-version             | "8.5.0"
                    """)
    void aKeyMeansWhatItMeansToPd(String toml, String path, String json) throws IOException {
        assertEquals(
                json,
                JsonTree.encode(settings(toml).document().json(ConfigTable.row(path))).toUtf8());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    replication.max-replicas = -1               | from 1 to 1024
                    replication.max-replicas = "five"           | from 1 to 1024
                    replication.isolation-level = "zone"        | one of location-labels
                    replication.location-labels = ["a b"]       | label keys
                    schedule.low-space-ratio = nan              | from 0 to 1
                    schedule.low-space-ratio = 0.5              | larger than high-space-ratio
                    schedule.leader-schedule-policy = "Size"    | one of count, size
                    schedule.max-store-down-time = 30           | a duration from
                    schedule.disable-make-up-replica = true;schedule.enable-make-up-replica = true \
                        | contradicts
                    replication-mode.replication-mode = "dr"    | majority or dr-auto-sync
                    keyspace.pre-alloc = [[[[[[["a"]]]]]]]      | a list of names
                    pd-server.dashboard-address = "host:1"      | has no scheme
                    controller.ltb-max-wait-duration = "soon"   | a duration from
                    """)
    void anInvalidValueFailsTheCheckAndTheFirstStart(String toml, String expected)
            throws IOException {
        for (boolean check : List.of(true, false)) {
            LoadResult.Exit exit = assertInstanceOf(LoadResult.Exit.class, load(toml, check));
            assertEquals(LoadResult.EXIT_USAGE, exit.code());
            assertTrue(exit.stderrText().contains(expected), exit.stderrText());
        }
    }

    @Test
    void aMemberWithDataStartsDespiteAnInvalidValue() throws IOException {
        Files.writeString(Files.createDirectory(folder.resolve("data")).resolve("FORMAT"), "x");
        String toml = "replication.max-replicas = -1";

        LoadResult.Start start = assertInstanceOf(LoadResult.Start.class, load(toml, false));

        assertTrue(start.warnings().toString().contains("from 1 to 1024"));
        assertEquals(
                LoadResult.EXIT_USAGE,
                assertInstanceOf(LoadResult.Exit.class, load(toml, true)).code());
    }

    @Test
    void eachLeaderAppliesItsFileUntilASettingIsChanged() throws IOException {
        lead("");
        assertNull(kv.get(CONFIG));
        assertEquals(5, lead(FIVE).maxReplicas());
        assertEquals(3, lead("").maxReplicas());

        kv.with(CONFIG, "{\"replication\":{\"max-replicas\":7}}");

        assertEquals(7, lead(FIVE).maxReplicas());
    }

    @Test
    void aBootstrappedClusterKeepsItsDefaultsAndReportsTheDifferences() throws IOException {
        kv.with(MemoryKv.ROOT + "raft", "cluster");

        SettingsSeed seed =
                lead(
                        FIVE
                                + ";schedule.leader-schedule-limit = "
                                + "4;controller.ltb-max-wait-duration = \"1m\"");

        assertNull(kv.get(CONFIG));
        assertEquals(
                Optional.of(
                        List.of(
                                "controller.ltb-max-wait-duration is \"1m0s\" in the file "
                                        + "but \"30s\""
                                        + " in the cluster",
                                "replication.max-replicas is 5 in the file but 3 in the cluster")),
                seed.differences().join());
    }

    @Test
    void theFirstLeaderStoresTheController() throws IOException {
        lead("controller.ltb-max-wait-duration = \"1m\"");
        lead("controller.ltb-max-wait-duration = \"2m\"");

        assertEquals("1m0s", new ControllerSettings(kv).read().join().get("ltb-max-wait-duration"));
        assertNull(kv.get(CONFIG));
    }
}
