package org.pdtoolkit.tests.docs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.pdtoolkit.config.LoadResult;
import org.pdtoolkit.config.NodeConfig;
import org.pdtoolkit.placement.PlacementConfig;
import org.pdtoolkit.schedule.option.Setting;
import org.pdtoolkit.server.settings.FileSettings;
import org.pdtoolkit.units.NodeDefaults;

/** Checks that {@code pdctl migrate check} knows exactly the defaults and settings of pd-node. */
class MigrationFeaturesTest {
    private static final Pattern SETTING =
            Pattern.compile(
                    "(?m)^\\\\fB((schedule|replication|replication-mode|keyspace"
                            + "|pd-server|label-property)\\.[\\w.-]+|cluster-version)");

    @Test
    void theDefaultsThatPdctlAnnouncesAreThoseOfTheServer() throws IOException {
        NodeConfig config =
                ((LoadResult.Start) FileSettings.load(new String[0], Map.of())).config();
        assertEquals(
                Map.of(
                        "lease",
                        String.valueOf(PlacementConfig.DEFAULT_LEASE_SECONDS),
                        "tick-interval",
                        config.tickMillis() + "ms",
                        "election-interval",
                        config.tickMillis() * config.electionTicks() / 1_000 + "s",
                        "tso-save-interval",
                        PlacementConfig.DEFAULT_TSO_SAVE_INTERVAL_MILLIS / 1_000 + "s",
                        "max-request-bytes",
                        String.valueOf(config.maxRequestBytes())),
                NodeDefaults.VALUES);
    }

    @Test
    void theListInPdctlMatchesTheServer() throws IOException {
        String manual =
                Files.readString(Documents.ROOT.resolve("man/pd-node.conf.5")).replace("\\-", "-");
        List<String> expected = new ArrayList<>(Documents.matches(SETTING, manual));
        for (Setting setting : Setting.values()) {
            assertTrue(expected.remove(setting.path()), setting.path());
        }
        Path list = Documents.ROOT.resolve("pdctl/src/main/resources/pd-node-features.txt");

        assertEquals(
                expected,
                Files.readAllLines(list).stream().filter(line -> !line.startsWith("#")).toList());
    }
}
